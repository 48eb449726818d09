package dev.quorumgate.common.concurrent;

import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs actions on one daemon thread, so that mutable state can be confined to that thread. After {@link #close}, only
 * actions that were already submitted and due still run.
 */
public final class SingleThreadExecutor implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(SingleThreadExecutor.class);

    private final String name;
    private final ScheduledThreadPoolExecutor executor;

    public SingleThreadExecutor(String name) {
        this.name = name;
        this.executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs {@code action} asynchronously; returns false after {@link #close}. */
    public boolean run(Runnable action) {
        return schedule(0, action);
    }

    /** Runs {@code action} after a delay; returns false after {@link #close}. */
    public boolean schedule(long delayMillis, Runnable action) {
        return schedule(Duration.ofMillis(delayMillis), action);
    }

    /** Runs {@code action} after a delay; returns false after {@link #close}. */
    @SuppressWarnings("FutureReturnValueIgnored") // the task logs the exceptions that the future would hide
    public boolean schedule(Duration delay, Runnable action) {
        try {
            executor.schedule(() -> runAndLogFailure(action), delay.toNanos(), TimeUnit.NANOSECONDS)
                    .isDone();
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Runs {@code action} about once per period, until {@link #close}. */
    public void schedulePeriodically(long periodMillis, Runnable action) {
        schedulePeriodically(() -> periodMillis, action);
    }

    /**
     * Runs {@code action} periodically, and reads the period again after each run. Runs are aligned to multiples of the
     * period, so that the timers of all threads wake an idle CPU together.
     */
    public void schedulePeriodically(LongSupplier periodMillis, Runnable action) {
        long period = TimeUnit.MILLISECONDS.toNanos(periodMillis.getAsLong());
        long delay = period - Math.floorMod(System.nanoTime(), period);
        schedule(Duration.ofNanos(delay < period / 2 ? delay + period : delay), () -> {
            runAndLogFailure(action);
            schedulePeriodically(periodMillis, action);
        });
    }

    @Override
    public void close() {
        executor.shutdown();
    }

    private void runAndLogFailure(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            logger.error("a task of thread {} failed", name, e);
        }
    }
}
