package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static dev.quorumgate.state.exports.ExportingJob.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.LogFormat;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a cumulative value counts exactly once, whatever happens to it in its process or on its way. */
class CumulativePointsTest {
    private static final long MINUTE = 60 * SECOND;

    private final ExportingJob etl = new ExportingJob();
    private final long start = etl.advanceClock(0);

    CumulativePointsTest() {
        etl.advanceClock(7200);
    }

    /** Each export is written as {@code second:value}, and has several equal points if values are joined by a plus. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "retries, 1:10 1:10 61:30 1:10 121:40, 40, false",
        "reordering, 1:10 121:30 61:20 181:40, 40, false",
        "equal timestamps, 1:3 1:7 1:3, 7, false",
        "clock steps back, 600:10 60:20 120:30, 30, false",
        "reset, 60:100 120:1000 180:10 240:400 300:900, 1900, true",
        "reset overtakes the peak, 1:100 121:10 61:1000 181:400 61:1000, 1400, true",
        "reset and then past the peak, 60:1000 120:100 180:300 240:500 300:700 360:900 420:1100, 2100, true",
        "the same with rare exports, 600:1000 1200:100 1800:1100, 2100, true",
        "second reset above the first peak, 60:3 120:1 400:2 480:100 540:5, 108, true",
        "dip, 60:1000 120:999 180:1100, 1100, true",
        "idle parent and worker, 1:0 2:1000 61:0 62:1010 121:0 122:1020, 1020, true",
        "one fork and then its parent, 1:100 2:101 3:100, 101, true",
        "unequal forks, 60:100 61:50 120:101 121:51 180:102 181:52, 154, true",
        "deleted attribute, 60:12+20+3, 35, false",
        "deleted attribute with equal values, 60:5+5+5, 15, false",
        "deleted attribute with retries, 60:12 120:13+20 120:13+20 240:25+16+4 180:14+21+3, 45, false",
        "deleted attribute and split requests, 60:12+20+3 120:13 120:21+4 180:14+22 180:5 240:15+23+6, 44, false"
    })
    void totalIsTheTruth(String name, String exports, double truth, boolean warns) {
        List<Warning.Kind> warnings = exportAll(start, exports);

        assertThat(etl.metricValue("rows_total")).isEqualTo(truth);
        assertThat(Set.copyOf(warnings)).isEqualTo(warns ? Set.of(Warning.Kind.FELL) : Set.of());
    }

    @Test
    void everyFallWithoutStartTimeIsARestart() {
        exportAll(0, "60:50 120:49 60:50 180:70");
        assertThat(etl.metricValue("rows_total")).isEqualTo(120);

        for (int run = 1; run <= 20; run++) {
            exportAll(0, (180 + run) + ":" + (21 - run));
        }
        assertThat(etl.metricValue("rows_total")).isEqualTo(120 + 210);
    }

    @Test
    void moreForksThanLanesNeverCountTwice() {
        for (int round = 1; round <= 3; round++) {
            for (int fork = 20; fork > 0; fork--) {
                exportAll(start, (60 * round + 20 - fork) + ":" + (1 << fork));
            }
        }

        assertThat(etl.metricValue("rows_total")).isEqualTo((1 << 21) - (1 << 5));
    }

    @Test
    void resetCountsAcrossUpgrade() {
        ExportingJob upgraded = new ExportingJob();
        upgraded.node.replica.useFormat(LogFormat.CORRECTED_COUNTS);
        upgraded.export("id=p", start, start + 2 * MINUTE, counter("rows", CUMULATIVE, 1000));
        upgraded.node.replica.useFormat(LogFormat.NEWEST);

        upgraded.export("id=p", start, start + MINUTE, counter("rows", CUMULATIVE, 500));
        assertThat(upgraded.metricValue("rows_total")).isEqualTo(1000);
        upgraded.export("id=p", start, start + 3 * MINUTE, counter("rows", CUMULATIVE, 10));
        assertThat(upgraded.metricValue("rows_total")).isEqualTo(1010);
    }

    @Test
    void histogramResetsAndMergesWithItsBuckets() {
        List<Double> bounds = List.of(2.0);
        etl.export(
                "id=p", start, start + MINUTE, histogram("wait", CUMULATIVE, histogramPoint(bounds, List.of(1, 1, 3))));
        etl.export(
                "id=p", start, start + 2 * MINUTE, histogram("wait", CUMULATIVE, histogramPoint(bounds, List.of(5))));
        etl.node.export(request(resource(
                "service.name=etl service.instance.id=q",
                histogram("wait", CUMULATIVE, histogramPoint(bounds, List.of(1))),
                histogram("wait", CUMULATIVE, histogramPoint(bounds, List.of(7))))));

        var total = etl.node.total("etl", "wait").getHistogram();
        assertThat(total.getSampleCount()).isEqualTo(6);
        assertThat(total.getSampleSum()).isEqualTo(18);
        assertThat(total.getBucket(0).getCumulativeCount()).isEqualTo(3);
    }

    /**
     * Each point is written as {@code start minute:minute:count}. Minute 0 begins an hour, and no step of 7 minutes.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "cumulative, 0:1:10 0:2:20 0:3:30 0:4:40 0:5:50 0:6:60, 60",
        "cumulative with an unaligned point, 0:1:10 0:7:20 0:10:30 0:10:30, 30",
        "cumulative and reordered, 0:2:20 0:1:10 0:3:30, 30",
        "deltas, 0:1:10 1:2:20 2:3:30, 60",
        "deltas of two processes, 0:1:10 0:1:10 1:2:20 1:2:5, 45"
    })
    void summaryWithWholeMinutesIsRecognized(String name, String points, long truth) {
        long zero = (start / (420 * MINUTE) * 420 + 60) * MINUTE;
        for (String point : points.split(" ", -1)) {
            long[] numbers =
                    Stream.of(point.split(":")).mapToLong(Long::parseLong).toArray();
            Metric.Builder summary = ExportingJob.summary("call");
            summary.getSummaryBuilder().getDataPointsBuilder(0).setCount(numbers[2]);
            etl.export("id=p", zero + numbers[0] * MINUTE, zero + numbers[1] * MINUTE, summary);
        }

        assertThat(etl.node.total("etl", "call").getSummary().getSampleCount()).isEqualTo(truth);
    }

    /** Each run is written as {@code host:value}. A dash stands for a host without a name. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "one host, a:500 a:510 a:520, 500 510 520",
        "reboot, a:500 a:7 a:9, 500 7 9",
        "two hosts, a:900000 b:5000 a:900010 b:5010 a:900020 b:5020, 900000 900000 900010 900020 900030 900040",
        "a new container for each run, a:1000 b:2000 c:3000 d:7 e:9, 1000 2000 3000 3000 3002",
        "pods on two machines, a:900000 b:5000 c:900010 d:5010 e:900020, 900000 900000 900010 900020 900030",
        "the smaller host first, b:5000 a:900000 b:5010, 5000 5000 5010",
        "one host without a name, -:1 -:50 -:900, 1 50 900",
        "a second host joins, a:500 a:510 b:900000 a:520 b:900001, 500 510 510 520 521",
        "two hosts without names, -:900000 -:5000 -:900010 -:5010 -:900020, 900000 900000 900010 900020 900030",
        "one of two hosts reboots, a:900 b:500 b:7 a:910, 900 900 907 917"
    })
    void hostCounterGrowsByWhatItsHostsGain(String name, String runs, String scrapes) {
        List<String> values = new ArrayList<>();
        for (String run : runs.split(" ", -1)) {
            long now = etl.advanceClock(3600);
            etl.export(
                    "id=" + now + (run.startsWith("-") ? "" : " host.name=" + run.charAt(0)),
                    now,
                    etl.advanceClock(1),
                    counter("system.cpu.time", CUMULATIVE, Double.parseDouble(run.substring(2))));
            values.add(Long.toString((long) etl.metricValue("system_cpu_time_total")));
        }

        assertThat(String.join(" ", values)).isEqualTo(scrapes);
        assertThat(etl.node.latestView().pushedSeriesCount()).isOne();
    }

    @Test
    void concurrentHostsWithoutNamesCauseNoBurst() {
        for (int round = 0; round < 3; round++) {
            etl.export("id=a", start, etl.advanceClock(1), counter("system.cpu.time", CUMULATIVE, 1000 + round));
            etl.export("id=b", start + 2, etl.advanceClock(1), counter("system.cpu.time", CUMULATIVE, 500_000 + round));
        }

        assertThat(etl.metricValue("system_cpu_time_total")).isEqualTo(1004);
    }

    private List<Warning.Kind> exportAll(long startNanos, String exports) {
        List<Warning.Kind> warnings = new ArrayList<>();
        for (String export : exports.split(" ", -1)) {
            String[] fields = export.split(":", -1);
            NumberDataPoint.Builder[] points = Stream.of(fields[1].split("\\+"))
                    .map(value -> point(Double.parseDouble(value), ""))
                    .toArray(NumberDataPoint.Builder[]::new);
            long time = start + Long.parseLong(fields[0]) * SECOND;
            warnings.addAll(etl.export("id=p", startNanos, time, counter("rows", CUMULATIVE, points)));
            etl.node.replica.restart();
        }
        return warnings;
    }
}
