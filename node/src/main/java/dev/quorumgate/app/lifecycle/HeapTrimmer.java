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

    /** Room for new objects that is worth no collection. */
    private static final long SLACK_BYTES = 16L << 20;

    private final HotSpotDiagnosticMXBean jvm;
    private final String usualFreeMax;
    private long collections;

    private HeapTrimmer(HotSpotDiagnosticMXBean jvm) {
        this.jvm = jvm;
        this.usualFreeMax = jvm.getVMOption(FREE_MAX).getValue();
    }

    /** Starts a thread for that. It does nothing with another collector, or if the operator has set one of these options. */
    public static OwnerThread start() {
        OwnerThread thread = new OwnerThread("heap-trimmer");
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        boolean isG1 = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(each -> each.getName().startsWith("G1 "));
        if (isG1
                && Stream.of(PERIOD, FREE_MAX, FREE_MIN)
                        .allMatch(name -> jvm.getVMOption(name).getOrigin() == VMOption.Origin.DEFAULT)) {
            jvm.setVMOption(FREE_MIN, "10");
            thread.every(CHECK_MILLIS, new HeapTrimmer(jvm)::check);
        }
        return thread;
    }

    private void check() {
        long before = collections;
        collections = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().contains("Young"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
        long kept = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        boolean trims = trims(collections - before, kept, heap.getCommitted(), heap.getInit());
        jvm.setVMOption(FREE_MAX, trims ? "20" : usualFreeMax);
        jvm.setVMOption(PERIOD, trims ? "2000" : "0");
    }

    /**
     * Returns whether the heap should shrink.
     *
     * @param collections their number since the previous check, including those for trimming
     * @param keptBytes the objects that have survived a collection
     */
    static boolean trims(long collections, long keptBytes, long committedBytes, long initialBytes) {
        return collections <= 3 && committedBytes > Math.max(initialBytes, keptBytes * 4 / 3) + SLACK_BYTES;
    }
}
