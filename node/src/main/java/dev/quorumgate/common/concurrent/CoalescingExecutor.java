package dev.quorumgate.common.concurrent;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs short tasks in submission order on a few threads of a large pool. Waking a thread per request would cost a tenth
 * of a push's CPU time, and during a burst, hundreds of busy threads would starve the Raft heartbeats.
 *
 * <p>A task may still block or run for long. It then keeps its thread, and a new thread takes over the queue.
 * Thread-safe.
 */
public final class CoalescingExecutor implements Executor {
    private static final long CHECK_MILLIS = 10;

    /** The task duration after which a waiting or sleeping worker is replaced. */
    static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * The task duration after which a runnable worker is replaced. The limit is generous because the worker may only be
     * waiting for a CPU, and more threads would slow it down further.
     */
    static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Executor pool;
    private final int workersMax;
    private final Executor timer;
    private final LongSupplier nanoTime;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final List<Worker> workers = new ArrayList<>();
    private boolean isTimerSet;

    /**
     * Creates the executor.
     *
     * @param timer runs an action on another thread after a delay
     */
    CoalescingExecutor(Executor pool, int workersMax, Executor timer, LongSupplier nanoTime) {
        this.pool = pool;
        this.workersMax = workersMax;
        this.timer = timer;
        this.nanoTime = nanoTime;
    }

    /** Returns an executor with one worker per core. The pool must not run tasks on the calling thread. */
    public static CoalescingExecutor of(Executor pool) {
        return new CoalescingExecutor(
                pool,
                Runtime.getRuntime().availableProcessors(),
                CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run),
                System::nanoTime);
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
        }
        tryStartWorker();
    }

    /**
     * Starts a worker for the next queued task. Returns false if the queue is empty or the worker limit has been
     * reached.
     */
    private boolean tryStartWorker() {
        Worker worker;
        Runnable firstTask;
        synchronized (this) {
            if (waiting.isEmpty()) {
                return false;
            }
            if (workers.size() == workersMax) {
                if (!isTimerSet) {
                    isTimerSet = true;
                    timer.execute(this::replaceStuckWorkers);
                }
                return false;
            }
            worker = new Worker();
            workers.add(worker);
            firstTask = waiting.remove();
        }
        // Outside the lock, because the new thread often preempts the current thread.
        pool.execute(() -> worker.runTasks(firstTask));
        return true;
    }

    private void replaceStuckWorkers() {
        synchronized (this) {
            workers.removeIf(Worker::isStuck);
            isTimerSet = false;
        }
        boolean isStarted = true;
        while (isStarted) {
            isStarted = tryStartWorker();
        }
    }

    private final class Worker {
        private volatile @Nullable Thread thread;
        private long taskStartNanos = nanoTime.getAsLong();

        /**
         * Runs tasks until the queue is empty or this worker is replaced. If a task throws, the pool logs the
         * exception, and this worker is replaced as if it were stuck.
         */
        void runTasks(Runnable firstTask) {
            thread = Thread.currentThread();
            for (Runnable task = firstTask; task != null; task = pollTask()) {
                task.run();
                Thread.interrupted(); // an interrupt is not meant for the next task
            }
        }

        private @Nullable Runnable pollTask() {
            synchronized (CoalescingExecutor.this) {
                if (waiting.isEmpty()) {
                    workers.remove(this);
                }
                taskStartNanos = nanoTime.getAsLong();
                return workers.contains(this) ? waiting.remove() : null;
            }
        }

        boolean isStuck() {
            Thread workerThread = thread;
            Thread.State state = workerThread == null ? Thread.State.NEW : workerThread.getState();
            boolean isWaiting = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
            return nanoTime.getAsLong() - taskStartNanos >= (isWaiting ? BLOCKED_NANOS : BUSY_NANOS);
        }
    }
}
