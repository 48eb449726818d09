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

/** Tracks the heap usage after the latest garbage collection, which may still include garbage. Thread-safe. */
final class PostGcHeapUsage {
    private static final PostGcHeapUsage INSTANCE = createAndSubscribe();

    private final List<String> heapPoolNames = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .toList();

    private volatile long usedBytes;

    private PostGcHeapUsage() {}

    private static PostGcHeapUsage createAndSubscribe() {
        PostGcHeapUsage gauge = new PostGcHeapUsage();
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener(
                        (notification, handback) -> gauge.onGcNotification(notification), null, null);
            }
        }
        return gauge;
    }

    static PostGcHeapUsage instance() {
        return INSTANCE;
    }

    long maxBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Returns the heap usage after the latest garbage collection, or 0 before the first collection. */
    long usedBytes() {
        return usedBytes;
    }

    /**
     * Runs a full GC and reads the heap usage directly, because the GC notification may arrive too late for the next
     * check.
     */
    void runFullGc() {
        System.gc();
        usedBytes = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private void onGcNotification(Notification notification) {
        if (notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            usedBytes =
                    GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                            .getGcInfo()
                            .getMemoryUsageAfterGc()
                            .entrySet()
                            .stream()
                            .filter(pool -> heapPoolNames.contains(pool.getKey()))
                            .mapToLong(pool -> pool.getValue().getUsed())
                            .sum();
        }
    }
}
