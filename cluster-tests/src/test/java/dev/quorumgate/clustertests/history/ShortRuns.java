package dev.quorumgate.clustertests.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Gateway;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Simulates short job runs, each of which sends one OTLP delta export and one ping. Each request is retried on random
 * nodes until it is acknowledged.
 */
public final class ShortRuns implements AutoCloseable {
    private static final int HOSTS = 3;
    private static final String EXPORT = """
    {"resourceMetrics": [{"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "exporting"}},
        {"key": "service.instance.id", "value": {"stringValue": "ID"}}]},
      "scopeMetrics": [{"metrics": [{"name": "short.runs", "sum": {"aggregationTemporality": 1, "isMonotonic": true,
        "dataPoints": [{"asInt": 1, "timeUnixNano": "1700000000000000001"}]}}]}]}]}
    """;

    private final List<Gateway> nodes;
    private final ExecutorService threads = Executors.newFixedThreadPool(HOSTS);
    private final List<Future<Integer>> hosts = new ArrayList<>();
    private final Semaphore permits = new Semaphore(HOSTS, true);
    private volatile boolean isStopping;

    public ShortRuns(List<Gateway> nodes) {
        this.nodes = nodes;
        IntStream.range(0, HOSTS).forEach(host -> hosts.add(threads.submit(() -> simulateHost(host))));
    }

    private int simulateHost(int host) throws InterruptedException {
        Random random = new Random(host);
        int runs = 0;
        for (; !isStopping; runs++) {
            String id = UUID.randomUUID().toString();
            permits.acquire();
            try {
                sendUntilAcknowledged(random, "/v1/metrics", EXPORT.replace("ID", id));
                sendUntilAcknowledged(random, "/ping/job/pinging/instance/h" + host + "/0?rid=" + id, "");
            } finally {
                permits.release();
            }
        }
        return runs;
    }

    /** Waits for the current runs to end, and starts no others until {@link #resume}. */
    public void pause() throws InterruptedException {
        permits.acquire(HOSTS);
    }

    public void resume() {
        permits.release(HOSTS);
    }

    private void sendUntilAcknowledged(Random random, String path, String body) {
        Awaitility.await(path + " is acknowledged")
                .atMost(Duration.ofMinutes(8))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> nodes.get(random.nextInt(nodes.size()))
                                .post(path, "application/json", body)
                                .status()
                        == 200);
    }

    /**
     * Stops the hosts after their current run, checks that each export and ping was counted exactly once, and returns
     * the number of runs.
     */
    public int finish() throws InterruptedException, ExecutionException, IOException {
        isStopping = true;
        int runs = 0;
        for (Future<Integer> host : hosts) {
            runs += host.get();
        }
        assertThat(nodes.get(0)
                        .get("/metrics?collect%5B%5D=pushed&collect%5B%5D=jobs")
                        .text()
                        .lines()
                        .filter(line -> line.matches("\\w+_runs_total.*")))
                .contains(
                        "short_runs_total{instance=\"\",job=\"exporting\"} " + runs,
                        "quorumgate_job_runs_total{pushed_job=\"pinging\",result=\"ok\"} " + runs);
        return runs;
    }

    @Override
    public void close() {
        isStopping = true;
        threads.shutdownNow();
    }
}
