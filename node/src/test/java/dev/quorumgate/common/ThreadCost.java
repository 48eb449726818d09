package dev.quorumgate.common;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Callable;

/** What an action has cost the current thread. Unlike the elapsed time, it does not depend on the machine's load. */
public record ThreadCost(long allocatedBytes, Duration cpuTime) {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Runs an action twice and measures the second run, so that loading classes does not count. */
    public static ThreadCost of(Callable<?> action) throws Exception {
        action.call();
        long bytes = THREADS.getCurrentThreadAllocatedBytes();
        long nanos = THREADS.getCurrentThreadCpuTime();
        action.call();
        return new ThreadCost(
                THREADS.getCurrentThreadAllocatedBytes() - bytes,
                Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - nanos));
    }
}
