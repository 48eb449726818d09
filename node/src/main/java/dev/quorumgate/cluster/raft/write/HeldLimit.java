package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.common.concurrent.Futures;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number and the size of the commands that have no outcome yet. Thread-safe. */
final class HeldLimit {
    private static final int COMMANDS_MAX = 20_000;
    private static final long BYTES_MAX = 64L << 20;

    /** Reserves some space for small commands next to large ones. */
    private static final long BYTES_OF_SMALL_MAX = BYTES_MAX / 8 * 9;

    private static final int SMALL_BYTES = 64 << 10;

    private final AtomicInteger heldCommands = new AtomicInteger();
    private final AtomicLong heldBytes = new AtomicLong();

    /** Counts a command until it is answered. If there is no room for it, it fails at once. */
    void hold(HeldCommand held) {
        int bytes = held.command().size();
        Futures.whenDone(held.outcome(), (done, failure) -> {
            heldCommands.decrementAndGet();
            heldBytes.addAndGet(-bytes);
        });
        int commandsNow = heldCommands.incrementAndGet();
        long bytesNow = heldBytes.addAndGet(bytes);
        if (commandsNow > COMMANDS_MAX || bytesNow > (bytes <= SMALL_BYTES ? BYTES_OF_SMALL_MAX : BYTES_MAX)) {
            held.fail(new NotAppendedException(
                    "this node holds " + (commandsNow - 1) + " other pushes with " + (bytesNow - bytes) + " bytes"));
        }
    }

    long bytes() {
        return heldBytes.get();
    }
}
