package dev.quorumgate.clustertests.harness;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Polls for conditions, with a timeout that only a broken node should reach. */
public final class Await {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    private Await() {}

    /**
     * Waits until the condition holds. The description appears in the timeout message. An exception aborts the wait.
     */
    public static void until(String description, Callable<Boolean> condition) {
        Awaitility.await(description)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .until(condition);
    }

    /** Waits until the given time. Use only for delays that are part of a fault or of a product guarantee. */
    public static void until(Instant time) {
        until("it is " + time, () -> Instant.now().isAfter(time));
    }

    /** Retries the assertions until they pass. */
    public static void untilAsserted(String description, ThrowingRunnable assertions) {
        Awaitility.await(description)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .untilAsserted(assertions);
    }
}
