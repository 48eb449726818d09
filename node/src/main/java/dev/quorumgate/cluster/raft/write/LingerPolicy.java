package dev.quorumgate.cluster.raft.write;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Decides how long a batch waits for more items. Busy clients send their next push right after a response. So when a batch has ended, the
 * next one waits a moment for as many items to come back. A single client never waits, and neither does a push after a pause. For one
 * thread.
 */
final class LingerPolicy {
    /** After this time, a batch leaves although the previous one is still under way. That helps with slow disks and networks. */
    static final Duration OVERLAP_AFTER = Duration.ofMillis(50);

    static final Duration WAIT_MAX = Duration.ofMillis(10);

    /** Batches of this size show a saturated node, where an entry costs most, and where clients take longer to come back. */
    private static final int SATURATED_COMMANDS = 8;

    private static final Duration SATURATED_PER_COMMAND = Duration.ofMillis(1);
    static final Duration SATURATED_WAIT_MAX = Duration.ofMillis(50);

    /** A batch with this number of commands is worth an entry of its own, and does not wait for more. */
    static final int ENOUGH_COMMANDS = 24;

    private final long nanosEach;
    private final LongSupplier nanoTime;
    private final BiConsumer<Duration, Runnable> timer;
    private int expected;
    private long expectedUntil;
    private long sentAt;
    private long timerAt;

    /**
     * @param each how long to wait for each item of a small previous batch
     * @param timer runs an action on the same thread after a delay
     */
    LingerPolicy(Duration each, LongSupplier nanoTime, BiConsumer<Duration, Runnable> timer) {
        this.nanosEach = each.toNanos();
        this.nanoTime = nanoTime;
        this.timer = timer;
        this.timerAt = nanoTime.getAsLong();
        this.sentAt = timerAt;
    }

    /** Records that a batch has left. */
    void sent() {
        sentAt = nanoTime.getAsLong();
    }

    /** Records that a batch of {@code count} items, which held these commands, has ended while other items were waiting. */
    void ended(int count, int commands, int waiting) {
        expected = waiting + count;
        long wait = commands < SATURATED_COMMANDS
                ? Math.min(count * nanosEach, WAIT_MAX.toNanos())
                : Math.min(commands * SATURATED_PER_COMMAND.toNanos(), SATURATED_WAIT_MAX.toNanos());
        expectedUntil = nanoTime.getAsLong() + wait;
    }

    /**
     * Returns whether the next batch should wait. If so, {@code retry} runs at the end of the wait or earlier.
     *
     * @param waiting the number of items that it has so far
     * @param inFlight the number of batches under way
     */
    boolean holds(int waiting, int inFlight, Runnable retry) {
        if (inFlight == 0 && waiting >= expected) {
            return false;
        }
        long now = nanoTime.getAsLong();
        long until = inFlight > 0 ? sentAt + OVERLAP_AFTER.toNanos() : expectedUntil;
        if (until - now <= 0) {
            return false;
        }
        if (timerAt - now <= 0 || until - timerAt < 0) {
            timerAt = until;
            timer.accept(Duration.ofNanos(until - now), retry);
        }
        return true;
    }

    /** The number of items that end the wait early. */
    int expected() {
        return expected;
    }
}
