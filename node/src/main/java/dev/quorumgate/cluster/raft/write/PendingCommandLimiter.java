package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.common.concurrent.Futures;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number and the size of the commands that have no outcome yet. Thread-safe. */
final class PendingCommandLimiter {
    private static final int COMMANDS_MAX = 20_000;
    private static final int SMALL_BYTES = 64 << 10;

    /**
     * A compressed command counts as at least its uncompressed size divided by this factor, because the caller still
     * holds the metric families. As in parsing, the budget is overcommitted so that a few large pushes can run
     * concurrently.
     */
    private static final int OVERCOMMIT_FACTOR = 4;

    private final long bytesMax;
    private final AtomicInteger pendingCount = new AtomicInteger();
    private final AtomicLong smallBytes = new AtomicLong();
    private final AtomicLong largeBytes = new AtomicLong();

    /**
     * Creates the limiter.
     *
     * @param bytesMax the limit on the total size of pending commands, which a single large command may exceed
     */
    PendingCommandLimiter(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Counts a command against the limits until it completes, or fails it immediately if it would exceed a limit. */
    void admitOrFail(PendingCommand pending) {
        int bytes = Math.max(pending.command().size(), pending.command().uncompressedBytes() / OVERCOMMIT_FACTOR);
        // Small commands are counted separately, so that large commands cannot crowd them out.
        AtomicLong sizeClassBytes = bytes <= SMALL_BYTES ? smallBytes : largeBytes;
        Futures.whenDone(pending.outcome(), (outcome, failure) -> {
            pendingCount.decrementAndGet();
            sizeClassBytes.addAndGet(-bytes);
        });
        int newCount = pendingCount.incrementAndGet();
        long newBytes = sizeClassBytes.addAndGet(bytes);
        if (newCount > COMMANDS_MAX
                || (newBytes > bytes && (bytes <= SMALL_BYTES ? newBytes : pendingBytes()) > bytesMax)) {
            pending.fail(new NotAppendedException("this node is already holding " + (newCount - 1)
                    + " other pushes with " + (pendingBytes() - bytes) + " bytes"));
        }
    }

    long pendingBytes() {
        return smallBytes.get() + largeBytes.get();
    }
}
