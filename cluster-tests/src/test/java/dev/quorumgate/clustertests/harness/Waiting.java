package dev.quorumgate.clustertests.harness;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Waiting for a condition with a deadline that only a broken node reaches. */
public final class Waiting {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(25);

    private Waiting() {}

    /** Waits until the condition holds; {@code what} describes it in a failure. An exception ends the wait. */
    public static void until(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .until(condition);
    }

    /** Only for times that are part of a fault or of a promise. */
    public static void until(Instant time) {
        until("it is " + time, () -> Instant.now().isAfter(time));
    }

    /** Until the assertions pass. */
    public static void untilAsserted(String what, ThrowingRunnable assertions) {
        Awaitility.await(what)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .untilAsserted(assertions);
    }
}
