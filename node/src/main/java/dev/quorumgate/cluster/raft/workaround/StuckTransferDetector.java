package dev.quorumgate.cluster.raft.workaround;

import java.util.regex.Pattern;

/**
 * Detects a leadership transfer that Ratis 3.3.0 never completes. If a transfer fails immediately, Ratis sets no
 * timeout, and rejects all writes until the next election. Only the error message identifies this case.
 */
public final class StuckTransferDetector {
    private static final Pattern IMMEDIATE_FAILURE =
            Pattern.compile("COMPLETED_EXCEPTIONALLY|NULL_LOG_APPENDER|NULL_FOLLOWER");

    private StuckTransferDetector() {}

    /** Returns whether the given failure leaves the leadership transfer stuck, so that the leader must step down. */
    public static boolean isStuckAfter(Throwable failure) {
        return IMMEDIATE_FAILURE.matcher(String.valueOf(failure.getMessage())).find();
    }
}
