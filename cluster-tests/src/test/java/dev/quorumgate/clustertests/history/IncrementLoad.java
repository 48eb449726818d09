package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/**
 * Clients that continuously increment an aggregated counter. Each push is retried on random nodes, with the same
 * idempotency key, until it is acknowledged.
 */
public final class IncrementLoad implements AutoCloseable {
    public static final String SERIES = "calls_total{instance=\"\",job=\"functions\"}";

    private static final int CLIENTS = 16;

    private final Supplier<List<Gateway>> gateways;
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<?>> clients = new ArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong deduplicated = new AtomicLong();
    private volatile boolean isStopping;

    public IncrementLoad(Supplier<List<Gateway>> gateways) {
        this.gateways = gateways;
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(i);
            clients.add(threads.submit(() -> {
                while (!isStopping) {
                    String key = UUID.randomUUID().toString();
                    Awaitility.await("a push is acknowledged")
                            .atMost(Duration.ofMinutes(2))
                            .pollInSameThread()
                            .dontCatchUncaughtExceptions()
                            .pollDelay(Duration.ZERO)
                            .pollInterval(Duration.ofMillis(100))
                            .until(() -> tryPush(key, random));
                    acknowledged.incrementAndGet();
                }
            }));
        }
    }

    /**
     * Sends one increment, and returns true if it is acknowledged. Some attempts use a timeout so short that it expires
     * while the push is in flight.
     */
    private boolean tryPush(String key, Random random) throws InterruptedException {
        List<Gateway> targets = gateways.get();
        Duration timeout = Duration.ofMillis(random.nextInt(8) == 0 ? 10 : 3000);
        try {
            Response response = targets.get(random.nextInt(targets.size()))
                    .pushWithKey("/job/functions", "# TYPE calls_total counter\ncalls_total 1\n", key, timeout);
            response.headers().firstValue("Quorumgate-Hint").ifPresent(hint -> deduplicated.incrementAndGet());
            return response.status() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    public void awaitMorePushes(int pushes) {
        long goal = acknowledged.get() + pushes;
        Await.until(goal + " increments are acknowledged", () -> acknowledged.get() >= goal);
    }

    /** Stops the clients after their current push, and returns the total number of increments. */
    public long finish() throws InterruptedException, ExecutionException {
        isStopping = true;
        for (Future<?> client : clients) {
            client.get();
        }
        return acknowledged.get();
    }

    /** Returns the number of retries that would have been counted twice without an idempotency key. */
    public long deduplicatedRetries() {
        return deduplicated.get();
    }

    @Override
    public void close() {
        isStopping = true;
        threads.shutdownNow();
    }
}
