package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.common.concurrent.Futures;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number and the size of the commands that have no outcome yet. Thread-safe. */
final class PendingCommandLimiter {
    private static final int COMMANDS_MAX = 20_000;
    private static final int SMALL_BYTES = 64 << 10;

    /** The client of a packed command still holds its families. Like a parser it borrows, so that a few large workers can push together. */
    private static final int BORROWED_TIMES = 4;

    private final long bytesMax;
    private final AtomicInteger heldCommands = new AtomicInteger();
    private final AtomicLong smallBytes = new AtomicLong();
    private final AtomicLong largeBytes = new AtomicLong();

    /** @param bytesMax a single large command may exceed it */
    PendingCommandLimiter(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Counts a command until it is answered. If there is no room for it, it fails at once. */
    void hold(PendingCommand held) {
        int bytes = Math.max(held.command().size(), held.command().unpackedBytes() / BORROWED_TIMES);
        // Small commands are counted apart, so that large ones cannot crowd them out.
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
