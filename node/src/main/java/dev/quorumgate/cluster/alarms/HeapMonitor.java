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
 * counted. Next, the monitor reports {@linkplain HeapContents#setUnderPressure memory pressure}, and gives the leader a
 * few seconds to shrink the replicated tables: the trash, OTLP senders and idempotency keys.
 *
 * <p>A node that is catching up may hold groups that the cluster has since deleted, and its alarm would make all
 * members reject pushes. The second GC therefore counts only once the node has caught up, or if the heap is almost
 * exhausted.
 *
 * <p>Memory for connections and pushes does not count toward the alarm while 10% of the heap is free, because bursts
 * are temporary.
 */
public final class HeapMonitor implements Closeable {
    private static final long CHECK_MILLIS = 250;

    /** The check interval while heap usage is at least {@link #AMPLE_BYTES} below the alarm threshold. */
    private static final long IDLE_CHECK_MILLIS = 1000;

    /**
     * The check interval while the heap is filling up quickly, and between the full GCs that precede an alarm. It is
     * short because pushes are still accepted.
     */
    private static final long URGENT_CHECK_MILLIS = 50;

    /** The number of checks for which the heap counts as filling up quickly, because GCs report usage in steps. */
    private static final int FILLING_CHECKS = 10;

    private static final long AMPLE_BYTES = 256L << 20;
    /** The heap usage that raises the alarm. The remainder is for requests and for log entries being replicated. */
    private static final double RAISE_RATIO = 0.8;

    private static final double CLEAR_RATIO = 0.75;

    /**
     * The heap usage below which the replicated tables may grow again. It leaves headroom for all the memory that they
     * released.
     */
    private static final double PRESSURE_END_RATIO = 0.6;

    private static final double CRITICAL_RATIO = 0.9;

    /** The factor by which the store must exceed its size at the last full GC to count as growing. */
    private static final double GROWTH_FACTOR = 1.01;

    /** The default number of checks between full GCs (30 seconds). */
    private static final int GC_INTERVAL_CHECKS = 120;

    /**
     * The number of checks between full GCs if the heap is almost exhausted or the alarm was just raised (one second).
     */
    private static final int URGENT_GC_INTERVAL_CHECKS = 4;

    /**
     * The maximum number of checks between full GCs during an alarm (one minute). The interval doubles after each GC.
     */
    private static final int GC_INTERVAL_CHECKS_MAX = 240;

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
        /**
         * A second full GC has run after reads released their memory. Only shrinking the trash, the OTLP sender state
         * and the idempotency keys can still avert the alarm.
         */
        COLLECTED_TWICE,
        /**
         * The monitor is waiting for the leader to shrink the replicated tables. Only another GC shows how much was
         * freed.
         */
        SHRINKING_TABLES
    }

    /** Provides size estimates for the data on the heap, and receives the memory pressure signal. */
    public interface HeapContents {
        /**
         * Returns the estimated size of all groups. The monitor calls this method only when the heap is nearly full.
         */
        long storeBytes();

        /** Returns the memory used by connections and in-flight pushes. */
        long requestBytes();

        /** Returns whether the replicated tables exceed the reduced quota that applies under memory pressure. */
        boolean canShrinkTables();

        /** Sets whether the heap is under memory pressure, in which case the replicated tables should shrink. */
        void setUnderPressure(boolean isUnderPressure);

        /** Returns a human-readable summary of the largest heap consumers. */
        String describe();

        /** Returns whether deleting groups would free a significant part of the heap. */
        boolean isGroupMemorySignificant();
    }

    /** Controls this node's read path, whose caches and responses use memory in addition to the groups. */
    public interface ReadPath {
        /** Lets caches grow by at most this number of bytes. */
        void limitCacheGrowth(long headroomBytes);

        /**
         * Releases as much read memory as possible. After the next GC, the returned supplier gives the number of bytes
         * that reads still retained.
         */
        LongSupplier releaseMemory();

        /**
         * Returns a future that completes when this node has applied all currently committed entries. The future fails
         * after a timeout, or without a quorum.
         */
        CompletableFuture<Void> catchUp();
    }

    private final LongSupplier usedBytes;
    private final HeapContents contents;
    private final long maxBytes;

    private final long raiseThresholdBytes;

    private final long clearThresholdBytes;

    private final Runnable fullGc;
    private final ReadPath reads;
    private final String self;
    private final AlarmRegistry alarms;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("heap-watch");
    private int checksSinceGc = GC_INTERVAL_CHECKS;
    private int gcIntervalChecks = GC_INTERVAL_CHECKS;
    private Phase phase = Phase.NORMAL;
    private boolean hasGrown;
    private long shrinkingMillis;
    private long storeBytesAtGc;
    private long usedBytesAtGc;
    private long lastUsed = -1;
    private int fillingChecks;

    /**
     * True if the heap recovered during {@link Phase#SHRINKING_TABLES}, so that the next escalation resumes that phase.
     */
    private boolean isShrinkingSuspended;

    /** The bytes that reads retained during the full GC of the previous check. */
    private long retainedByReads;

    /** Completes when this node has caught up with the Raft log. Replaced at the first full GC of each escalation. */
    private CompletableFuture<Void> caughtUp = new CompletableFuture<>();

    /**
     * Creates a monitor without scheduling its checks.
     *
     * @param usedBytes supplies the heap usage after the latest GC
     * @param fullGc runs a full GC
     */
    HeapMonitor(
            LongSupplier usedBytes,
            HeapContents contents,
            long maxBytes,
            Runnable fullGc,
            ReadPath reads,
            String self,
            AlarmRegistry alarms) {
        this.usedBytes = usedBytes;
        this.contents = contents;
        this.maxBytes = maxBytes;
        this.raiseThresholdBytes = (long) (RAISE_RATIO * maxBytes);
        this.clearThresholdBytes = (long) (CLEAR_RATIO * maxBytes);
        this.fullGc = fullGc;
        this.reads = reads;
        this.self = self;
        this.alarms = alarms;
    }

    /** Starts monitoring the heap of this process. */
    public static HeapMonitor start(HeapContents contents, ReadPath reads, String self, AlarmRegistry alarms) {
        PostGcHeapUsage heap = PostGcHeapUsage.instance();
        HeapMonitor monitor =
                new HeapMonitor(heap::usedBytes, contents, heap.maxBytes(), heap::runFullGc, reads, self, alarms);
        monitor.thread.schedulePeriodically(monitor::periodMillis, monitor::check);
        return monitor;
    }

    /** Returns whether heap usage is below the alarm threshold. Thread-safe. */
    public boolean hasHeadroom() {
        return usedBytes.getAsLong() < raiseThresholdBytes;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** Returns the delay until the next heap check. */
    long periodMillis() {
        if (phase == Phase.NORMAL ? fillingChecks > 0 : hasGrown) {
            return URGENT_CHECK_MILLIS;
        }
        return raiseThresholdBytes - usedBytes.getAsLong() >= AMPLE_BYTES ? IDLE_CHECK_MILLIS : CHECK_MILLIS;
    }

    void check() {
        checksSinceGc = Math.min(GC_INTERVAL_CHECKS_MAX, checksSinceGc + (int) (periodMillis() / CHECK_MILLIS));
        long used = measureUsedBytes();
        if (used < PRESSURE_END_RATIO * maxBytes) {
            contents.setUnderPressure(false);
            shrinkingMillis = 0;
        }
        if (alarms.isRaised(Alarm.Kind.NOMEMORY, self)) {
            recheckActiveAlarm(used);
        } else if (used < raiseThresholdBytes) {
            isShrinkingSuspended |= phase == Phase.SHRINKING_TABLES;
            phase = Phase.NORMAL;
        } else {
            switch (phase) {
                case NORMAL -> runFirstGcIfDue(used);
                case COLLECTED_ONCE -> runSecondGc(used);
                case COLLECTED_TWICE -> shrinkTablesOrRaiseAlarm(used);
                case SHRINKING_TABLES -> runGcAfterTablesShrink(used);
            }
        }
    }

    /** Returns the bytes that count towards the alarm, and offers free memory to the caches. */
    private long measureUsedBytes() {
        long measured = usedBytes.getAsLong();
        if (measured >= raiseThresholdBytes) {
            fillingChecks = 0; // the escalation sets its own pace
        } else if (lastUsed > 0 && measured + 2 * (measured - lastUsed) >= raiseThresholdBytes) {
            fillingChecks = FILLING_CHECKS; // two more such steps would reach the threshold
        } else {
            fillingChecks = Math.max(0, fillingChecks - 1);
        }
        if (measured != lastUsed) { // never offer the same headroom twice
            reads.limitCacheGrowth(Math.max(0, clearThresholdBytes - measured));
            lastUsed = measured;
        }
        if (phase == Phase.COLLECTED_TWICE) {
            // This check decides on the alarm. A young GC since the full GC reports garbage as used memory.
            measured = Math.min(measured, usedBytesAtGc);
        }
        long used = measured - retainedByReads;
        retainedByReads = 0;
        // Requests may have arrived after the measurement, so they can delay an alarm, but not clear one.
        if (used < CRITICAL_RATIO * maxBytes && !alarms.isRaised(Alarm.Kind.NOMEMORY, self)) {
            used -= contents.requestBytes(); // bursts are temporary, and end sooner if pushes are stored
        }
        return used;
    }

    private void runFirstGcIfDue(long used) {
        hasGrown = hasStoreGrown();
        if (isGcDue(used)) {
            phase = Phase.COLLECTED_ONCE;
            caughtUp = reads.catchUp();
            runFullGc();
        }
    }

    private void runSecondGc(long used) {
        if (caughtUp.isCompletedExceptionally()) {
            caughtUp = reads.catchUp();
        }
        if (caughtUp.isDone() && !caughtUp.isCompletedExceptionally()) {
            recordSecondGc();
            releaseReadMemoryAndGc();
        } else if (used >= CRITICAL_RATIO * maxBytes) {
            runEmergencyGc(used);
        }
    }

    private void runEmergencyGc(long used) {
        hasGrown |= hasStoreGrown();
        if (!isGcDue(used)) {
            return; // constant GCs would keep the node from catching up
        }
        releaseReadMemoryAndGc();
        if (usedBytesAtGc - retainedByReads >= CRITICAL_RATIO * maxBytes) {
            recordSecondGc();
        } else {
            hasGrown = false;
        }
    }

    private void recordSecondGc() {
        phase = isShrinkingSuspended ? Phase.SHRINKING_TABLES : Phase.COLLECTED_TWICE;
        isShrinkingSuspended = false;
    }

    private boolean isGcDue(long used) {
        return hasGrown
                || checksSinceGc >= (used < CRITICAL_RATIO * maxBytes ? GC_INTERVAL_CHECKS : URGENT_GC_INTERVAL_CHECKS);
    }

    private boolean hasStoreGrown() {
        return contents.storeBytes() > GROWTH_FACTOR * storeBytesAtGc;
    }

    private void shrinkTablesOrRaiseAlarm(long used) {
        if (requestTableShrinking(used)) {
            phase = Phase.SHRINKING_TABLES;
        } else {
            phase = Phase.NORMAL;
            gcIntervalChecks = URGENT_GC_INTERVAL_CHECKS;
            raiseAlarm(used);
        }
    }

    private void runGcAfterTablesShrink(long used) {
        if (!requestTableShrinking(used)) {
            phase = Phase.COLLECTED_TWICE;
            releaseReadMemoryAndGc();
        }
    }

    /**
     * Signals memory pressure, and returns whether to wait another check interval for the replicated tables to shrink.
     */
    private boolean requestTableShrinking(long used) {
        contents.setUnderPressure(true);
        boolean hasTime = shrinkingMillis < SHRINKING_MILLIS_MAX && used < CRITICAL_RATIO * maxBytes;
        if (!hasTime || !contents.canShrinkTables()) {
            return false;
        }
        shrinkingMillis += periodMillis();
        return true;
    }

    private void recheckActiveAlarm(long used) {
        if (used < clearThresholdBytes) {
            alarms.clear(Alarm.Kind.NOMEMORY, self);
        } else if (checksSinceGc >= gcIntervalChecks) {
            gcIntervalChecks = Math.min(2 * gcIntervalChecks, GC_INTERVAL_CHECKS_MAX);
            releaseReadMemoryAndGc();
            long usedAfterGc = usedBytesAtGc - retainedByReads;
            if (usedAfterGc >= clearThresholdBytes) {
                raiseAlarm(usedAfterGc); // the updated figure shows an operator how much more to delete
            }
        }
    }

    private void releaseReadMemoryAndGc() {
        LongSupplier retainedBytes = reads.releaseMemory();
        runFullGc();
        retainedByReads = retainedBytes.getAsLong();
    }

    private void runFullGc() {
        checksSinceGc = 0;
        storeBytesAtGc = contents.storeBytes();
        fullGc.run();
        usedBytesAtGc = usedBytes.getAsLong();
    }

    private void raiseAlarm(long used) {
        alarms.raise(
                Alarm.Kind.NOMEMORY,
                self,
                ByteCount.format(used) + " of " + ByteCount.format(maxBytes)
                        + " of its heap are in use, and pushes are rejected until usage is below "
                        + ByteCount.format(clearThresholdBytes) + "; estimated usage: " + contents.describe() + "; "
                        + (contents.isGroupMemorySignificant() ? "delete groups or series, or " : "")
                        + "give all members more memory (" + Alarm.HEAP_SETTING + ")");
    }
}
