package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Continuously scrapes nodes or their load balancer, and checks each response against the {@link History}. Failed
 * scrapes are counted separately, because they do not violate linearizability.
 */
public final class ScrapeMonitor {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private final History history;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final Map<String, AtomicLong> successCounts = new ConcurrentSkipListMap<>();
    private final AtomicLong unavailable = new AtomicLong();
    private final List<String> failures = new ArrayList<>();
    private final Timeline timeline = new Timeline();
    private volatile boolean isStopping;

    /** A scrape target: a node or a load balancer. */
    private record Target(String name, Gateway gateway) {
        static Target of(ClusterNode node) {
            return new Target(node.name(), node.gateway());
        }
    }

    private ScrapeMonitor(History history) {
        this.history = history;
    }

    /**
     * Starts scraping each node with the given number of threads. With several threads, new scrapes arrive while
     * earlier scrapes are still waiting.
     */
    public static ScrapeMonitor start(History history, List<ClusterNode> nodes, int threadsPerNode) {
        ScrapeMonitor monitor = new ScrapeMonitor(history);
        nodes.forEach(node -> monitor.add(node, threadsPerNode));
        return monitor;
    }

    /** Starts scraping through a load balancer only. */
    static ScrapeMonitor startBehindBalancer(History history, Gateway balancer) {
        ScrapeMonitor monitor = new ScrapeMonitor(history);
        Target target = new Target("the balancer", balancer);
        monitor.successCounts.put(target.name(), new AtomicLong());
        monitor.startScraper("scrape-by-balancer", target, () -> true);
        return monitor;
    }

    /** Starts scraping a node that has joined the cluster. */
    public void add(ClusterNode node) {
        add(node, 1);
    }

    private void add(ClusterNode node, int threadsPerNode) {
        successCounts.put(node.name(), new AtomicLong());
        for (int i = 0; i < threadsPerNode; i++) {
            startScraper("scrape-" + node + "-" + i, Target.of(node), node::isRunning);
        }
    }

    private void startScraper(String name, Target target, BooleanSupplier isRunning) {
        Thread thread = new Thread(() -> run(target, isRunning), name);
        threads.add(thread);
        thread.start();
    }

    /** Sends {@code count} concurrent scrapes. The future completes when all responses have been checked. */
    public CompletableFuture<Void> sendBurst(ClusterNode node, int count) {
        CompletableFuture<?>[] scrapes = new CompletableFuture<?>[count];
        for (int i = 0; i < count; i++) {
            History.LowerBounds bounds = history.captureLowerBounds();
            scrapes[i] = node.gateway().scrapePushedAsync().handle((response, failure) -> {
                if (response == null) {
                    recordFailure(Target.of(node), String.valueOf(failure));
                } else {
                    recordResponse(Target.of(node), bounds, response);
                }
                return null;
            });
        }
        return CompletableFuture.allOf(scrapes);
    }

    /** Waits until {@code count} more scrapes of a node have returned 200. */
    public void awaitMoreScrapes(ClusterNode node, long count) {
        long goal = successCount(node) + count;
        Await.until(node + " has answered " + goal + " scrapes", () -> successCount(node) >= goal);
    }

    /** Returns how many scrapes of a node have returned 200. */
    public long successCount(ClusterNode node) {
        return successCounter(Target.of(node)).get();
    }

    /** Returns how many scrapes have returned 503. */
    public long unavailableCount() {
        return unavailable.get();
    }

    /** Returns a description of each scrape that returned neither 200 nor 503. */
    public List<String> failures() {
        synchronized (failures) {
            return List.copyOf(failures);
        }
    }

    /** Returns the timeline of the continuous scrapes, which excludes bursts. */
    public Timeline timeline() {
        return timeline;
    }

    /** Stops scraping, and waits for in-flight scrapes to complete. */
    public void stop() throws InterruptedException {
        isStopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void run(Target target, BooleanSupplier isRunning) {
        while (!isStopping) {
            if (isRunning.getAsBoolean()) {
                scrapeOnce(target);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void scrapeOnce(Target target) {
        History.LowerBounds bounds = history.captureLowerBounds();
        Instant startTime = Instant.now();
        try {
            Response response = target.gateway().scrapePushed();
            timeline.recordResponse(startTime, response);
            recordResponse(target, bounds, response);
        } catch (IOException e) {
            timeline.recordFailure(startTime, e.toString());
            recordFailure(target, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void recordResponse(Target target, History.LowerBounds bounds, Response response) {
        if (response.status() == 200) {
            history.checkScrape(target.name(), bounds, response);
            successCounter(target).incrementAndGet();
        } else if (response.status() == 503) {
            unavailable.incrementAndGet();
        } else {
            recordFailure(target, response.toString());
        }
    }

    private AtomicLong successCounter(Target target) {
        AtomicLong counter = successCounts.get(target.name());
        if (counter == null) {
            throw new IllegalArgumentException(target.name() + " is not watched");
        }
        return counter;
    }

    private void recordFailure(Target target, String reason) {
        synchronized (failures) {
            failures.add("scrape of " + target.name() + ": " + reason);
        }
    }
}
