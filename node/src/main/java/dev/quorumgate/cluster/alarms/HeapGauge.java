package dev.quorumgate.cluster.alarms;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/** The part of the heap that was in use after the latest garbage collection. That may include garbage. Thread-safe. */
final class HeapGauge {
    private static final HeapGauge OF_THIS_PROCESS = started();

    private final List<String> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .toList();

    private volatile long usedBytes;

    private HeapGauge() {}

    private static HeapGauge started() {
        HeapGauge gauge = new HeapGauge();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((notification, none) -> gauge.record(notification), null, null);
            }
        }
        return gauge;
    }

    /** The gauge for the heap of this process. */
    static HeapGauge ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    /** The maximum size of the heap. */
    long maxBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** The used size after the latest collection; 0 before the first one. */
    long usedBytes() {
        return usedBytes;
    }

    /** Runs a full collection. Its notification may come too late for the next check. */
    void collect() {
        System.gc();
        usedBytes = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private void record(Notification notification) {
        if (notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            usedBytes =
                    GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                            .getGcInfo()
                            .getMemoryUsageAfterGc()
                            .entrySet()
                            .stream()
                            .filter(pool -> pools.contains(pool.getKey()))
                            .mapToLong(pool -> pool.getValue().getUsed())
                            .sum();
        }
    }
}
