package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.buckets;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.proto.client.Histogram;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that all exports of a process form one run, whose failure conditions are evaluated on the process's accumulated
 * values.
 */
class ProcessRunsTest {
    private final ExportingJob etl = new ExportingJob();

    /** Simulates a process that exports one of the given metrics each minute. */
    private void process(String resource, Metric.Builder... exports) {
        long start = etl.after(1);
        for (Metric.Builder metric : exports) {
            long time = etl.after(60);
            etl.export(resource, start, time, metric);
            start = metric.getSum().getAggregationTemporality() == DELTA ? time : start;
        }
    }

    @Test
    void aRunOfEightMinutesHasADurationAndTeachesNoInterval() {
        process(
                "",
                IntStream.range(0, 8)
                        .mapToObj(i -> counter("rows", CUMULATIVE, i))
                        .toArray(Metric.Builder[]::new));
        etl.after(3600);

        assertThat(etl.job().state()).isEqualTo(Job.State.NEW);
        assertThat(etl.job().runs())
                .extracting(run -> run.duration().orElseThrow().toMinutes())
                .containsExactly(8L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "id=p", "process.pid=7 host.name=a"})
    void deltasAreJudgedTogether(String resource) {
        etl.rule("failed_when: ['rows_total < 1000', 'errors_total > 0']");
        process(resource, counter("errors", DELTA, 3), counter("rows", DELTA, 5000));
        assertThat(etl.job().failure().orElseThrow().reason()).contains("3", "errors_total > 0");

        etl.after(3600);
        process(resource, counter("rows", DELTA, 5000), counter("rows", DELTA, 30));
        etl.after(3600);
        assertThat(etl.job().failure()).isEmpty();
        assertThat(etl.job().runs())
                .extracting(PastRun::result)
                .containsExactly(PastRun.Result.FAILED, PastRun.Result.OK);
    }

    @Test
    void aLowerLimitWaitsUntilTheProcessIsSilent() {
        etl.rule("failed_when: 'rows_total < 1000'");
        process("id=p", counter("rows", CUMULATIVE, 400));
        assertThat(etl.job().failure()).isEmpty();

        etl.after(160);
        assertThat(etl.job().state()).isEqualTo(Job.State.FAILING);
    }

    @Test
    void runsWithTooLittleFailEvenIfTheNextOneAlwaysComesSoon() {
        etl.rule("failed_when: 'rows_total < 1000'");
        IntStream.range(0, 200).forEach(i -> etl.run(counter("rows", CUMULATIVE, 1)));

        assertThat(etl.job().state()).isEqualTo(Job.State.FAILING);
    }

    @Test
    void quirksOfSendersAreStoredAndFailNoJob() {
        Metric.Builder nan = gauge("share", 0);
        nan.getGaugeBuilder().getDataPointsBuilder(0).clearValue();
        Supplier<HistogramDataPoint.Builder> one = () -> buckets(List.of(100.0), List.of(9));
        etl.run(nan, histogram("item", CUMULATIVE, one.get().setCount(0)));
        etl.run(histogram("item", CUMULATIVE, one.get().clearBucketCounts().addBucketCounts(1)));
        etl.run(histogram("item", CUMULATIVE, one.get().setSum(Double.NaN)), counter("bad", DELTA, -1));

        assertThat(etl.value("share")).isNaN();
        assertThat(etl.node.total("etl", "item").getHistogram())
                .returns(3L, Histogram::getSampleCount)
                .returns(18.0, Histogram::getSampleSum);
        assertThat(etl.job().failure()).isEmpty();
        assertThat(etl.job().warnings())
                .extracting(each -> each.warning().kind())
                .containsExactly(Warning.Kind.NO_SUM, Warning.Kind.INVALID);
    }

    @Test
    void namesThatTheGatewayUsesGetAPrefix() {
        etl.run(counter("done", DELTA, point(1, "job=a"), point(2, "job=b __x=1")), gauge("push.time.seconds", 5));

        MetricCursor first = etl.node
                .latest()
                .family(GroupingKey.ofJob("etl"), "done_total")
                .orElseThrow()
                .family()
                .cursor();
        assertThat(first.nextMetric()).isTrue();
        assertThat(first.labels()).contains(new Label("exported_job", "a"), new Label("job", "etl"));
        assertThat(first.nextMetric()).isTrue();
        assertThat(etl.value("exported_push_time_seconds")).isEqualTo(5);
    }

    @Test
    void aCounterThatAnEndedProcessHasNotSentIsZero() {
        etl.rule("failed_when: ['rows_total < 1000', 'ok == 0']");
        etl.run(gauge("took", 1));
        assertThat(etl.job().failure()).isEmpty();

        etl.after(160);
        assertThat(etl.job().failure().orElseThrow().reason()).contains("has reported 0", "rows_total");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void goodShardsDoNotEndTheFailureOfOneThatRanBesideThem(int good) {
        etl.rule("failed_when: 'errors_total > 0'");
        long start = etl.after(1);
        for (int shard = 0; shard <= good; shard++) {
            etl.export(
                    "id=s" + shard,
                    start + 2L * shard,
                    etl.after(2),
                    counter("errors", CUMULATIVE, shard == 0 ? 1 : 0));
        }

        assertThat(etl.job().state()).isEqualTo(Job.State.FAILING);
    }
}
