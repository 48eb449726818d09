package dev.quorumgate.state.apply;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.buckets;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponential;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialBuckets;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.Trash;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates processes that export a counter and two histograms over a network that drops, delays and duplicates
 * requests, while an operator deletes and restores groups and series. A reference model lists the observations that the
 * totals must contain exactly once.
 */
public final class RandomExports {
    private static final List<Double> BOUNDS = List.of(0.0, 10.0, 1000.0);
    private static final List<String> JOBS = List.of("a", "b");

    private final Random random;
    private final boolean isTight;
    final ExportReplica node;
    private final List<Program> programs = new ArrayList<>();
    private final List<Sent> network = new ArrayList<>();
    private final Map<String, List<Integer>> counted = Map.of("a", new ArrayList<>(), "b", new ArrayList<>());
    private final Map<String, Deleted> deletedGroups = new TreeMap<>();
    private final List<Deleted> deletedSeries = new ArrayList<>();
    private final Set<String> stored = new HashSet<>();
    private int started;
    int undosAfterAnExport;
    long forgottenPoints;

    private final class Program {
        final String job;
        final boolean isDelta;
        final String resource;
        final int pid = started;
        final long start;
        final boolean canFork;
        final List<Double> bounds;
        final List<Integer> observations = new ArrayList<>();

        /**
         * The number of observations exported so far (delta temporality) or delivered so far (cumulative temporality).
         */
        int done;

        long lastTime;

        Program(@Nullable Program parent) {
            boolean isNamed = parent != null || random.nextBoolean();
            job = parent == null ? pick(JOBS) : parent.job;
            isDelta = parent == null && random.nextInt(3) == 0;
            resource = "service.name=" + job + (isNamed ? " service.instance.id=" + pid + " process.pid=" + pid : "")
                    + (parent == null ? "" : " process.parent_pid=" + parent.pid);
            start = parent == null ? now() - started - 2 : parent.start;
            bounds = parent == null ? pick(List.of(BOUNDS, List.of(-1.0, 0.0, 5.0, 10.0, 1000.0))) : parent.bounds;
            canFork = parent == null && isNamed && !isDelta && !isTight;
            lastTime = start;
            started++;
        }
    }

    private record Sent(
            Program program, int from, int to, ExportMetricsServiceRequest request, AtomicBoolean hasArrived) {}

    private record Deleted(String job, long id, long timeNanos, List<Integer> observations) {}

    /**
     * Creates a simulation.
     *
     * @param isTight true to limit the sender memory to a few senders
     */
    public RandomExports(long seed, boolean isTight) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.isTight = isTight;
        this.node = new ExportReplica(isTight ? 4000 : 1 << 30);
        node.replica.entry(List.of());
    }

    public List<Batch> batches(int steps) {
        IntStream.range(0, steps).forEach(any -> step());
        return node.replica.log();
    }

    private long now() {
        return node.latest().position().timeNanos();
    }

    void step() {
        node.replica.pass(Duration.ofSeconds(pick(List.of(1, 1, 5, 60, 2000))));
        node.replica.entry(List.of());
        switch (random.nextInt(12)) {
            case 10 -> delete(pick(JOBS));
            case 11 -> undo(pick(JOBS));
            case 0 -> programs.add(new Program(null));
            case 1 -> fork();
            case 2 -> node.replica.restart();
            case 3, 4 -> {
                // The cluster detects a retried delta export only until its record is evicted.
                Stream.ofNullable(network.isEmpty() ? null : pick(network))
                        .filter(late -> !(isTight && late.program.isDelta && late.hasArrived.get()))
                        .forEach(this::deliver);
            }
            default ->
                Stream.ofNullable(programs.isEmpty() ? null : pick(programs)).forEach(this::export);
        }
    }

    private void delete(String job) {
        GroupingKey key = GroupingKey.ofJob(job);
        List<Integer> gone = List.copyOf(countedBy(job));
        if (!stored.contains(job)) {
            return;
        }
        if (random.nextBoolean()) {
            node.replica.run(new Command.Delete(key));
            deletedGroups.put(job, new Deleted(job, 0, now(), gone));
            stored.remove(job);
        } else {
            SeriesChangeBuilder all = new SeriesChangeBuilder(key);
            Objects.requireNonNull(node.latest().byKey().get(key))
                    .families()
                    .all()
                    .forEach(held -> all.addAll(held.family()));
            var outcome = (Outcome.SeriesChanged) node.replica.run(all.command(Command.SeriesAction.DELETE));
            deletedSeries.add(new Deleted(job, outcome.deletion(), now(), gone));
        }
        countedBy(job).clear();
    }

    /** Restores the job's deleted group if there is one, and otherwise undoes a random series deletion. */
    private void undo(String job) {
        GroupingKey key = GroupingKey.ofJob(job);
        Deleted deleted = deletedGroups.remove(job);
        if (deleted != null) {
            node.replica.run(new Command.Restore(List.of(key), true, StoreLimits.UNLIMITED));
        } else {
            List<Deleted> series =
                    deletedSeries.stream().filter(each -> each.job.equals(job)).toList();
            if (series.isEmpty() || !stored.contains(job)) {
                return;
            }
            deleted = pick(series);
            deletedSeries.remove(deleted);
            node.replica.run(new Command.RestoreSeries(key, deleted.id, true, StoreLimits.UNLIMITED));
        }
        if (now() - deleted.timeNanos <= Trash.RETENTION.toNanos()) {
            undosAfterAnExport += countedBy(job).isEmpty() || deleted.observations.isEmpty() ? 0 : 1;
            countedBy(job).addAll(deleted.observations);
            stored.add(job);
        }
    }

    private List<Integer> countedBy(String job) {
        return Objects.requireNonNull(counted.get(job));
    }

    /**
     * Forks a process whose observations have all been delivered, or starts a new process if there is none. Totals are
     * exact only if the child names its parent and the cluster has the parent's value at the fork.
     */
    private void fork() {
        Program parent = programs.stream()
                .filter(each -> each.canFork && each.done > 0 && each.done == each.observations.size())
                .findFirst()
                .orElse(null);
        Program child = new Program(parent);
        programs.add(child);
        if (parent != null) {
            child.observations.addAll(parent.observations);
            child.done = parent.done;
            export(child);
            deliver(network.get(network.size() - 1));
        }
    }

    private void export(Program program) {
        for (int i = random.nextInt(3) + (program.observations.isEmpty() || program.isDelta ? 1 : 0); i > 0; i--) {
            program.observations.add(pick(List.of(0, -3, 7, 7, 1 + random.nextInt(20), random.nextInt(100_000))));
        }
        int from = program.isDelta ? program.done : 0;
        List<Integer> values = List.copyOf(program.observations.subList(from, program.observations.size()));
        AggregationTemporality temporality = program.isDelta ? DELTA : CUMULATIVE;
        long start = program.isDelta ? program.lastTime : program.start;
        long time = now() - 1;
        Sent sent = new Sent(
                program,
                from,
                program.observations.size(),
                request(resource(
                        // A collector sometimes adds an attribute.
                        program.resource + (random.nextBoolean() ? " k8s.pod.name=p" : ""),
                        counter(
                                "c",
                                temporality,
                                point(values.size(), "")
                                        .setStartTimeUnixNano(start)
                                        .setTimeUnixNano(time)),
                        histogram(
                                "h",
                                temporality,
                                buckets(program.bounds, values)
                                        .setStartTimeUnixNano(start)
                                        .setTimeUnixNano(time)),
                        exponential(
                                "e",
                                temporality,
                                exponentialBuckets(values)
                                        .setStartTimeUnixNano(start)
                                        .setTimeUnixNano(time)))),
                new AtomicBoolean());
        program.done = program.isDelta ? sent.to : program.done;
        program.lastTime = time;
        network.add(sent);
        for (int attempts = pick(List.of(0, 1, 1, 1, 2)); attempts > 0; attempts--) {
            deliver(sent);
        }
    }

    private void deliver(Sent sent) {
        Program program = sent.program;
        ExportResult result = node.export(sent.request);
        assertThat(result.refused().count()).as(result.refused().text()).isEqualTo(result.forgotten());
        forgottenPoints += result.forgotten();
        int from = program.isDelta ? sent.from : Math.min(program.done, sent.to);
        if (!sent.hasArrived.getAndSet(true) && result.forgotten() == 0) {
            countedBy(program.job).addAll(program.observations.subList(from, sent.to));
        }
        if (node.latest().byKey().get(GroupingKey.ofJob(program.job)) != null) {
            stored.add(program.job);
        }
        program.done = Math.max(program.done, sent.to);
    }

    void assertTotals() {
        counted.forEach((job, values) -> {
            assertThat(node.total(job, "c_total").getCounter().getValue()).isEqualTo(values.size());
            Histogram classic = node.total(job, "h").getHistogram();
            Histogram sparse = node.total(job, "e").getHistogram();
            for (Histogram each : List.of(classic, sparse)) {
                assertThat(each.getSampleCount()).isEqualTo(values.size());
                assertThat(each.getSampleSum())
                        .isEqualTo(values.stream().mapToDouble(value -> value).sum());
            }
            classic.getBucketList().stream()
                    .filter(bucket -> BOUNDS.contains(bucket.getUpperBound()))
                    .forEach(bucket -> assertThat(bucket.getCumulativeCount())
                            .isEqualTo(values.stream()
                                    .filter(value -> value <= bucket.getUpperBound())
                                    .count()));
            assertThat(sparse.getZeroCount()).isEqualTo(Collections.frequency(values, 0));
            assertThat(byIndex(sparse.getPositiveSpanList(), sparse.getPositiveDeltaList()))
                    .isEqualTo(byIndex(values, 1, sparse.getSchema()));
            assertThat(byIndex(sparse.getNegativeSpanList(), sparse.getNegativeDeltaList()))
                    .isEqualTo(byIndex(values, -1, sparse.getSchema()));
        });
    }

    private static Map<Integer, Long> byIndex(List<Integer> values, int sign, int schema) {
        return values.stream()
                .filter(value -> Integer.signum(value) == sign)
                .collect(Collectors.groupingBy(
                        value -> TestExports.indexOf(Math.abs(value), schema) + 1, Collectors.counting()));
    }

    private static Map<Integer, Long> byIndex(List<BucketSpan> spans, List<Long> deltas) {
        Map<Integer, Long> counts = new HashMap<>();
        int index = 0;
        long count = 0;
        for (BucketSpan span : spans) {
            index += span.getOffset();
            for (int i = 0; i < span.getLength(); i++) {
                count += deltas.get(counts.size());
                counts.put(index++, count);
            }
        }
        return counts;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
