package dev.quorumgate.cluster.raft.workaround;

import java.util.regex.Pattern;

/**
 * Recognizes a transfer of leadership that Ratis 3.3.0 never ends. If a transfer fails as it begins, Ratis sets no timeout, and
 * refuses all writes until the next election. Only the error message identifies this failure.
 */
public final class StuckTransferDetector {
    private static final Pattern FAILED_AT_ONCE =
            Pattern.compile("COMPLETED_EXCEPTIONALLY|NULL_LOG_APPENDER|NULL_FOLLOWER");

    private StuckTransferDetector() {}

    /** Whether the leader must step down after this failure. */
    public static boolean follows(Throwable failure) {
        return FAILED_AT_ONCE.matcher(String.valueOf(failure.getMessage())).find();
    }
}
