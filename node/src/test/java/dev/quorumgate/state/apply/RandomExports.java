package dev.quorumgate.state.apply;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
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
import dev.quorumgate.state.view.Group;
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
import java.util.Optional;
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
    private final boolean isMemoryTight;
    final ExportReplica node;
    private final List<SimulatedProcess> processes = new ArrayList<>();
    private final List<SentExport> network = new ArrayList<>();
    private final Map<String, List<Integer>> counted = Map.of("a", new ArrayList<>(), "b", new ArrayList<>());
    private final Map<String, Deletion> deletedGroups = new TreeMap<>();
    private final List<Deletion> deletedSeries = new ArrayList<>();
    private final Set<String> storedJobs = new HashSet<>();
    private int processCount;
    int undosAfterAnExport;
    long forgottenPoints;

    private final class SimulatedProcess {
        final String job;
        final boolean isDelta;
        final String resource;
        final int pid = processCount;
        final long start;
        final boolean canFork;
        final List<Double> bounds;
        final List<Integer> observations = new ArrayList<>();

        /**
         * The number of observations exported so far (delta temporality) or delivered so far (cumulative temporality).
         */
        int reportedCount;

        long lastTime;

        SimulatedProcess(@Nullable SimulatedProcess parent) {
            boolean isNamed = parent != null || random.nextBoolean();
            job = parent == null ? pick(JOBS) : parent.job;
            isDelta = parent == null && random.nextInt(3) == 0;
            resource = "service.name=" + job + (isNamed ? " service.instance.id=" + pid + " process.pid=" + pid : "")
                    + (parent == null ? "" : " process.parent_pid=" + parent.pid);
            start = parent == null ? now() - processCount - 2 : parent.start;
            bounds = parent == null ? pick(List.of(BOUNDS, List.of(-1.0, 0.0, 5.0, 10.0, 1000.0))) : parent.bounds;
            canFork = parent == null && isNamed && !isDelta && !isMemoryTight;
            lastTime = start;
            processCount++;
        }
    }

    private record SentExport(
            SimulatedProcess process,
            int from,
            int to,
            ExportMetricsServiceRequest request,
            AtomicBoolean hasArrived) {}

    private record Deletion(String job, long id, long timeNanos, List<Integer> observations) {}

    /**
     * Creates a simulation.
     *
     * @param isMemoryTight true to limit the sender memory to a few senders
     */
    public RandomExports(long seed, boolean isMemoryTight) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.isMemoryTight = isMemoryTight;
        this.node = new ExportReplica(isMemoryTight ? 4000 : 1 << 30);
        node.replica.applyEntry(List.of());
    }

    public List<Batch> generateBatches(int steps) {
        IntStream.range(0, steps).forEach(any -> runRandomAction());
        return node.replica.log();
    }

    private long now() {
        return node.latestView().position().timeNanos();
    }

    void runRandomAction() {
        node.replica.advanceTime(Duration.ofSeconds(pick(List.of(1, 1, 5, 60, 2000))));
        node.replica.applyEntry(List.of());
        switch (random.nextInt(12)) {
            case 10 -> delete(pick(JOBS));
            case 11 -> undoDeletion(pick(JOBS));
            case 0 -> processes.add(new SimulatedProcess(null));
            case 1 -> fork();
            case 2 -> node.replica.restart();
            case 3, 4 -> {
                // The cluster detects a retried delta export only until its record is evicted.
                Stream.ofNullable(network.isEmpty() ? null : pick(network))
                        .filter(late -> !(isMemoryTight && late.process.isDelta && late.hasArrived.get()))
                        .forEach(this::deliver);
            }
            default ->
                Stream.ofNullable(processes.isEmpty() ? null : pick(processes)).forEach(this::export);
        }
    }

    private void delete(String job) {
        GroupingKey key = GroupingKey.ofJob(job);
        List<Integer> observations = List.copyOf(expectedObservations(job));
        if (!storedJobs.contains(job)) {
            return;
        }
        if (random.nextBoolean()) {
            node.replica.run(new Command.Delete(key));
            deletedGroups.put(job, new Deletion(job, 0, now(), observations));
            storedJobs.remove(job);
        } else {
            SeriesChangeBuilder change = new SeriesChangeBuilder(key);
            Objects.requireNonNull(node.latestView().byKey().get(key))
                    .families()
                    .toList()
                    .forEach(groupFamily -> change.addFamily(groupFamily.family()));
            var outcome = (Outcome.SeriesChanged) node.replica.run(change.build(Command.SeriesAction.DELETE));
            deletedSeries.add(new Deletion(job, outcome.deletionId(), now(), observations));
        }
        expectedObservations(job).clear();
    }

    /** Restores the job's deleted group if there is one, and otherwise undoes a random series deletion. */
    private void undoDeletion(String job) {
        GroupingKey key = GroupingKey.ofJob(job);
        Deletion deleted = deletedGroups.remove(job);
        if (deleted != null) {
            node.replica.run(new Command.Restore(List.of(key), true, StoreLimits.UNLIMITED));
        } else {
            List<Deletion> series =
                    deletedSeries.stream().filter(each -> each.job.equals(job)).toList();
            if (series.isEmpty() || !storedJobs.contains(job)) {
                return;
            }
            deleted = pick(series);
            deletedSeries.remove(deleted);
            node.replica.run(new Command.RestoreSeries(key, deleted.id, true, StoreLimits.UNLIMITED));
        }
        if (now() - deleted.timeNanos <= Trash.RETENTION.toNanos()) {
            undosAfterAnExport += expectedObservations(job).isEmpty() || deleted.observations.isEmpty() ? 0 : 1;
            expectedObservations(job).addAll(deleted.observations);
            storedJobs.add(job);
        }
    }

    private List<Integer> expectedObservations(String job) {
        return Objects.requireNonNull(counted.get(job));
    }

    /**
     * Forks a process whose observations have all been delivered, or starts a new process if there is none. Totals are
     * exact only if the child names its parent and the cluster has the parent's value at the fork.
     */
    private void fork() {
        SimulatedProcess parent = processes.stream()
                .filter(each ->
                        each.canFork && each.reportedCount > 0 && each.reportedCount == each.observations.size())
                .findFirst()
                .orElse(null);
        SimulatedProcess child = new SimulatedProcess(parent);
        processes.add(child);
        if (parent != null) {
            child.observations.addAll(parent.observations);
            child.reportedCount = parent.reportedCount;
            export(child);
            deliver(network.get(network.size() - 1));
        }
    }

    private void export(SimulatedProcess process) {
        for (int i = random.nextInt(3) + (process.observations.isEmpty() || process.isDelta ? 1 : 0); i > 0; i--) {
            process.observations.add(pick(List.of(0, -3, 7, 7, 1 + random.nextInt(20), random.nextInt(100_000))));
        }
        int from = process.isDelta ? process.reportedCount : 0;
        List<Integer> values = List.copyOf(process.observations.subList(from, process.observations.size()));
        AggregationTemporality temporality = process.isDelta ? DELTA : CUMULATIVE;
        long start = process.isDelta ? process.lastTime : process.start;
        long time = now() - 1;
        SentExport sent = new SentExport(
                process,
                from,
                process.observations.size(),
                request(resource(
                        // A collector sometimes adds an attribute.
                        process.resource + (random.nextBoolean() ? " k8s.pod.name=p" : ""),
                        counter(
                                "c",
                                temporality,
                                point(values.size(), "")
                                        .setStartTimeUnixNano(start)
                                        .setTimeUnixNano(time)),
                        histogram(
                                "h",
                                temporality,
                                histogramPoint(process.bounds, values)
                                        .setStartTimeUnixNano(start)
                                        .setTimeUnixNano(time)),
                        exponentialHistogram(
                                "e",
                                temporality,
                                exponentialPoint(values)
                                        .setStartTimeUnixNano(start)
                                        .setTimeUnixNano(time)))),
                new AtomicBoolean());
        process.reportedCount = process.isDelta ? sent.to : process.reportedCount;
        process.lastTime = time;
        network.add(sent);
        for (int attempts = pick(List.of(0, 1, 1, 1, 2)); attempts > 0; attempts--) {
            deliver(sent);
        }
    }

    private void deliver(SentExport sent) {
        SimulatedProcess process = sent.process;
        Optional<ExportResult> response = exportInFull(sent);
        if (response.isEmpty()) {
            assertThat(isMemoryTight).isTrue();
            return;
        }
        ExportResult result = response.get();
        assertThat(result.refusedPoints().count())
                .as(result.refusedPoints().toReason().text())
                .isEqualTo(result.evictedSenderPoints());
        forgottenPoints += result.evictedSenderPoints();
        int from = process.isDelta ? sent.from : Math.min(process.reportedCount, sent.to);
        if (!sent.hasArrived.getAndSet(true) && result.evictedSenderPoints() == 0) {
            expectedObservations(process.job).addAll(process.observations.subList(from, sent.to));
        }
        if (node.latestView().byKey().get(GroupingKey.ofJob(process.job)) != null) {
            storedJobs.add(process.job);
        }
        process.reportedCount = Math.max(process.reportedCount, sent.to);
    }

    /** Exports a request. If only some of its metrics had room, sends it again with enough memory. */
    private Optional<ExportResult> exportInFull(SentExport sent) {
        GroupingKey key = GroupingKey.ofJob(sent.process.job);
        Optional<Long> lastPush = findLastPush(key);
        Optional<ExportResult> first = node.tryExport(sent.request);
        boolean isPartial = first.map(result -> result.refusedPoints().count() > result.evictedSenderPoints())
                .orElseGet(() -> !findLastPush(key).equals(lastPush));
        if (!isPartial) {
            return first;
        }
        assertThat(isMemoryTight).isTrue();
        node.lendToSenders(1 << 30);
        ExportResult second = node.export(sent.request);
        node.lendToSenders(0);
        return Optional.of(second);
    }

    private Optional<Long> findLastPush(GroupingKey key) {
        return Optional.ofNullable(node.latestView().byKey().get(key)).map(Group::pushSequence);
    }

    void assertTotals() {
        counted.forEach((job, values) -> {
            assertThat(node.total(job, "c_total").getCounter().getValue()).isEqualTo(values.size());
            Histogram classic = node.total(job, "h").getHistogram();
            Histogram sparse = node.total(job, "e").getHistogram();
            for (Histogram histogram : List.of(classic, sparse)) {
                assertThat(histogram.getSampleCount()).isEqualTo(values.size());
                assertThat(histogram.getSampleSum())
                        .isEqualTo(values.stream().mapToDouble(value -> value).sum());
            }
            classic.getBucketList().stream()
                    .filter(bucket -> BOUNDS.contains(bucket.getUpperBound()))
                    .forEach(bucket -> assertThat(bucket.getCumulativeCount())
                            .isEqualTo(values.stream()
                                    .filter(value -> value <= bucket.getUpperBound())
                                    .count()));
            assertThat(sparse.getZeroCount()).isEqualTo(Collections.frequency(values, 0));
            assertThat(bucketCounts(sparse.getPositiveSpanList(), sparse.getPositiveDeltaList()))
                    .isEqualTo(bucketCounts(values, 1, sparse.getSchema()));
            assertThat(bucketCounts(sparse.getNegativeSpanList(), sparse.getNegativeDeltaList()))
                    .isEqualTo(bucketCounts(values, -1, sparse.getSchema()));
        });
    }

    private static Map<Integer, Long> bucketCounts(List<Integer> values, int sign, int schema) {
        return values.stream()
                .filter(value -> Integer.signum(value) == sign)
                .collect(Collectors.groupingBy(
                        value -> TestExports.bucketIndex(Math.abs(value), schema) + 1, Collectors.counting()));
    }

    private static Map<Integer, Long> bucketCounts(List<BucketSpan> spans, List<Long> deltas) {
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
