package dev.quorumgate.app.lifecycle;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import dev.quorumgate.common.concurrent.OwnerThread;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.stream.Stream;

/**
 * Returns the heap that a burst of pushes has made G1 take. G1 shrinks a heap only after it has marked all objects, which it does not do under a
 * light load. Its periodic marking would cost an idle node with many groups much time, and shrinking would slow a busy one down. So this turns both
 * on only while collections are rare and the heap is too large.
 */
public final class HeapTrimmer {
    private static final long CHECK_MILLIS = 5000;
    private static final String PERIOD = "G1PeriodicGCInterval";
    private static final String FREE_MAX = "MaxHeapFreeRatio";
    private static final String FREE_MIN = "MinHeapFreeRatio";

    /** Between two checks. Trimming itself causes up to this many. */
    private static final int QUIET_COLLECTIONS_MAX = 3;

    /** A smaller gain does not justify a collection. */
    private static final long SLACK_BYTES = 16L << 20;

    /** Trimming pauses after this number of checks without a gain. */
    private static final int ATTEMPTS_MAX = 3;

    /** Deleted groups count as kept until they are marked. So a large heap is trimmed every two minutes in any case. */
    static final int CHECKS_PER_SURVEY = 24;

    private final long initialBytes;
    private long previousCollections;
    private long previousBytes;
    private int attempts;
    private long checks;

    HeapTrimmer(long initialBytes) {
        this.initialBytes = initialBytes;
    }

    /** Starts the thread that checks the heap. It does nothing with another collector, or if the operator has set one of these options. */
    public static OwnerThread start() {
        OwnerThread thread = new OwnerThread("heap-trimmer");
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        boolean isG1 = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(each -> each.getName().startsWith("G1 "));
        if (isG1
                && Stream.of(PERIOD, FREE_MAX, FREE_MIN)
                        .allMatch(name -> jvm.getVMOption(name).getOrigin() == VMOption.Origin.DEFAULT)) {
            String usualFreeMax = jvm.getVMOption(FREE_MAX).getValue();
            HeapTrimmer trimmer = new HeapTrimmer(heap().getInit());
            jvm.setVMOption(FREE_MIN, "10");
            thread.every(CHECK_MILLIS, () -> {
                boolean trims = trimmer.trims(collections(), keptBytes(), heap().getCommitted());
                jvm.setVMOption(FREE_MAX, trims ? "20" : usualFreeMax);
                jvm.setVMOption(PERIOD, trims ? "2000" : "0");
            });
        }
        return thread;
    }

    /**
     * Returns whether the heap should shrink until the next check.
     *
     * @param collections their number since the start
     * @param keptBytes the objects that have survived a collection
     */
    boolean trims(long collections, long keptBytes, long committedBytes) {
        boolean isQuiet = collections - previousCollections <= QUIET_COLLECTIONS_MAX;
        if (!isQuiet || committedBytes < previousBytes) {
            attempts = 0;
        }
        previousCollections = collections;
        previousBytes = committedBytes;
        boolean surveys = ++checks % CHECKS_PER_SURVEY == 0 && committedBytes > initialBytes + 2 * SLACK_BYTES;
        boolean isLarge = committedBytes > Math.max(initialBytes, keptBytes * 4 / 3) + SLACK_BYTES;
        boolean trims = isQuiet && (surveys || (isLarge && attempts < ATTEMPTS_MAX));
        attempts += trims ? 1 : 0;
        return trims;
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().contains("Young"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private static long keptBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
    }

    private static MemoryUsage heap() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    }
}
