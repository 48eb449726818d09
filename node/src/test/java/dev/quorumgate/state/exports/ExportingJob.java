package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;

import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Permissions;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Simulates a job named {@code etl} whose processes send OTLP exports, with timestamps from the test replica's clock.
 */
final class ExportingJob {
    static final long SECOND = 1_000_000_000;

    final ExportReplica node;

    ExportingJob(long senderBytesMax) {
        node = new ExportReplica(senderBytesMax);
    }

    ExportingJob() {
        this(1 << 20);
    }

    /**
     * Advances the clock and returns the new time in nanoseconds. The result is odd, to mimic a clock with nanosecond
     * resolution.
     */
    long advanceClock(long seconds) {
        node.replica.advanceTime(Duration.ofSeconds(seconds));
        node.replica.applyEntry(List.of());
        return node.latestView().position().timeNanos() | 1;
    }

    void setRule(String settings) {
        node.replica.run(TestRules.set("rules: [{match: '{}', " + settings + "}]"));
    }

    /** Exports metrics from a new process, and returns the resulting warning kinds. */
    List<Warning.Kind> exportNewRun(Metric.Builder... metrics) {
        return export("id=" + advanceClock(0), advanceClock(0), advanceClock(1), metrics);
    }

    /**
     * Exports metrics with the given timestamps, and returns the resulting warning kinds.
     *
     * @param process the resource attributes, where a leading {@code id} is short for {@code service.instance.id}
     */
    List<Warning.Kind> export(String process, long start, long time, Metric.Builder... metrics) {
        setTimes(start, time, metrics);
        return node
                .export(request(
                        resource(process.replaceFirst("^id=", "service.instance.id=") + " service.name=etl", metrics)))
                .warnings()
                .stream()
                .map(Warning::kind)
                .toList();
    }

    static void setTimes(long start, long time, Metric.Builder... metrics) {
        for (Metric.Builder metric : metrics) {
            switch (metric.getDataCase()) {
                case SUM ->
                    metric.getSumBuilder()
                            .getDataPointsBuilderList()
                            .forEach(p -> p.setStartTimeUnixNano(start).setTimeUnixNano(time));
                case GAUGE ->
                    metric.getGaugeBuilder()
                            .getDataPointsBuilder(0)
                            .setStartTimeUnixNano(start)
                            .setTimeUnixNano(time);
                case SUMMARY ->
                    metric.getSummaryBuilder()
                            .getDataPointsBuilder(0)
                            .setStartTimeUnixNano(start)
                            .setTimeUnixNano(time);
                case HISTOGRAM ->
                    metric.getHistogramBuilder()
                            .getDataPointsBuilder(0)
                            .setStartTimeUnixNano(start)
                            .setTimeUnixNano(time);
                default ->
                    metric.getExponentialHistogramBuilder()
                            .getDataPointsBuilder(0)
                            .setStartTimeUnixNano(start)
                            .setTimeUnixNano(time);
            }
        }
    }

    double metricValue(String name) {
        var total = node.total("etl", name);
        return total.hasGauge()
                ? total.getGauge().getValue()
                : total.getCounter().getValue();
    }

    Job evaluateJob() {
        Instant now = Instant.ofEpochSecond(0, advanceClock(0));
        return JobList.of(
                        TestJobs.evaluator(node.latestView(), Permissions.ALL, now),
                        "etl"::equals,
                        JobOrder.PROBLEMS_FIRST)
                .page(0, 1)
                .get(0);
    }

    static Metric.Builder summary(String name) {
        Metric.Builder metric = Metric.newBuilder().setName(name);
        metric.getSummaryBuilder().addDataPointsBuilder().setCount(1).setSum(100);
        return metric;
    }
}
