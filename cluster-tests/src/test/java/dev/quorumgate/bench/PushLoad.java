package dev.quorumgate.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * A load generator that pushes from concurrent clients. Each push has ten single-series families with random values.
 */
final class PushLoad {
    private static final int FAMILIES = 10;
    private static final long LATENCY_MICROS_MAX = TimeUnit.MINUTES.toMicros(10);

    /** Gives each run different random seeds. Otherwise all runs would push to the same small subset of the groups. */
    private static final AtomicLong SEEDS = new AtomicLong(1000);

    private final BenchSubject subject;
    private final int groups;

    PushLoad(BenchSubject subject, int groups) {
        this.subject = subject;
        this.groups = groups;
    }

    /**
     * The result of a run in which all pushes succeeded.
     *
     * @param latencies the push latencies in microseconds
     * @param cpuMicros the CPU time per push, summed over all server processes
     */
    record Result(double perSecond, Histogram latencies, double cpuMicros) {
        double p50Millis() {
            return latencies.getValueAtPercentile(50) / 1000.0;
        }

        double p99Millis() {
            return latencies.getValueAtPercentile(99) / 1000.0;
        }
    }

    /** Pushes to random groups. Each client sends its next push as soon as it gets a response. */
    Result run(int clients, double seconds) throws IOException, InterruptedException {
        return run(clients, seconds, 0);
    }

    /** Pushes to random groups at a constant total rate, shared among the clients. */
    Result runAtRate(double perSecond, int clients, double seconds) throws IOException, InterruptedException {
        return run(clients, seconds, clients / perSecond);
    }

    /** Pushes to each group once, so that all of them exist. */
    void createGroups(int clients) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        List<Future<?>> futures = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            int first = client;
            futures.add(threads.submit(() -> {
                try (RawHttp http = subject.connect(first)) {
                    Random random = new Random(SEEDS.incrementAndGet());
                    for (int group = first; group < groups; group += clients) {
                        requireSuccess(http.send(buildPush(group, random)));
                    }
                }
                return null;
            }));
        }
        awaitClients(threads, futures);
    }

    private Result run(int clients, double seconds, double intervalSeconds) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        List<Future<?>> futures = new ArrayList<>();
        Histogram latencies = new Histogram(LATENCY_MICROS_MAX, 3);
        // Connect before timing starts: 64 TLS handshakes would take a large part of a short round.
        List<RawHttp> connections = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            connections.add(subject.connect(client));
        }
        long seed = SEEDS.addAndGet(clients);
        double cpuBefore = subject.cpuSeconds();
        long startNanos = System.nanoTime();
        long endNanos = startNanos + (long) (seconds * 1e9);
        for (int client = 0; client < clients; client++) {
            int clientIndex = client;
            futures.add(threads.submit(() -> {
                Histogram clientLatencies = new Histogram(LATENCY_MICROS_MAX, 3);
                Random random = new Random(seed + clientIndex);
                try (RawHttp http = connections.get(clientIndex)) {
                    long dueNanos = startNanos + (long) (intervalSeconds * 1e9 * clientIndex / clients);
                    while (System.nanoTime() < endNanos) {
                        if (intervalSeconds > 0) {
                            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                        } else {
                            dueNanos = System.nanoTime();
                        }
                        byte[] request = buildPush(random.nextInt(groups), random);
                        requireSuccess(
                                subject.connectsPerPush()
                                        ? sendOnNewConnection(clientIndex, request)
                                        : http.send(request));
                        // At a constant rate, latency is measured from the scheduled send time, because a stall delays
                        // all later pushes.
                        clientLatencies.recordValue(
                                Math.min(LATENCY_MICROS_MAX, (System.nanoTime() - dueNanos) / 1000));

                        dueNanos += (long) (intervalSeconds * 1e9);
                    }
                }
                synchronized (latencies) {
                    latencies.add(clientLatencies);
                }
                return null;
            }));
        }
        awaitClients(threads, futures);
        double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
        return new Result(
                latencies.getTotalCount() / elapsedSeconds,
                latencies,
                (subject.cpuSeconds() - cpuBefore) * 1e6 / latencies.getTotalCount());
    }

    private RawHttp.Response sendOnNewConnection(int client, byte[] request) throws IOException {
        try (RawHttp http = subject.connect(client)) {
            return http.send(request);
        }
    }

    private byte[] buildPush(int group, Random random) {
        StringBuilder body = new StringBuilder(FAMILIES * 128);
        for (int family = 0; family < FAMILIES; family++) {
            body.append("# HELP batch_metric_")
                    .append(family)
                    .append(" Records that the last run has read.\n# TYPE batch_metric_")
                    .append(family)
                    .append(" gauge\nbatch_metric_")
                    .append(family)
                    .append(' ');
            body.append(random.nextInt(1_000_000))
                    .append('.')
                    .append(random.nextInt(1000))
                    .append('\n');
        }
        byte[] bytes = body.toString().getBytes(StandardCharsets.US_ASCII);
        return subject.buildPush(group, bytes);
    }

    private static void requireSuccess(RawHttp.Response response) {
        if (response.status() != 200 && response.status() != 202) {
            throw new IllegalStateException("a push was answered with " + response.status());
        }
    }

    private static void awaitClients(ExecutorService threads, List<Future<?>> futures)
            throws IOException, InterruptedException {
        try {
            for (Future<?> future : futures) {
                future.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("a client failed: " + e.getCause(), e);
        } finally {
            threads.shutdownNow();
        }
    }
}
