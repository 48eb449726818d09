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
    private static final int BORROWED_TIMES = 4;

    private final long bytesMax;
    private final AtomicInteger heldCommands = new AtomicInteger();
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
    void hold(PendingCommand held) {
        int bytes = Math.max(held.command().size(), held.command().unpackedBytes() / BORROWED_TIMES);
        // Small commands are counted separately, so that large commands cannot crowd them out.
        AtomicLong ofItsSize = bytes <= SMALL_BYTES ? smallBytes : largeBytes;
        Futures.whenDone(held.outcome(), (done, failure) -> {
            heldCommands.decrementAndGet();
            ofItsSize.addAndGet(-bytes);
        });
        int commandsNow = heldCommands.incrementAndGet();
        long bytesNow = ofItsSize.addAndGet(bytes);
        if (commandsNow > COMMANDS_MAX
                || (bytesNow > bytes && (bytes <= SMALL_BYTES ? bytesNow : bytes()) > bytesMax)) {
            held.fail(new NotAppendedException("this node is already holding " + (commandsNow - 1)
                    + " other pushes with " + (bytes() - bytes) + " bytes"));
        }
    }

    long bytes() {
        return smallBytes.get() + largeBytes.get();
    }
}
