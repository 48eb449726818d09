package dev.quorumgate.app.lifecycle;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import com.sun.management.VMOption;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adjusts G1's heap sizing options to the load, so that a busy node has heap headroom and an idle node releases memory.
 * G1 resizes the heap after a marking cycle, to keep the free ratio between {@code MinHeapFreeRatio} and
 * {@code MaxHeapFreeRatio}. No fixed values suit both busy and idle nodes, and an idle node never starts a marking
 * cycle by itself.
 */
public final class HeapSizer {
    private static final long CHECK_MILLIS = 500;
    private static final String GC_INTERVAL_OPTION = "G1PeriodicGCInterval";
    private static final String FREE_MAX_OPTION = "MaxHeapFreeRatio";
    private static final String FREE_MIN_OPTION = "MinHeapFreeRatio";

    /**
     * A node is busy if it allocates more than this many bytes in each of two consecutive check intervals. That takes a
     * few hundred pushes per second; a single request is too brief.
     */
    private static final long BUSY_BYTES = 5L << 20;

    /**
     * Each check that finds the node busy keeps the headroom for this many more checks, because bursts often follow
     * each other.
     */
    private static final int HOLD_PER_BUSY_CHECK = 8;

    static final int HOLD_CHECKS_MAX = 50;

    private static final long HEADROOM_BYTES = 160L << 20;

    /** The minimum heap reduction that justifies a garbage collection. */
    private static final long SLACK_BYTES = 16L << 20;

    /** Heap trimming pauses after this many checks that free no memory. */
    static final int ATTEMPTS_MAX = 30;

    /**
     * An idle node trims a large heap unconditionally every two minutes, because deleted groups count as retained until
     * a marking cycle runs.
     */
    static final int TRIM_PERIOD_CHECKS = 240;

    /** The duration of a periodic trim, in checks. Long enough for G1 to complete a periodic collection. */
    static final int TRIM_DURATION_CHECKS = 10;

    private final long initialBytes;
    private Map<Long, Long> allocatedByThread = Map.of();
    private long previousCommitted;
    private long previousRetained;

    /**
     * The number of checks for which the headroom is still kept. A starting node has headroom, because clients may be
     * waiting.
     */
    private int holdChecks = HOLD_CHECKS_MAX;

    private long previousAllocated;

    private int trimAttempts;
    private long idleChecks;

    /**
     * The G1 options that apply until the next heap check.
     *
     * @param periodMillis the time without a collection after which G1 starts a marking cycle, or 0 for never
     */
    record GcOptions(long freePercentMin, long freePercentMax, long periodMillis) {
        static final GcOptions KEEP = new GcOptions(10, 70, 0);
        static final GcOptions TRIM = new GcOptions(10, 20, 2000);

        static GcOptions withHeadroom(long retainedBytes) {
            long freePercent = Math.max(10, Math.min(85, 100 * HEADROOM_BYTES / (retainedBytes + HEADROOM_BYTES)));
            return new GcOptions(freePercent, Math.max(70, freePercent + 5), 0);
        }

        void applyTo(HotSpotDiagnosticMXBean jvm) {
            jvm.setVMOption(FREE_MIN_OPTION, "10"); // the minimum must never exceed the maximum
            jvm.setVMOption(FREE_MAX_OPTION, Long.toString(freePercentMax));
            jvm.setVMOption(FREE_MIN_OPTION, Long.toString(freePercentMin));
            jvm.setVMOption(GC_INTERVAL_OPTION, Long.toString(periodMillis));
        }
    }

    HeapSizer(long initialBytes) {
        this.initialBytes = initialBytes;
    }

    /**
     * Starts the thread that adjusts the heap options. The thread does nothing if the collector is not G1, or if the
     * operator has set any of the options.
     */
    public static SingleThreadExecutor start() {
        SingleThreadExecutor thread = new SingleThreadExecutor("heap-sizer");
        findTunableJvm().ifPresent(jvm -> {
            HeapSizer sizer = new HeapSizer(heapUsage().getInit());
            GcOptions.withHeadroom(retainedBytes()).applyTo(jvm);
            thread.schedulePeriodically(
                    CHECK_MILLIS,
                    () -> sizer.chooseOptions(
                                    sizer.newlyAllocatedBytes(),
                                    retainedBytes(),
                                    heapUsage().getCommitted())
                            .applyTo(jvm));
        });
        return thread;
    }

    private static Optional<HotSpotDiagnosticMXBean> findTunableJvm() {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .filter(jvm ->
                            Boolean.parseBoolean(jvm.getVMOption("UseG1GC").getValue()))
                    .filter(jvm -> Stream.of(GC_INTERVAL_OPTION, FREE_MAX_OPTION, FREE_MIN_OPTION)
                            .allMatch(name -> jvm.getVMOption(name).getOrigin() == VMOption.Origin.DEFAULT));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // this JVM has no G1
        }
    }

    /**
     * Records a heap sample, and returns the G1 options to use until the next check.
     *
     * @param allocatedBytes the bytes allocated since the previous check
     * @param retainedBytes the size of the objects that have survived a collection
     */
    GcOptions chooseOptions(long allocatedBytes, long retainedBytes, long committedBytes) {
        boolean isBusy = Math.min(previousAllocated, allocatedBytes) > BUSY_BYTES;
        holdChecks = isBusy ? Math.min(HOLD_CHECKS_MAX, holdChecks + HOLD_PER_BUSY_CHECK) : Math.max(0, holdChecks - 1);
        if (isBusy || committedBytes < previousCommitted || retainedBytes < previousRetained - SLACK_BYTES) {
            trimAttempts = 0;
        }
        previousAllocated = allocatedBytes;
        previousCommitted = committedBytes;
        previousRetained = retainedBytes;
        if (holdChecks > 0) {
            return GcOptions.withHeadroom(retainedBytes);
        }
        boolean isPeriodicTrim = idleChecks++ % TRIM_PERIOD_CHECKS < TRIM_DURATION_CHECKS
                && committedBytes > initialBytes + 2 * SLACK_BYTES;
        boolean isLarge = committedBytes > Math.max(initialBytes, retainedBytes * 4 / 3) + SLACK_BYTES;
        if (isPeriodicTrim || (isLarge && trimAttempts < ATTEMPTS_MAX)) {
            trimAttempts++;
            return GcOptions.TRIM;
        }
        return GcOptions.KEEP;
    }

    /** Returns the bytes that live threads have allocated since the previous call. */
    long newlyAllocatedBytes() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long[] ids = threads.getAllThreadIds();
        long[] bytes = threads.getThreadAllocatedBytes(ids);
        Map<Long, Long> previousByThread = allocatedByThread;
        allocatedByThread = new HashMap<>();
        long sum = 0;
        for (int i = 0; i < ids.length; i++) {
            allocatedByThread.put(ids[i], bytes[i]);
            sum += Math.max(0, bytes[i] - previousByThread.getOrDefault(ids[i], 0L));
        }
        return sum;
    }

    private static long retainedBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
    }

    private static MemoryUsage heapUsage() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    }
}
