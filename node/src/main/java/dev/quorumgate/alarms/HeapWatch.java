package dev.quorumgate.alarms;

import dev.quorumgate.cluster.Alarm;
import dev.quorumgate.cluster.ByteCount;
import dev.quorumgate.concurrent.OwnerThread;
import java.io.Closeable;
import java.util.function.LongSupplier;

/**
 * Checks the heap, several times a second if it is scarce, and raises {@link Alarm.Kind#NOMEMORY} before this node would run out of memory
 * because of too many groups. All members hold all groups in memory.
 *
 * <p>An ordinary garbage collection leaves old garbage, and requests need much memory for a moment. So there are two full
 * collections of a nearly full heap before the alarm is raised, and further ones while it lasts. Full collections stop the
 * process, so they are rare unless the heap is about to overflow.
 */
public final class HeapWatch implements Closeable {
    private static final long LOOK_MILLIS = 250;

    /** The period while the heap is at least {@link #PLENTY_BYTES} below the alarm threshold. */
    private static final long RELAXED_MILLIS = 1000;

    private static final long PLENTY_BYTES = 256L << 20;
    /** The rest of the heap is for requests, and for log entries that are being replicated. */
    private static final double FULL = 0.8;

    private static final double ROOMY = 0.75;
    private static final double NEARLY_OVERFLOWING = 0.9;

    private static final int COLLECTIONS_IN_VAIN = 2;
    /** The usual number of checks between two full collections: half a minute. */
    private static final int CALM = 120;

    /** The number of checks if the heap is about to overflow, and right after the alarm was raised: a second. */
    private static final int HURRY = 4;

    /** The maximum number of checks between two full collections during an alarm: a minute. The pause doubles each time. */
    private static final int PAUSE_MAX = 240;

    private final LongSupplier usedBytes;
    private final long maxBytes;
    private final Runnable collect;
    private final String self;
    private final AlarmBoard board;
    private final OwnerThread thread = new OwnerThread("heap-watch");
    private int looksSinceCollection = CALM;
    private int pause = CALM;
    private int inVain;

    /**
     * Created by {@link #start}.
     *
     * @param usedBytes size in use after the latest garbage collection
     * @param collect runs a full collection
     */
    HeapWatch(LongSupplier usedBytes, long maxBytes, Runnable collect, String self, AlarmBoard board) {
        this.usedBytes = usedBytes;
        this.maxBytes = maxBytes;
        this.collect = collect;
        this.self = self;
        this.board = board;
    }

    /** Starts to watch the heap of this process. */
    public static HeapWatch start(String self, AlarmBoard board) {
        HeapGauge heap = HeapGauge.ofThisProcess();
        HeapWatch watch = new HeapWatch(heap::usedBytes, heap.maxBytes(), System::gc, self, board);
        watch.thread.every(watch::periodMillis, watch::look);
        return watch;
    }

    /** Whether there is currently enough memory. Any thread may call it. */
    public boolean hasRoom() {
        return usedBytes.getAsLong() < FULL * maxBytes;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** The time until the next check. */
    long periodMillis() {
        return FULL * maxBytes - usedBytes.getAsLong() >= PLENTY_BYTES ? RELAXED_MILLIS : LOOK_MILLIS;
    }

    void look() {
        looksSinceCollection = Math.min(PAUSE_MAX, looksSinceCollection + (int) (periodMillis() / LOOK_MILLIS));
        long used = usedBytes.getAsLong();
        if (board.has(Alarm.Kind.NOMEMORY, self)) {
            lookForRoom(used);
        } else if (used < FULL * maxBytes) {
            inVain = 0;
        } else if (inVain == COLLECTIONS_IN_VAIN) {
            inVain = 0;
            pause = HURRY;
            raise(used);
        } else if (inVain > 0 || looksSinceCollection >= (used < NEARLY_OVERFLOWING * maxBytes ? CALM : HURRY)) {
            inVain++;
            collectAll();
        }
    }

    private void lookForRoom(long used) {
        if (used < ROOMY * maxBytes) {
            board.clear(Alarm.Kind.NOMEMORY, self);
        } else if (looksSinceCollection >= pause) {
            pause = Math.min(2 * pause, PAUSE_MAX);
            collectAll();
        }
    }

    private void collectAll() {
        looksSinceCollection = 0;
        collect.run();
    }

    private void raise(long used) {
        board.raise(
                Alarm.Kind.NOMEMORY,
                self,
                ByteCount.text(used) + " of " + ByteCount.text(maxBytes)
                        + " of its heap are in use; delete groups, or give all members more memory (java -Xmx)."
                        + " Pushes are refused meanwhile");
    }
}
