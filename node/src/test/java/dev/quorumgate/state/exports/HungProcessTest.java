package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that an OTLP process that keeps exporting fails if it hangs, and is ok if it is a service. */
class HungProcessTest {
    private static final int EXPORT_SECONDS = 600;
    private static final int EXPORTS_PER_DAY = 144;

    private final ExportingJob job = new ExportingJob();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        expected_every: 1h, max_duration: 30m                   | nothing | true
        expected_every: 1h, max_duration: 30m, fail_after: 3    | counter | true
        schedule: '0 3 * * *'                                   | nothing | true
        schedule: '0 3 * * *', failed_when: 'rows_total < 1000' | nothing | true
        schedule: '0 3 * * *'                                   | counter | false
        schedule: '0 3 * * *'                                   | delta   | false
        schedule: '0 3 * * *'                                   | gauge   | false
        schedule: '0 3 * * *', max_duration: 3650d              | nothing | false
        expected_every: 15m                                     | nothing | false
        """)
    void processThatExportsForDaysFailsOnlyIfItHangs(String settings, String changesDaily, boolean hangs) {
        job.setRule(settings);
        long start = job.advanceClock(3 * 3600);
        for (int i = 0; i < 5 * EXPORTS_PER_DAY / 2; i++) {
            int day = i / EXPORTS_PER_DAY;
            long time = job.advanceClock(EXPORT_SECONDS);
            job.export(
                    "id=one host.name=db",
                    start,
                    time,
                    counter("jvm.cpu.time", CUMULATIVE, i),
                    counter("rows", CUMULATIVE, changesDaily.equals("counter") ? 1 + day : 1),
                    counter("files", DELTA, changesDaily.equals("delta") && i % EXPORTS_PER_DAY == 0 ? 1 : 0),
                    gauge("finished", changesDaily.equals("gauge") ? day : 0));
        }
        job.node.replica.restart();

        Job evaluated = job.evaluateJob();
        assertThat(evaluated.state()).isEqualTo(hangs ? Job.State.FAILING : Job.State.OK);
        assertThat(evaluated.failure().map(FailureCause::cause).stream())
                .allMatch(cause -> cause == FailureCause.Cause.UNFINISHED);

        job.export(
                "id=two host.name=db", job.advanceClock(3600), job.advanceClock(5), counter("rows", CUMULATIVE, 2000));
        assertThat(job.evaluateJob().state()).isEqualTo(Job.State.OK);
    }
}
