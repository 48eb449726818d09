package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.ByteCount;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Checks the heap, several times a second if it is scarce, and raises {@link Alarm.Kind#NOMEMORY} before this node would run out of memory
 * because of too many groups. All members hold all groups in memory.
 *
 * <p>An ordinary garbage collection leaves old garbage, and requests need much memory for a moment. So there are two full
 * collections of a nearly full heap before the alarm is raised, and further ones while it lasts. Full collections stop the
 * process, so they are rare unless the store grows or the heap is about to overflow.
 *
 * <p>Reads must not cause the alarm. So they give way before the second collection, and what they still hold does not count. The replicated
 * tables give way next: the watch reports that the heap is {@linkplain Contents#setTight tight}, and gives the leader some seconds to shrink them.
 *
 * <p>A node that catches up may hold groups which the cluster has deleted since. Its alarm would refuse pushes on all members. So the second
 * collection counts only when the node has caught up, or when the heap is about to overflow.
 */
public final class HeapMonitor implements Closeable {
    private static final long CHECK_MILLIS = 250;

    /** The period while the heap is at least {@link #PLENTY_BYTES} below the alarm threshold. */
    private static final long RELAXED_MILLIS = 1000;

    /** The period between the collections before an alarm, during which pushes go on. */
    private static final long URGENT_MILLIS = 50;

    private static final long PLENTY_BYTES = 256L << 20;
    /** The rest of the heap is for requests, and for log entries that are being replicated. */
    private static final double FULL = 0.8;

    private static final double ROOMY = 0.75;

    /** The tables may grow again below this. It leaves room for all that they have given up. */
    private static final double LOOSE = 0.6;

    private static final double NEARLY_OVERFLOWING = 0.9;

    /** The store grows if it has this many times the size that it had at the last full collection. */
    private static final double GROWN = 1.01;

    /** The usual number of checks between two full collections: half a minute. */
    private static final int CALM = 120;

    /** The number of checks if the heap is about to overflow, and right after the alarm was raised: a second. */
    private static final int HURRY = 4;

    /** The maximum number of checks between two full collections during an alarm: a minute. The pause doubles each time. */
    private static final int PAUSE_MAX = 240;

    /** How long the tables may take to shrink. */
    private static final long SHRINKING_MILLIS_MAX = 5000;

    /**
     * How far the watch has escalated towards the alarm. The alarm itself is not a phase: {@code alarm clear} can end it, so only the board knows
     * whether it is raised.
     */
    private enum Phase {
        /** The heap is not full, or may be full of garbage. */
        NORMAL,
        /** The garbage is gone, but reads or groups that the cluster has deleted may still fill the heap. */
        COLLECTED_ONCE,
        /** Reads have given way, so only smaller tables can still avert the alarm. */
        COLLECTED_TWICE,
        /** The leader has time to shrink the tables. Only a further collection shows what that has freed. */
        SHRINKING_TABLES
    }

    /** What the node stores. */
    public interface Contents {
        /** Returns the size of the groups. It is only asked for when the heap is nearly full. */
        long storeBytes();

        /** Returns the memory of connections and pushes. */
        long requestBytes();

        /** Returns whether the tables are larger than they may be in a tight heap. */
        boolean tablesCanShrink();

        /** Sets whether the replicated tables should shrink. */
        void setTight(boolean isTight);

        /** Says what holds the heap. */
        String describe();

        /** Returns whether deleting groups would free much. */
        boolean groupsMatter();
    }

    /** The reads of this node, which use memory beyond the groups. */
    public interface Reads {
        /** Lets caches grow by at most this number of bytes. */
        void limitGrowth(long room);

        /** Frees what it can. After the next collection, the result supplies the number of bytes that reads still held. */
        LongSupplier giveWay();

        /** Completes when this node has applied all entries that are committed now. Fails after a timeout, or without a quorum. */
        CompletableFuture<Void> catchUp();
    }

    private final LongSupplier usedBytes;
    private final Contents contents;
    private final long maxBytes;

    /** The alarm is raised at this size. */
    private final long fullBytes;

    /** The alarm is cleared below this size. */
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

    /** The heap recovered in {@link Phase#SHRINKING_TABLES}, so the next escalation continues that phase. */
    private boolean isShrinkingSuspended;

    /** What reads held at the collection after the previous check. */
    private long heldByReads;

    /** Begins with the first collection. */
    private CompletableFuture<Void> caughtUp = new CompletableFuture<>();

    /**
     * Created by {@link #start}.
     *
     * @param usedBytes size in use after the latest garbage collection
     * @param collect runs a full collection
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

    /** Starts to watch the heap of this process. */
    public static HeapMonitor start(Contents contents, Reads reads, String self, AlarmRegistry board) {
        HeapGauge heap = HeapGauge.ofThisProcess();
        HeapMonitor watch =
                new HeapMonitor(heap::usedBytes, contents, heap.maxBytes(), heap::collect, reads, self, board);
        watch.thread.every(watch::periodMillis, watch::check);
        return watch;
    }

    /** Whether there is currently enough memory. Any thread may call it. */
    public boolean hasRoom() {
        return usedBytes.getAsLong() < fullBytes;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** The time until the next check. */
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
        if (measured != lastUsed) { // the same room must not be offered twice
            reads.limitGrowth(Math.max(0, roomyBytes - measured));
            lastUsed = measured;
        }
        long used = measured - heldByReads;
        heldByReads = 0;
        // Requests may have arrived after the measurement, so they can delay an alarm, but not clear one.
        if (used < NEARLY_OVERFLOWING * maxBytes && !board.has(Alarm.Kind.NOMEMORY, self)) {
            used -= contents.requestBytes(); // a burst ends by itself, and sooner if its pushes are stored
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
            return; // constant collections would keep the node from catching up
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

    /** Asks for smaller tables, and returns whether it is worth waiting another period for them. */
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
                raise(left); // with the new figure, which shows an operator how much more to delete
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
