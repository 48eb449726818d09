package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.metrics.model.RefusedPoints;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Simulates the processes of one job, and knows what they have counted. Between them and the cluster is a collector
 * that deletes an attribute, and splits, merges, delays and repeats requests. The simulation avoids only the inputs
 * that the manual lists as ambiguous.
 */
final class FleetSimulation {
    static final int TICK_SECONDS = 10;

    private static final int DELAY_TICKS_MAX = 2;
    private static final int TICKS_BETWEEN_RESETS = 36;
    private static final int PEAK = 1000;
    private static final List<String> HOSTS = List.of("a", "b", "c");

    private final ExportingJob job;
    private final Random random;
    private final List<Worker> running = new ArrayList<>();
    private final List<Message> network = new ArrayList<>();
    private final Map<String, Long> hostValues = new TreeMap<>();

    private int tick;
    private long nowNanos;

    /** The sum of all increments. */
    long rows;

    int resets;

    /** The latest tick for which the gauge, whose value is its tick, has arrived. */
    int latestGauge;

    private final class Worker {
        final String host = HOSTS.get(random.nextInt(HOSTS.size()));
        final String id = new UUID((random.nextLong() & ~0xf000L) | 0x4000L, random.nextLong()).toString();
        final long start = nowNanos - 2L * random.nextInt(1_000_000_000);
        final int period = random.nextBoolean() ? 1 : 6;
        final int firstTick = tick;

        /** The counter's value for each value of an attribute that the collector deletes. */
        final long[] parts = new long[random.nextInt(4) == 0 ? 3 : 1];

        int lastResetTick = tick;
        int busy;
    }

    private record Message(int dueTick, ResourceMetrics resource, Runnable onArrival) {}

    FleetSimulation(ExportingJob job, Random random) {
        this.job = job;
        this.random = random;
    }

    /** Advances the time by one tick, in which processes work and, if the fleet is changing, start and end. */
    void advance(boolean isChanging) {
        tick++;
        nowNanos = job.advanceClock(TICK_SECONDS);
        if (isChanging && running.size() < 12 && random.nextInt(3) == 0) {
            running.add(new Worker());
        }
        for (int i = isChanging ? random.nextInt(3) : 0; i > 0; i--) {
            work(new Worker(), false);
        }
        for (Worker process : List.copyOf(running)) {
            boolean isEnding =
                    isChanging && random.nextInt(100) == 0 && tick - process.lastResetTick > 3 * process.period;
            if (isEnding || (tick - process.firstTick) % process.period == 0) {
                work(process, isChanging && !isEnding);
            }
            running.removeIf(each -> isEnding && each.equals(process));
        }
        deliver(tick);
    }

    /** Delivers all delayed requests, and then a fresh export of each running process. */
    void settle() {
        deliver(Integer.MAX_VALUE);
        tick++;
        nowNanos = job.advanceClock(TICK_SECONDS);
        running.forEach(process -> work(process, false));
        deliver(Integer.MAX_VALUE);
    }

    long busy() {
        return running.stream().mapToLong(process -> process.busy).sum();
    }

    /** Returns the sum of the hosts' counters, as far as they have arrived. */
    long hostSum() {
        assertThat(hostValues).hasSameSizeAs(HOSTS);
        return hostValues.values().stream().mapToLong(value -> value).sum();
    }

    private void work(Worker process, boolean mayReset) {
        boolean isResetDue =
                mayReset && process.parts.length == 1 && tick - process.lastResetTick > TICKS_BETWEEN_RESETS;
        if (isResetDue && process.parts[0] >= PEAK) {
            process.parts[0] = 0;
            process.lastResetTick = tick;
            resets++;
        } else if (isResetDue) {
            process.parts[0] += PEAK;
            rows += PEAK;
        }
        NumberDataPoint.Builder[] points = new NumberDataPoint.Builder[process.parts.length];
        for (int i = 0; i < points.length; i++) {
            int increment = 1 + random.nextInt(5);
            rows += increment;
            process.parts[i] += increment;
            points[i] = point((double) process.parts[i], "");
        }
        process.busy = random.nextInt(20) - 5;
        long cpu = 100_000L * (1 + HOSTS.indexOf(process.host)) + tick;
        int gauge = tick;
        Metric.Builder[] first = {counter("rows", CUMULATIVE, points), upDownCounter("busy", CUMULATIVE, process.busy)};
        Metric.Builder[] second = {counter("system.cpu.time", CUMULATIVE, (double) cpu), gauge("heat", gauge)};
        Runnable onSecond = () -> {
            latestGauge = Math.max(latestGauge, gauge);
            hostValues.merge(process.host, cpu, Math::max);
        };
        if (random.nextInt(3) == 0) {
            send(process, () -> {}, first);
            send(process, onSecond, second);
        } else {
            send(process, onSecond, first[0], first[1], second[0], second[1]);
        }
    }

    private void send(Worker process, Runnable onArrival, Metric.Builder... metrics) {
        ExportingJob.setTimes(process.start, nowNanos, metrics);
        ResourceMetrics resource =
                resource("service.name=etl service.instance.id=" + process.id + " host.name=" + process.host, metrics);
        for (int copies = random.nextInt(5) == 0 ? 2 : 1; copies > 0; copies--) {
            int delay = random.nextInt(3) == 0 ? 1 + random.nextInt(DELAY_TICKS_MAX) : 0;
            network.add(new Message(tick + delay, resource, onArrival));
        }
    }

    private void deliver(int untilTick) {
        List<Message> due = new ArrayList<>(
                network.stream().filter(message -> message.dueTick <= untilTick).toList());
        network.removeIf(message -> message.dueTick <= untilTick);
        Collections.shuffle(due, random);
        while (!due.isEmpty()) {
            List<Message> batch = due.subList(0, Math.min(due.size(), 1 + random.nextInt(3)));
            ExportResult result = job.node.export(
                    request(batch.stream().map(Message::resource).toArray(ResourceMetrics[]::new)));
            assertThat(result.refusedPoints()).isEqualTo(RefusedPoints.NONE);
            batch.forEach(message -> message.onArrival.run());
            batch.clear();
        }
    }
}
