package dev.quorumgate.cluster.raft.write;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Decides how long a batch lingers, that is, waits for more items before it is sent. Busy clients push again right
 * after a response, so when a batch completes, the next batch waits briefly for the same number of new items. A single
 * client never waits, and neither does a push after an idle period. Not thread-safe.
 */
final class LingerPolicy {
    /**
     * The delay after which a batch is sent even though the previous batch is still in flight. Overlapping helps with
     * slow disks and networks.
     */
    static final Duration OVERLAP_AFTER = Duration.ofMillis(50);

    static final Duration WAIT_MAX = Duration.ofMillis(10);

    /**
     * The batch size that indicates a saturated node, on which log entries cost the most and clients take longer to
     * push again.
     */
    private static final int SATURATED_COMMANDS = 8;

    private static final Duration SATURATED_PER_COMMAND = Duration.ofMillis(1);
    static final Duration SATURATED_WAIT_MAX = Duration.ofMillis(50);

    /** The number of commands at which a batch justifies its own log entry, and is sent without lingering. */
    static final int FULL_BATCH_COMMANDS = 24;

    private final long nanosPerItem;
    private final LongSupplier nanoTime;
    private final BiConsumer<Duration, Runnable> timer;
    private int expectedItems;
    private long lingerUntil;
    private long sentAt;
    private long timerAt;

    /**
     * Creates the policy.
     *
     * @param lingerPerItem the linger time per item of the previous batch, if that batch was small
     * @param timer runs an action on the calling thread after a delay
     */
    LingerPolicy(Duration lingerPerItem, LongSupplier nanoTime, BiConsumer<Duration, Runnable> timer) {
        this.nanosPerItem = lingerPerItem.toNanos();
        this.nanoTime = nanoTime;
        this.timer = timer;
        this.timerAt = nanoTime.getAsLong();
        this.sentAt = timerAt;
    }

    void recordBatchSent() {
        sentAt = nanoTime.getAsLong();
    }

    /**
     * Records a completed batch, which determines how long the next batch lingers.
     *
     * @param itemCount the number of items in the batch
     * @param commandCount the total number of commands in those items
     * @param queuedItems the number of items that are already queued for the next batch
     */
    void recordBatchCompleted(int itemCount, int commandCount, int queuedItems) {
        expectedItems = queuedItems + itemCount;
        long wait = commandCount < SATURATED_COMMANDS
                ? Math.min(itemCount * nanosPerItem, WAIT_MAX.toNanos())
                : Math.min(commandCount * SATURATED_PER_COMMAND.toNanos(), SATURATED_WAIT_MAX.toNanos());
        lingerUntil = nanoTime.getAsLong() + wait;
    }

    /**
     * Returns whether the next batch should wait for more items. If so, {@code retry} runs at the end of the wait or
     * earlier.
     *
     * @param queuedItems the number of items queued for the next batch
     * @param inFlight the number of batches in flight
     */
    boolean shouldLinger(int queuedItems, int inFlight, Runnable retry) {
        if (inFlight == 0 && queuedItems >= expectedItems) {
            return false;
        }
        long now = nanoTime.getAsLong();
        long deadline = inFlight > 0 ? sentAt + OVERLAP_AFTER.toNanos() : lingerUntil;
        if (deadline - now <= 0) {
            return false;
        }
        if (timerAt - now <= 0 || deadline - timerAt < 0) {
            timerAt = deadline;
            timer.accept(Duration.ofNanos(deadline - now), retry);
        }
        return true;
    }

    /** Returns the number of queued items at which the next batch stops lingering. */
    int expectedItems() {
        return expectedItems;
    }
}
