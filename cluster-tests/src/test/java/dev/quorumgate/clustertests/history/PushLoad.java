package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A steady push load from several clients that never retry. Each client pushes increasing values to its own groups, and
 * chooses groups and target nodes round-robin.
 */
public final class PushLoad {
    private static final int CLIENTS = 4;
    private static final int GROUPS_PER_CLIENT = 3;
    /** The default delay between a client's pushes, which leaves most of a two-core machine to the nodes. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String name;
    private final History history;
    private final String padding;
    private final List<Thread> threads = new ArrayList<>();
    private final Semaphore permits = new Semaphore(CLIENTS, true);
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong maxLatencyNanos = new AtomicLong();
    private final List<String> failures = new ArrayList<>();
    private final Timeline timeline = new Timeline();
    private volatile List<Gateway> targets = List.of();
    private volatile long pauseNanos = PAUSE_NANOS;
    private volatile boolean isStopping;

    private PushLoad(String name, History history, int paddingBytes) {
        this.name = name;
        this.history = history;
        this.padding = paddingBytes == 0 ? "" : "# HELP load_value " + "x".repeat(paddingBytes) + "\n";
    }

    /**
     * Starts the client threads.
     *
     * @param name the job name of the pushed groups
     * @param paddingBytes the length of the HELP text that pads each push body
     */
    static PushLoad start(String name, History history, List<Gateway> targets, int paddingBytes) {
        PushLoad load = new PushLoad(name, history, paddingBytes);
        load.targets = List.copyOf(targets);
        for (int i = 0; i < CLIENTS; i++) {
            Client client = load.new Client(i);
            Thread thread = new Thread(client::run, name + "-" + i);
            load.threads.add(thread);
            thread.start();
        }
        return load;
    }

    /** Waits for in-flight pushes to complete, and then sends all further pushes to the given nodes. */
    public void setTargets(List<ClusterNode> nodes) throws InterruptedException {
        pause();
        targets = gateways(nodes);
        resume();
    }

    static List<Gateway> gateways(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::gateway).toList();
    }

    /** Waits for in-flight pushes to complete, and blocks new pushes until {@link #resume}. */
    public void pause() throws InterruptedException {
        permits.acquire(CLIENTS);
    }

    public void resume() {
        permits.release(CLIENTS);
    }

    /** Resumes a paused load, and sends all further pushes to the given nodes. */
    public void resumeWithTargets(List<ClusterNode> nodes) {
        targets = gateways(nodes);
        resume();
    }

    /** Sets the delay between two pushes of each client. */
    public void setPushInterval(Duration interval) {
        pauseNanos = interval.toNanos();
    }

    /** Waits until {@code count} more pushes have been acknowledged. */
    public void awaitMorePushes(long count) {
        long goal = acknowledged.get() + count;
        Await.until(goal + " pushes are acknowledged", () -> acknowledged.get() >= goal);
    }

    /** Returns the number of pushes that returned 200. */
    public long acknowledgedCount() {
        return acknowledged.get();
    }

    /** Returns the maximum latency of the acknowledged pushes. */
    public Duration maxLatency() {
        return Duration.ofNanos(maxLatencyNanos.get());
    }

    /** Returns a description of each push that did not return 200. */
    public List<String> failures() {
        synchronized (failures) {
            return List.copyOf(failures);
        }
    }

    public Timeline timeline() {
        return timeline;
    }

    /** Stops the clients, and waits for in-flight pushes to complete. */
    public void stop() throws InterruptedException {
        isStopping = true;
        resume(); // a test may fail while the load is paused
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** A client that pushes sequentially. Its state is confined to its thread. */
    private final class Client {
        private final int number;
        private final List<Register> registers = new ArrayList<>();
        private int registerCount;
        private int pushCount;

        Client(int number) {
            this.number = number;
            for (int group = 0; group < GROUPS_PER_CLIENT; group++) {
                registers.add(createRegister(group));
            }
        }

        void run() {
            try {
                while (!isStopping) {
                    permits.acquire();
                    try {
                        if (!isStopping) {
                            pushOnce(pushCount % GROUPS_PER_CLIENT, targets.get(pushCount % targets.size()));
                        }
                    } finally {
                        permits.release();
                    }
                    pushCount++;
                    LockSupport.parkNanos(pauseNanos);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void pushOnce(int group, Gateway target) throws InterruptedException {
            Register register = registers.get(group);
            long value = register.beginPush();
            Instant sentAt = Instant.now();
            try {
                Response response = target.push(register.groupPath(), buildBody(register, value));
                timeline.recordResponse(sentAt, response);
                if (response.status() == 200) {
                    register.acknowledge(sentAt, Instant.now());
                    acknowledged.incrementAndGet();
                    maxLatencyNanos.accumulateAndGet(response.latency().toNanos(), Math::max);
                    return;
                }
                recordFailure(register, value, target, response.toString());
                if (response.status() == 503) {
                    register.recordRejection();
                    return;
                }
            } catch (IOException e) {
                timeline.recordFailure(sentAt, e.toString());
                recordFailure(register, value, target, e.toString());
            }
            register.recordUnknownOutcome();
            registers.set(group, createRegister(group));
        }

        private Register createRegister(int group) {
            Register register = new Register(name, number, group, registerCount++);
            history.add(register);
            return register;
        }

        private String buildBody(Register register, long value) {
            return padding + register.series() + " " + value + "\n";
        }

        private void recordFailure(Register register, long value, Gateway target, String reason) {
            synchronized (failures) {
                failures.add(
                        "push of " + value + " to " + register.groupPath() + " on " + target.url() + ": " + reason);
            }
        }
    }
}
