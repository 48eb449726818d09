package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static dev.quorumgate.state.exports.ExportingJob.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.command.LogFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests up-down counters of processes that share an identity, either at the same time or one after the other. */
class WriterRestartsTest {
    private static final String CONTAINER = "host.name=localhost process.pid=1";
    private static final String RANDOM_ID = "id=0b1c5a52-7d0e-4c4f-9a43-1f6a2f7e9c11";

    private final ExportingJob etl = new ExportingJob();
    private final long start = etl.advanceClock(0);

    @ParameterizedTest
    @ValueSource(strings = {CONTAINER, "id=shared", "id=shared " + CONTAINER, "team=data"})
    void concurrentProcessesAddUp(String resource) {
        for (int round = 0; round < 3; round++) {
            etl.advanceClock(57);
            for (int i = 1; i <= 3; i++) {
                export(resource, start + i * SECOND, etl.advanceClock(1), 10 * i + round);
            }

            assertThat(sum()).isEqualTo(60 + 3 * round);
        }
    }

    @Test
    void concurrentProcessesAddUpIfTheirExportsOvertakeEachOther() {
        for (int round = 0; round < 3; round++) {
            long now = etl.advanceClock(60);
            for (int i = 1; i <= 3; i++) {
                export(CONTAINER, start + i * SECOND, now - 2L * i, 10 * i + round);
            }
        }

        assertThat(sum()).isEqualTo(66);
    }

    @ParameterizedTest
    @CsvSource({
        "id=db,                              id=db",
        "id=db host.name=h process.pid=70,   id=db host.name=h process.pid=71",
        "id=db container.id=a,               id=db container.id=b",
        CONTAINER + "," + CONTAINER,
        RANDOM_ID + "," + RANDOM_ID
    })
    void restartReplacesItsPredecessorAtOnce(String before, String after) {
        for (int round = 0; round < 3; round++) {
            long now = etl.advanceClock(60);
            export(before, start, now, 1000);
            export("id=other", start + 2, now, 5);
        }

        export(after, etl.advanceClock(8), etl.advanceClock(1), 900);

        assertThat(sum()).isEqualTo(905);
    }

    @Test
    void replacedProcessCountsAgainIfItIsStillRunning() {
        export("id=db", start, etl.advanceClock(60), 10);
        long secondStart = etl.advanceClock(1);
        export("id=db", secondStart, etl.advanceClock(1), 20);
        assertThat(sum()).isEqualTo(20);

        export("id=db", start, etl.advanceClock(58), 11);
        export("id=db", secondStart, etl.advanceClock(2), 21);

        assertThat(sum()).isEqualTo(32);
    }

    @Test
    void delayedExportOfPredecessorDoesNotCount() {
        export("id=db", start, etl.advanceClock(60), 1000);
        long lastExport = etl.advanceClock(60);
        export("id=db", etl.advanceClock(1), etl.advanceClock(1), 900);

        export("id=db", start, lastExport, 1000);

        assertThat(sum()).isEqualTo(900);
    }

    @Test
    void resourcesOfOneCollectorAddUp() {
        for (int round = 0; round < 3; round++) {
            long now = etl.advanceClock(60);
            export("id=db database=a", start, now, 10);
            export("id=db database=b", start, now, 20);

            assertThat(sum()).isEqualTo(30);
        }
    }

    @Test
    void randomIdIsOneWriterWhateverItsStartTime() {
        for (int round = 0; round < 3; round++) {
            export(RANDOM_ID, start + 2L * round, etl.advanceClock(60), 10);
        }

        assertThat(sum()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {CONTAINER, "id=db", "id=db " + CONTAINER, RANDOM_ID, "team=data"})
    void runningProcessCountsOnceAcrossUpgrade(String resource) {
        ExportingJob upgraded = new ExportingJob();
        upgraded.node.replica.useFormat(LogFormat.LASTING_RUNS);
        upgraded.export(resource, start, upgraded.advanceClock(60), upDownCounter("busy", CUMULATIVE, 10));
        upgraded.node.replica.useFormat(LogFormat.NEWEST);

        upgraded.export(resource, start, upgraded.advanceClock(60), upDownCounter("busy", CUMULATIVE, 11));

        assertThat(upgraded.metricValue("busy")).isEqualTo(11);
    }

    private void export(String resource, long startNanos, long timeNanos, double value) {
        etl.export(resource, startNanos, timeNanos, upDownCounter("busy", CUMULATIVE, value));
    }

    private double sum() {
        return etl.metricValue("busy");
    }
}
