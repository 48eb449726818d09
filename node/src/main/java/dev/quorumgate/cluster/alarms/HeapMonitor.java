package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.ByteCount;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Monitors the heap, several times per second if it is nearly full, and raises {@link Alarm.Kind#NOMEMORY} before too
 * many groups exhaust it. Every member holds all groups in memory.
 *
 * <p>An ordinary GC leaves old garbage, and requests briefly need much memory. The monitor therefore runs two full GCs
 * before it raises the alarm, and more while the alarm is active. Full GCs pause the process, so they are rare unless
 * the store is growing or the heap is almost exhausted.
 *
 * <p>Reads must not cause the alarm. They release memory before the second GC, and what they still retain is not
 * counted. Next, the monitor reports {@linkplain Contents#setTight memory pressure}, and gives the leader a few seconds
 * to shrink the replicated tables: the trash, OTLP senders and idempotency keys.
 *
 * <p>A node that is catching up may hold groups that the cluster has since deleted, and its alarm would make all
 * members reject pushes. The second GC therefore counts only once the node has caught up, or if the heap is almost
 * exhausted.
 */
public final class HeapMonitor implements Closeable {
    private static final long CHECK_MILLIS = 250;

    /** The check interval while heap usage is at least {@link #PLENTY_BYTES} below the alarm threshold. */
    private static final long RELAXED_MILLIS = 1000;

    /** The check interval between the full GCs that precede an alarm. It is short because pushes are still accepted. */
    private static final long URGENT_MILLIS = 50;

    private static final long PLENTY_BYTES = 256L << 20;
    /** The heap usage that raises the alarm. The remainder is for requests and for log entries being replicated. */
    private static final double FULL = 0.8;

    private static final double ROOMY = 0.75;

    /**
     * The heap usage below which the replicated tables may grow again. It leaves headroom for all the memory that they
     * released.
     */
    private static final double LOOSE = 0.6;

    private static final double NEARLY_OVERFLOWING = 0.9;

    /** The factor by which the store must exceed its size at the last full GC to count as growing. */
    private static final double GROWN = 1.01;

    /** The default number of checks between full GCs (30 seconds). */
    private static final int CALM = 120;

    /**
     * The number of checks between full GCs if the heap is almost exhausted or the alarm was just raised (one second).
     */
    private static final int HURRY = 4;

    /**
     * The maximum number of checks between full GCs during an alarm (one minute). The interval doubles after each GC.
     */
    private static final int PAUSE_MAX = 240;

    /** The maximum time that the alarm is delayed while the replicated tables shrink. */
    private static final long SHRINKING_MILLIS_MAX = 5000;

    /**
     * The escalation steps that precede the memory alarm. The alarm itself is not a phase: {@code alarm clear} can end
     * it, so only the {@link AlarmRegistry} knows whether it is active.
     */
    private enum Phase {
        /** The heap is not full, or may be full of garbage. */
        NORMAL,
        /** One full GC has run, but reads or already deleted groups may still fill the heap. */
        COLLECTED_ONCE,
        /** Reads have released their memory, so only shrinking the replicated tables can still avert the alarm. */
        COLLECTED_TWICE,
        /**
         * The monitor is waiting for the leader to shrink the replicated tables. Only another GC shows how much was
         * freed.
         */
        SHRINKING_TABLES
    }

    /** Provides size estimates for the data on the heap, and receives the memory pressure signal. */
    public interface Contents {
        /**
         * Returns the estimated size of all groups. The monitor calls this method only when the heap is nearly full.
         */
        long storeBytes();

        /** Returns the memory used by connections and in-flight pushes. */
        long requestBytes();

        /** Returns whether the replicated tables exceed the reduced quota that applies under memory pressure. */
        boolean tablesCanShrink();

        /** Sets whether the heap is under memory pressure, in which case the replicated tables should shrink. */
        void setTight(boolean isTight);

        /** Returns a human-readable summary of the largest heap consumers. */
        String describe();

        /** Returns whether deleting groups would free a significant part of the heap. */
        boolean groupsMatter();
    }

    /** Controls this node's read path, whose caches and responses use memory in addition to the groups. */
    public interface Reads {
        /** Lets caches grow by at most this number of bytes. */
        void limitGrowth(long room);

        /**
         * Releases as much read memory as possible. After the next GC, the returned supplier gives the number of bytes
         * that reads still retained.
         */
        LongSupplier giveWay();

        /**
         * Returns a future that completes when this node has applied all currently committed entries. The future fails
         * after a timeout, or without a quorum.
         */
        CompletableFuture<Void> catchUp();
    }

    private final LongSupplier usedBytes;
    private final Contents contents;
    private final long maxBytes;

    private final long fullBytes;

    private final long roomyBytes;

    private final Runnable collect;
    private final Reads reads;
    private final String self;
    private final AlarmRegistry board;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("heap-watch");
    private int checksSinceCollection = CALM;
    private int pause = CALM;
    private Phase phase = Phase.NORMAL;
    private boolean hasGrown;
    private long shrinkingMillis;
    private long sizeAtCollection;
    private long lastUsed = -1;

    /**
     * True if the heap recovered during {@link Phase#SHRINKING_TABLES}, so that the next escalation resumes that phase.
     */
    private boolean isShrinkingSuspended;

    /** The bytes that reads retained during the full GC of the previous check. */
    private long heldByReads;

    /** Completes when this node has caught up with the Raft log. Replaced at the first full GC of each escalation. */
    private CompletableFuture<Void> caughtUp = new CompletableFuture<>();

    /**
     * Creates a monitor without scheduling its checks.
     *
     * @param usedBytes supplies the heap usage after the latest GC
     * @param collect runs a full GC
     */
    HeapMonitor(
            LongSupplier usedBytes,
            Contents contents,
            long maxBytes,
            Runnable collect,
            Reads reads,
            String self,
            AlarmRegistry board) {
        this.usedBytes = usedBytes;
        this.contents = contents;
        this.maxBytes = maxBytes;
        this.fullBytes = (long) (FULL * maxBytes);
        this.roomyBytes = (long) (ROOMY * maxBytes);
        this.collect = collect;
        this.reads = reads;
        this.self = self;
        this.board = board;
    }

    /** Starts monitoring the heap of this process. */
    public static HeapMonitor start(Contents contents, Reads reads, String self, AlarmRegistry board) {
        HeapGauge heap = HeapGauge.ofThisProcess();
        HeapMonitor watch =
                new HeapMonitor(heap::usedBytes, contents, heap.maxBytes(), heap::collect, reads, self, board);
        watch.thread.every(watch::periodMillis, watch::check);
        return watch;
    }

    /** Returns whether heap usage is below the alarm threshold. Thread-safe. */
    public boolean hasRoom() {
        return usedBytes.getAsLong() < fullBytes;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** Returns the delay until the next heap check. */
    long periodMillis() {
        if (phase != Phase.NORMAL && hasGrown) {
            return URGENT_MILLIS;
        }
        return fullBytes - usedBytes.getAsLong() >= PLENTY_BYTES ? RELAXED_MILLIS : CHECK_MILLIS;
    }

    void check() {
        checksSinceCollection = Math.min(PAUSE_MAX, checksSinceCollection + (int) (periodMillis() / CHECK_MILLIS));
        long used = measure();
        if (used < LOOSE * maxBytes) {
            contents.setTight(false);
            shrinkingMillis = 0;
        }
        if (board.has(Alarm.Kind.NOMEMORY, self)) {
            checkRoom(used);
        } else if (used < fullBytes) {
            isShrinkingSuspended |= phase == Phase.SHRINKING_TABLES;
            phase = Phase.NORMAL;
        } else {
            switch (phase) {
                case NORMAL -> collectIfDue(used);
                case COLLECTED_ONCE -> collectAgain(used);
                case COLLECTED_TWICE -> shrinkTablesOrRaise(used);
                case SHRINKING_TABLES -> collectOnceShrunk(used);
            }
        }
    }

    /** Returns the bytes that count towards the alarm, and offers free memory to the caches. */
    private long measure() {
        long measured = usedBytes.getAsLong();
        if (measured != lastUsed) { // never offer the same headroom twice
            reads.limitGrowth(Math.max(0, roomyBytes - measured));
            lastUsed = measured;
        }
        long used = measured - heldByReads;
        heldByReads = 0;
        // Requests may have arrived after the measurement, so they can delay an alarm, but not clear one.
        if (used < NEARLY_OVERFLOWING * maxBytes && !board.has(Alarm.Kind.NOMEMORY, self)) {
            used -= contents.requestBytes(); // bursts are temporary, and end sooner if pushes are stored
        }
        return used;
    }

    private void collectIfDue(long used) {
        hasGrown = storeHasGrown();
        if (isCollectionDue(used)) {
            phase = Phase.COLLECTED_ONCE;
            caughtUp = reads.catchUp();
            collectAll();
        }
    }

    private void collectAgain(long used) {
        if (caughtUp.isCompletedExceptionally()) {
            caughtUp = reads.catchUp();
        }
        if (caughtUp.isDone() && !caughtUp.isCompletedExceptionally()) {
            countSecondCollection();
            collectWithoutReads();
        } else if (used >= NEARLY_OVERFLOWING * maxBytes) {
            collectBeforeOverflow(used);
        }
    }

    private void collectBeforeOverflow(long used) {
        hasGrown |= storeHasGrown();
        if (!isCollectionDue(used)) {
            return; // constant GCs would keep the node from catching up
        }
        collectWithoutReads();
        if (usedBytes.getAsLong() - heldByReads >= NEARLY_OVERFLOWING * maxBytes) {
            countSecondCollection();
        } else {
            hasGrown = false;
        }
    }

    private void countSecondCollection() {
        phase = isShrinkingSuspended ? Phase.SHRINKING_TABLES : Phase.COLLECTED_TWICE;
        isShrinkingSuspended = false;
    }

    private boolean isCollectionDue(long used) {
        return hasGrown || checksSinceCollection >= (used < NEARLY_OVERFLOWING * maxBytes ? CALM : HURRY);
    }

    private boolean storeHasGrown() {
        return contents.storeBytes() > GROWN * sizeAtCollection;
    }

    private void shrinkTablesOrRaise(long used) {
        if (giveTablesTime(used)) {
            phase = Phase.SHRINKING_TABLES;
        } else {
            phase = Phase.NORMAL;
            pause = HURRY;
            raise(used);
        }
    }

    private void collectOnceShrunk(long used) {
        if (!giveTablesTime(used)) {
            phase = Phase.COLLECTED_TWICE;
            collectWithoutReads();
        }
    }

    /**
     * Signals memory pressure, and returns whether to wait another check interval for the replicated tables to shrink.
     */
    private boolean giveTablesTime(long used) {
        contents.setTight(true);
        boolean hasTime = shrinkingMillis < SHRINKING_MILLIS_MAX && used < NEARLY_OVERFLOWING * maxBytes;
        if (!hasTime || !contents.tablesCanShrink()) {
            return false;
        }
        shrinkingMillis += periodMillis();
        return true;
    }

    private void checkRoom(long used) {
        if (used < roomyBytes) {
            board.clear(Alarm.Kind.NOMEMORY, self);
        } else if (checksSinceCollection >= pause) {
            pause = Math.min(2 * pause, PAUSE_MAX);
            collectWithoutReads();
            long left = usedBytes.getAsLong() - heldByReads;
            if (left >= roomyBytes) {
                raise(left); // the updated figure shows an operator how much more to delete
            }
        }
    }

    private void collectWithoutReads() {
        LongSupplier held = reads.giveWay();
        collectAll();
        heldByReads = held.getAsLong();
    }

    private void collectAll() {
        checksSinceCollection = 0;
        sizeAtCollection = contents.storeBytes();
        collect.run();
    }

    private void raise(long used) {
        board.raise(
                Alarm.Kind.NOMEMORY,
                self,
                ByteCount.text(used) + " of " + ByteCount.text(maxBytes)
                        + " of its heap are in use, and pushes are rejected until usage is below "
                        + ByteCount.text(roomyBytes) + "; estimated usage: " + contents.describe() + "; "
                        + (contents.groupsMatter() ? "delete groups or series, or " : "")
                        + "give all members more memory (" + Alarm.HEAP_SETTING + ")");
    }
}
