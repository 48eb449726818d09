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
 * Gives a busy node room in its heap, and returns that memory afterwards. G1 resizes a heap after it has marked all objects, to a free share
 * between two options. No fixed values suit both a busy and a quiet node, and a quiet one never marks. So this changes the options with the load.
 */
public final class HeapSizer {
    private static final long CHECK_MILLIS = 500;
    private static final String PERIOD = "G1PeriodicGCInterval";
    private static final String FREE_MAX = "MaxHeapFreeRatio";
    private static final String FREE_MIN = "MinHeapFreeRatio";

    /** A node is busy if it allocates more at two checks in a row. That takes some hundred pushes each second; a single request is too brief. */
    private static final long BUSY_BYTES = 5L << 20;

    /** Bursts often follow each other, so each busy check keeps the room for this number of further checks. */
    private static final int HOLD_PER_BUSY_CHECK = 8;

    static final int HOLD_CHECKS_MAX = 50;

    private static final long ROOM_BYTES = 160L << 20;

    /** A smaller gain does not justify a collection. */
    private static final long SLACK_BYTES = 16L << 20;

    /** Trimming pauses after this number of checks without a gain. */
    static final int ATTEMPTS_MAX = 30;

    /** Deleted groups count as kept until they are marked. So a quiet node trims a large heap every two minutes in any case. */
    static final int CHECKS_PER_SURVEY = 240;

    /** Long enough for G1 to begin and end a periodic collection. */
    static final int SURVEY_CHECKS = 10;

    private final long initialBytes;
    private Map<Long, Long> allocatedByThread = Map.of();
    private long previousCommitted;
    private long previousKept;

    /** The checks for which the room is still kept. A starting node has it, because clients may be waiting. */
    private int holdChecks = HOLD_CHECKS_MAX;

    private long previousAllocated;

    private int attempts;
    private long checks;

    /**
     * The options until the next check.
     *
     * @param periodMillis how soon G1 marks if it has not collected; 0 for never
     */
    record Setting(long freePercentMin, long freePercentMax, long periodMillis) {
        static final Setting KEEP = new Setting(10, 70, 0);
        static final Setting TRIM = new Setting(10, 20, 2000);

        static Setting withRoom(long keptBytes) {
            long free = Math.max(10, Math.min(85, 100 * ROOM_BYTES / (keptBytes + ROOM_BYTES)));
            return new Setting(free, Math.max(70, free + 5), 0);
        }

        void applyTo(HotSpotDiagnosticMXBean jvm) {
            jvm.setVMOption(FREE_MIN, "10"); // the minimum must never exceed the maximum
            jvm.setVMOption(FREE_MAX, Long.toString(freePercentMax));
            jvm.setVMOption(FREE_MIN, Long.toString(freePercentMin));
            jvm.setVMOption(PERIOD, Long.toString(periodMillis));
        }
    }

    HeapSizer(long initialBytes) {
        this.initialBytes = initialBytes;
    }

    /** Starts the thread that checks the heap. It does nothing with another collector, or if the operator has set one of these options. */
    public static SingleThreadExecutor start() {
        SingleThreadExecutor thread = new SingleThreadExecutor("heap-sizer");
        adjustableJvm().ifPresent(jvm -> {
            HeapSizer sizer = new HeapSizer(heap().getInit());
            Setting.withRoom(keptBytes()).applyTo(jvm);
            thread.every(
                    CHECK_MILLIS,
                    () -> sizer.check(sizer.newlyAllocatedBytes(), keptBytes(), heap().getCommitted())
                            .applyTo(jvm));
        });
        return thread;
    }

    private static Optional<HotSpotDiagnosticMXBean> adjustableJvm() {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .filter(jvm ->
                            Boolean.parseBoolean(jvm.getVMOption("UseG1GC").getValue()))
                    .filter(jvm -> Stream.of(PERIOD, FREE_MAX, FREE_MIN)
                            .allMatch(name -> jvm.getVMOption(name).getOrigin() == VMOption.Origin.DEFAULT));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // this JVM has no G1
        }
    }

    /**
     * Decides on the options.
     *
     * @param allocatedBytes since the previous check
     * @param keptBytes the objects that have survived a collection
     */
    Setting check(long allocatedBytes, long keptBytes, long committedBytes) {
        boolean isBusy = Math.min(previousAllocated, allocatedBytes) > BUSY_BYTES;
        holdChecks = isBusy ? Math.min(HOLD_CHECKS_MAX, holdChecks + HOLD_PER_BUSY_CHECK) : Math.max(0, holdChecks - 1);
        if (isBusy || committedBytes < previousCommitted || keptBytes < previousKept - SLACK_BYTES) {
            attempts = 0;
        }
        previousAllocated = allocatedBytes;
        previousCommitted = committedBytes;
        previousKept = keptBytes;
        if (holdChecks > 0) {
            return Setting.withRoom(keptBytes);
        }
        boolean surveys =
                checks++ % CHECKS_PER_SURVEY < SURVEY_CHECKS && committedBytes > initialBytes + 2 * SLACK_BYTES;
        boolean isLarge = committedBytes > Math.max(initialBytes, keptBytes * 4 / 3) + SLACK_BYTES;
        if (surveys || (isLarge && attempts < ATTEMPTS_MAX)) {
            attempts++;
            return Setting.TRIM;
        }
        return Setting.KEEP;
    }

    /** Returns what the living threads have allocated since the previous call. */
    long newlyAllocatedBytes() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long[] ids = threads.getAllThreadIds();
        long[] bytes = threads.getThreadAllocatedBytes(ids);
        Map<Long, Long> before = allocatedByThread;
        allocatedByThread = new HashMap<>();
        long sum = 0;
        for (int i = 0; i < ids.length; i++) {
            allocatedByThread.put(ids[i], bytes[i]);
            sum += Math.max(0, bytes[i] - before.getOrDefault(ids[i], 0L));
        }
        return sum;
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
