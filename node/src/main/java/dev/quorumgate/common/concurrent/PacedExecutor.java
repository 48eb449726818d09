package dev.quorumgate.common.concurrent;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs short tasks on few threads of a large pool. Waking a thread for each request costs a tenth of the processor time of a push, so a thread
 * takes one task after the other.
 *
 * <p>Tasks may still block. While tasks wait, a timer ends the current round after 10 ms. The threads of that round end after their current task,
 * and new ones take over. A task that has waited for a whole round goes to the pool directly. Thread-safe.
 */
public final class PacedExecutor implements Executor {
    private static final long ROUND_MILLIS = 10;

    private final Executor pool;
    private final int threadsPerRound;
    private final Executor timer;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long submitted;
    private long round;
    private int threads;
    private boolean isTimerSet;

    /** @param timer runs an action on another thread after a delay */
    PacedExecutor(Executor pool, int threadsPerRound, Executor timer) {
        this.pool = pool;
        this.threadsPerRound = threadsPerRound;
        this.timer = timer;
    }

    /** Uses one thread for each core. The pool must not run tasks on the calling thread. */
    public static PacedExecutor of(Executor pool) {
        return new PacedExecutor(
                pool,
                Runtime.getRuntime().availableProcessors(),
                CompletableFuture.delayedExecutor(ROUND_MILLIS, TimeUnit.MILLISECONDS, Runnable::run));
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            submitted++;
        }
        startThread();
    }

    /** Returns false if no task waits, or if the round has all its threads. */
    private boolean startThread() {
        long current;
        Runnable first;
        synchronized (this) {
            if (waiting.isEmpty()) {
                return false;
            }
            if (threads == threadsPerRound) {
                if (!isTimerSet) {
                    isTimerSet = true;
                    long submittedBefore = submitted;
                    timer.execute(() -> nextRound(submittedBefore));
                }
                return false;
            }
            threads++;
            current = round;
            first = waiting.remove();
        }
        // Outside the lock, because the new thread often takes over this processor.
        pool.execute(() -> work(first, current));
        return true;
    }

    private void nextRound(long submittedBefore) {
        List<Runnable> overdue = new ArrayList<>();
        synchronized (this) {
            while (waiting.size() > submitted - submittedBefore) {
                overdue.add(waiting.remove());
            }
            round++;
            threads = 0;
            isTimerSet = false;
        }
        overdue.forEach(pool::execute);
        boolean isStarted = true;
        while (isStarted) {
            isStarted = startThread();
        }
    }

    /** If a task throws, the pool logs that, and the round has one thread less. */
    private void work(Runnable first, long ownRound) {
        for (Runnable task = first; task != null; task = next(ownRound)) {
            task.run();
            Thread.interrupted(); // an interrupt is not meant for the next task
        }
    }

    private synchronized @Nullable Runnable next(long ownRound) {
        if (ownRound != round) {
            return null;
        }
        if (waiting.isEmpty()) {
            threads--;
        }
        return waiting.poll();
    }
}
