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
 * The thread that owns some mutable state. Other threads pass actions to it. After {@link #close}, it drops actions, except
 * those that were passed before and were due.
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

    /** Runs {@code action} soon; returns false after {@link #close}. */
    public boolean run(Runnable action) {
        return later(0, action);
    }

    /** Runs {@code action} after a delay; returns false after {@link #close}. */
    public boolean later(long millis, Runnable action) {
        return later(Duration.ofMillis(millis), action);
    }

    /** Runs {@code action} after a delay; returns false after {@link #close}. */
    @SuppressWarnings("FutureReturnValueIgnored") // guarded() logs exceptions that the future would hide
    public boolean later(Duration delay, Runnable action) {
        try {
            executor.schedule(() -> guarded(action), delay.toNanos(), TimeUnit.NANOSECONDS)
                    .isDone();
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Runs {@code action} about once in each period, until {@link #close}. */
    public void every(long millis, Runnable action) {
        every(() -> millis, action);
    }

    /**
     * As above, with a period that is asked for after each run. Runs begin at multiples of the period, so that the timers of all threads
     * wake an idle processor together.
     */
    public void every(LongSupplier millis, Runnable action) {
        long period = TimeUnit.MILLISECONDS.toNanos(millis.getAsLong());
        long delay = period - Math.floorMod(System.nanoTime(), period);
        later(Duration.ofNanos(delay < period / 2 ? delay + period : delay), () -> {
            guarded(action);
            every(millis, action);
        });
    }

    @Override
    public void close() {
        executor.shutdown();
    }

    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            logger.error("a task of thread {} failed", name, e);
        }
    }
}
