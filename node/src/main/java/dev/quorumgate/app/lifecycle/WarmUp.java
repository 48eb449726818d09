package dev.quorumgate.app.lifecycle;

import dev.quorumgate.admin.service.JavaRuntime;
import dev.quorumgate.http.NodeServices;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM load and compile the push and scrape paths while the node is idle, rather than during the first burst
 * of pushes. Decides when the {@link WarmUpWorkload} runs, and how much of it.
 */
public final class WarmUp implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

    /** The system property that disables the warm-up if set to {@code false}. */
    private static final String ENABLED_PROPERTY = "quorumgate.warmUp";

    /** Enough rounds to reach the launcher's thresholds for the C1 compiler. */
    private static final int C1_ROUNDS = 20;

    /** Without C2, more rounds before readiness would delay startup by more than they speed up the first burst. */
    private static final int FIRST_ROUNDS_WITHOUT_C2 = 5;

    /** Enough rounds to reach the launcher's thresholds for the C2 compiler. */
    private static final int C2_ROUNDS = 2_000;

    /** The real commands that replace a round. In a cluster of three, a node receives a third of the requests. */
    static final int COMMANDS_PER_ROUND = 3 * WarmUpWorkload.REQUESTS_PER_ROUND;

    /**
     * How long after readiness the rounds for C2 start. Until then, the CPU belongs to waiting clients, and to other
     * nodes that start on this machine.
     */
    private static final long C2_DELAY_SECONDS = 5;

    /** Limits the readiness delay, because a CPU-starved node should serve slowly rather than not at all. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    /** A node that applies no more commands during a round or a pause counts as idle. */
    static final int IDLE_COMMANDS_MAX = 5;

    /** How long the warm-up pauses after a real request, because more requests often follow. */
    private static final long PAUSE_MILLIS = 250;

    /** A node that is still not warmed up after this time is busy or slow, and has no CPU to spare. */
    private static final Duration DURATION_MAX = Duration.ofMinutes(3);

    private final NodeServices node;
    private final JavaRuntime java;
    private final BooleanSupplier isServingRequests;
    private final Thread thread = new Thread(this::runIfEnabled, "warm-up");
    private final CountDownLatch firstRounds = new CountDownLatch(1);
    private final CountDownLatch ready = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);

    public WarmUp(NodeServices node, JavaRuntime java, BooleanSupplier isServingRequests) {
        this.node = node;
        this.java = java;
        this.isServingRequests = isServingRequests;
        thread.setDaemon(true);
    }

    /**
     * Starts the warm-up early if the JVM has an AOT cache, because startup then mostly waits for the other members.
     */
    public void onNodeStarting() {
        if (java.usesCache()) {
            thread.start();
        }
    }

    /**
     * Waits until enough of the warm-up has run for the node to report readiness. Without an AOT cache that would take
     * too long, so the warm-up only starts here and runs in the background.
     */
    public void prepareForReadiness() throws InterruptedException {
        if (!java.usesCache()) {
            thread.start();
        } else if (!firstRounds.await(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
            logger.info("the warm-up is slow, and continues in the background");
        }
        ready.countDown();
    }

    @Override
    public void close() {
        closed.countDown();
        ready.countDown();
    }

    private void runIfEnabled() {
        try {
            if (Boolean.parseBoolean(System.getProperty(
                    ENABLED_PROPERTY, Boolean.toString(!java.profile().isEmpty())))) {
                try (WarmUpWorkload workload = new WarmUpWorkload(node)) {
                    run(workload);
                }
            }
        } catch (Exception e) {
            logger.warn("the warm-up failed, so the first burst of pushes will be slower", e);
        } finally {
            firstRounds.countDown();
        }
    }

    private void run(WarmUpWorkload workload) throws Exception {
        boolean usesC2 = CompilerPriority.isRequested();
        int first = usesC2 ? C1_ROUNDS : FIRST_ROUNDS_WITHOUT_C2;
        for (int round = 0; round < first && !isClosed(); round++) {
            workload.runRound();
        }
        firstRounds.countDown();
        if (usesC2) {
            ready.await();
            if (!closed.await(C2_DELAY_SECONDS, TimeUnit.SECONDS)) {
                runWhileIdle(workload, C2_ROUNDS, DURATION_MAX);
                logger.info("the warm-up has ended");
            }
        } else {
            runWhileIdle(workload, C1_ROUNDS - first, DURATION_MAX);
        }
    }

    /** Runs rounds whenever the node is idle, until they and the real commands suffice. Returns how many it has run. */
    int runWhileIdle(WarmUpWorkload workload, int roundsMax, Duration durationMax) throws Exception {
        long startNanos = System.nanoTime();
        long sequence = sequence();
        long commands = 0;
        int rounds = 0;
        while (!isClosed()
                && rounds + commands / COMMANDS_PER_ROUND < roundsMax
                && System.nanoTime() - startNanos < durationMax.toNanos()) {
            boolean isServing = isServingRequests.getAsBoolean();
            long previous = sequence;
            // A follower has no requests of its own while it applies those of the other members.
            sequence = sequence();
            // Before readiness, the sequence also jumps when the node loads its store.
            commands += ready.getCount() == 0 ? sequence - previous : 0;
            if (isServing || sequence - previous > IDLE_COMMANDS_MAX) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            } else {
                long roundStartNanos = System.nanoTime();
                workload.runRound();
                rounds++;
                // Resting as long leaves CPU time to other programs, the more the busier the machine is.
                TimeUnit.NANOSECONDS.sleep(System.nanoTime() - roundStartNanos);
            }
        }
        return rounds;
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private long sequence() {
        return node.reader().latestView().position().sequence();
    }
}
