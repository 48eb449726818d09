package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Waiting;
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
public final class ScrapeWatch {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private final History history;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final Map<String, AtomicLong> answered = new ConcurrentSkipListMap<>();
    private final AtomicLong unavailable = new AtomicLong();
    private final List<String> failures = new ArrayList<>();
    private final Timeline timeline = new Timeline();
    private volatile boolean ending;

    /** A scrape target: a node or a load balancer. */
    private record Target(String name, Gateway gateway) {
        static Target of(ClusterNode node) {
            return new Target(node.name(), node.gateway());
        }
    }

    private ScrapeWatch(History history) {
        this.history = history;
    }

    /**
     * Starts scraping each node with the given number of threads. With several threads, new scrapes arrive while
     * earlier scrapes are still waiting.
     */
    public static ScrapeWatch start(History history, List<ClusterNode> nodes, int threadsEach) {
        ScrapeWatch watch = new ScrapeWatch(history);
        nodes.forEach(node -> watch.add(node, threadsEach));
        return watch;
    }

    /** Starts scraping through a load balancer only. */
    static ScrapeWatch behind(History history, Gateway balancer) {
        ScrapeWatch watch = new ScrapeWatch(history);
        Target target = new Target("the balancer", balancer);
        watch.answered.put(target.name(), new AtomicLong());
        watch.begin("scrape-by-balancer", target, () -> true);
        return watch;
    }

    /** Starts scraping a node that has joined the cluster. */
    public void add(ClusterNode node) {
        add(node, 1);
    }

    private void add(ClusterNode node, int threadsEach) {
        answered.put(node.name(), new AtomicLong());
        for (int i = 0; i < threadsEach; i++) {
            begin("scrape-" + node + "-" + i, Target.of(node), node::isRunning);
        }
    }

    private void begin(String name, Target target, BooleanSupplier isRunning) {
        Thread thread = new Thread(() -> run(target, isRunning), name);
        threads.add(thread);
        thread.start();
    }

    /** Sends {@code count} concurrent scrapes. The future completes when all responses have been checked. */
    public CompletableFuture<Void> burst(ClusterNode node, int count) {
        CompletableFuture<?>[] scrapes = new CompletableFuture<?>[count];
        for (int i = 0; i < count; i++) {
            History.Floor floor = history.floor();
            scrapes[i] = node.gateway().scrapePushedAsync().handle((response, failure) -> {
                if (response == null) {
                    failed(Target.of(node), String.valueOf(failure));
                } else {
                    take(Target.of(node), floor, response);
                }
                return null;
            });
        }
        return CompletableFuture.allOf(scrapes);
    }

    /** Waits until {@code count} more scrapes of a node have returned 200. */
    public void awaitMore(ClusterNode node, long count) {
        long goal = answered(node) + count;
        Waiting.until(node + " has answered " + goal + " scrapes", () -> answered(node) >= goal);
    }

    /** Returns how many scrapes of a node have returned 200. */
    public long answered(ClusterNode node) {
        return counter(Target.of(node)).get();
    }

    /** Returns how many scrapes have returned 503. */
    public long unavailable() {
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
    public void end() throws InterruptedException {
        ending = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void run(Target target, BooleanSupplier isRunning) {
        while (!ending) {
            if (isRunning.getAsBoolean()) {
                scrapeOnce(target);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void scrapeOnce(Target target) {
        History.Floor floor = history.floor();
        Instant begun = Instant.now();
        try {
            Response response = target.gateway().scrapePushed();
            timeline.answered(begun, response);
            take(target, floor, response);
        } catch (IOException e) {
            timeline.failed(begun, e.toString());
            failed(target, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void take(Target target, History.Floor floor, Response response) {
        if (response.status() == 200) {
            history.judge(target.name(), floor, response);
            counter(target).incrementAndGet();
        } else if (response.status() == 503) {
            unavailable.incrementAndGet();
        } else {
            failed(target, response.toString());
        }
    }

    private AtomicLong counter(Target target) {
        AtomicLong counter = answered.get(target.name());
        if (counter == null) {
            throw new IllegalArgumentException(target.name() + " is not watched");
        }
        return counter;
    }

    private void failed(Target target, String why) {
        synchronized (failures) {
            failures.add("scrape of " + target.name() + ": " + why);
        }
    }
}
