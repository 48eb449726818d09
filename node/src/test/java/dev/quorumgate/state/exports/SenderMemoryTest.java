package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static dev.quorumgate.state.exports.ExportingJob.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.alarms.SenderMemoryMonitor;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.senders.Senders;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a process that keeps exporting is never forgotten, however full the memory for senders is. */
class SenderMemoryTest {
    private static final int RESERVED_BYTES = 8_000;
    private static final int BORROWED_BYTES = 40_000;

    private final ExportingJob etl = new ExportingJob(RESERVED_BYTES);
    private final long start = etl.advanceClock(0);

    /** The last accepted value of each worker. */
    private final Map<Integer, Integer> accepted = new TreeMap<>();

    SenderMemoryTest() {
        etl.node.lendToSenders(BORROWED_BYTES);
    }

    @Test
    void liveProcessesBorrowFreeMemoryAndReturnItAfterTheyEnd() {
        for (int round = 1; round <= 3; round++) {
            exportRound(40, round);
            assertThat(etl.metricValue("rows_total")).isEqualTo(40 * round);
        }
        assertThat(senders().bytes()).isGreaterThan(2 * RESERVED_BYTES);

        etl.advanceClock(2 * 3600);
        etl.exportNewRun(counter("other", CUMULATIVE, 1));
        etl.exportNewRun(counter("other", CUMULATIVE, 1));
        assertThat(senders().bytes()).isLessThanOrEqualTo(RESERVED_BYTES);
    }

    @Test
    void floodOfShortProcessesIsAcceptedAndEvictsNoWorker() {
        exportRound(20, 1);
        for (int round = 2; round <= 4; round++) {
            exportRound(20, round);
            for (int i = 0; i < 100; i++) {
                etl.node.replica.advanceTime(Duration.ofMillis(100));
                long now = etl.advanceClock(0);
                for (long time : List.of(now + 2, now + 1_000_000)) { // a flush, and the shutdown
                    assertThat(etl.export("id=short" + now, now, time, counter("runs", CUMULATIVE, 1)))
                            .isEmpty();
                }
            }
            assertThat(senders().bytes()).isLessThanOrEqualTo(BORROWED_BYTES);
        }
        exportRound(20, 5);

        assertThat(etl.metricValue("rows_total")).isEqualTo(100);
        assertThat(etl.metricValue("runs_total")).isEqualTo(300);
    }

    @Test
    void manyCronJobsNeverFillTheTable() {
        for (int hour = 0; hour < 8; hour++) {
            long now = etl.advanceClock(3600);
            for (int job = 0; job < 100; job++) {
                NumberDataPoint.Builder point =
                        point(1, "").setStartTimeUnixNano(now).setTimeUnixNano(now + 2);
                String attributes = "service.name=cron" + job + " service.instance.id=" + now;
                assertThat(etl.node.tryExport(request(resource(attributes, counter("runs", CUMULATIVE, point)))))
                        .isPresent();
            }
        }

        assertThat(etl.node.total("cron99", "runs_total").getCounter().getValue())
                .isEqualTo(8);
    }

    @Test
    void silentWorkersAreEvictedWhileNothingIsPushed() {
        exportRound(40, 1);
        exportRound(40, 2);
        etl.node.replica.limitTables(new TableQuota(Long.MAX_VALUE, RESERVED_BYTES, Long.MAX_VALUE, 0));
        etl.node.replica.advanceTime(Duration.ofMinutes(4));

        etl.node.replica.drainBacklog();

        assertThat(senders().bytes()).isLessThanOrEqualTo(RESERVED_BYTES);
    }

    @Test
    void fullTableRejectsNewProcessesUntilOthersFallSilent() {
        int workers = fillWithWorkers();
        double total = etl.metricValue("rows_total");
        assertThat(total)
                .isEqualTo(accepted.values().stream().mapToInt(value -> value).sum());
        assertThat(isAlarmRaised()).isTrue();

        exportRound(workers + 1, 1000);
        assertThat(accepted).hasSize(workers);
        assertThat(etl.metricValue("rows_total")).isEqualTo(1000 * workers);

        etl.advanceClock(200);
        assertThat(isAlarmRaised()).isFalse();
        assertThat(tryExport(workers, 7)).isTrue();
        assertThat(etl.metricValue("rows_total")).isEqualTo(1000 * workers + 7);
    }

    @Test
    void fullTableStillTakesGaugesAndDeduplicatesDeltas() {
        fillWithWorkers();
        long now = etl.advanceClock(1);

        for (int attempt = 0; attempt < 2; attempt++) {
            etl.export("id=new", now - SECOND, now, counter("sent", DELTA, 3), upDownCounter("open", CUMULATIVE, 1));
        }
        etl.exportNewRun(gauge("heat", 5));

        assertThat(List.of(etl.metricValue("sent_total"), etl.metricValue("heat")))
                .containsExactly(3.0, 5.0);
    }

    @Test
    void knownProcessGrowsUntilHalfOfTheHeadroomIsUsed() {
        fillWithWorkers();
        int added = 0;
        for (boolean hasRoom = true; hasRoom; added++) {
            assertThat(added).isLessThan(100);
            Metric.Builder[] metrics = {counter("rows", CUMULATIVE, 1000), counter("m" + added, CUMULATIVE, 1)};
            ExportingJob.setTimes(start, etl.advanceClock(1), metrics);
            hasRoom = etl.node
                    .tryExport(request(resource("service.name=etl service.instance.id=w0", metrics)))
                    .isPresent();
        }

        assertThat(added).isGreaterThan(1);
        assertThat(senders().shares().total()).isBetween(BORROWED_BYTES * 15L / 16, (long) BORROWED_BYTES);
    }

    @Test
    void growingGroupsTakeMemoryFromSingleExportsButNotFromWorkers() {
        exportRound(20, 1);
        exportRound(20, 2);
        long workerBytes = senders().bytes();
        for (int i = 0; i < 30; i++) {
            etl.exportNewRun(counter("runs", CUMULATIVE, 1));
        }

        etl.node.replica.limitTables(new TableQuota(Long.MAX_VALUE, RESERVED_BYTES, Long.MAX_VALUE, 0));
        etl.node.replica.drainBacklog();

        assertThat(senders().bytes()).isLessThan(workerBytes + RESERVED_BYTES / 2);
        exportRound(20, 3);
        assertThat(etl.metricValue("rows_total")).isEqualTo(60);
    }

    @Test
    void rareExporterIsNotMistakenForSilent() {
        tryExport(0, 1);
        etl.advanceClock(900);
        tryExport(0, 2);
        for (int i = 0; i < 200; i++) {
            etl.advanceClock(4);
            etl.exportNewRun(counter("runs", CUMULATIVE, 1));
        }

        tryExport(0, 3);

        assertThat(etl.metricValue("rows_total")).isEqualTo(3);
    }

    /** Starts a few workers per round until one is rejected, and returns the number of admitted workers. */
    private int fillWithWorkers() {
        int started = 0;
        for (int round = 1; accepted.size() == started; round++) {
            assertThat(round).isLessThan(100);
            started += 2;
            exportRound(started, round);
        }
        return accepted.size();
    }

    private void exportRound(int workers, int value) {
        etl.advanceClock(60);
        for (int worker = 0; worker < workers; worker++) {
            if (tryExport(worker, value)) {
                accepted.put(worker, value);
            }
        }
    }

    private boolean tryExport(int worker, int value) {
        NumberDataPoint.Builder point = point(value, "")
                .setStartTimeUnixNano(start + 2L * worker)
                .setTimeUnixNano(etl.node.latestView().position().timeNanos() + SECOND + 1);
        return etl.node
                .tryExport(request(resource(
                        "service.name=etl service.instance.id=w" + worker, counter("rows", CUMULATIVE, point))))
                .isPresent();
    }

    private boolean isAlarmRaised() {
        Clock clock = Clock.fixed(Instant.ofEpochSecond(0, etl.advanceClock(0)), ZoneOffset.UTC);
        AlarmRegistry alarms = new AlarmRegistry(clock, () -> {});
        TableQuota quota = new TableQuota(0, RESERVED_BYTES, 0, BORROWED_BYTES);
        new SenderMemoryMonitor(etl.node::latestView, () -> quota, RESERVED_BYTES, clock, "n1", alarms).check();
        return alarms.isRaised(Alarm.Kind.SENDERS_FULL, "n1");
    }

    private Senders senders() {
        return etl.node.latestView().history().senders();
    }
}
