package dev.quorumgate.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class CoalescingExecutorTest {
    private final Deque<Runnable> threads = new ArrayDeque<>();
    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final List<Integer> completedTasks = new ArrayList<>();
    private long nanos;
    private final CoalescingExecutor executor = new CoalescingExecutor(threads::add, 1, timers::add, () -> nanos);

    @Test
    void oneThreadRunsAllWaitingTasksInOrder() {
        submit(1, 2, 3);
        threads.remove().run();
        timers.remove().run();

        assertThat(completedTasks).containsExactly(1, 2, 3);
        assertThat(threads).isEmpty();
        assertThat(timers).isEmpty();
    }

    @Test
    void taskSubmittedWhileIdleRunsWithoutTimer() {
        submit(1);
        threads.remove().run();
        submit(2);
        threads.remove().run();

        assertThat(completedTasks).containsExactly(1, 2);
        assertThat(timers).isEmpty();
    }

    @Test
    void queueLengthAloneStartsNoExtraThreads() {
        submit(1, 2, 3, 4, 5, 6);
        nanos += CoalescingExecutor.BUSY_NANOS - 1;
        timers.remove().run();
        timers.remove().run();

        assertThat(threads).hasSize(1);
    }

    @Test
    void threadRunningSlowTaskIsReplacedAndThenExits() {
        submit(1, 2, 3);
        nanos += CoalescingExecutor.BUSY_NANOS;
        timers.remove().run();

        threads.remove().run();
        assertThat(completedTasks).containsExactly(1);
        threads.remove().run();
        assertThat(completedTasks).containsExactly(1, 2, 3);
    }

    @Test
    void failedTaskDoesNotBlockLaterTasks() {
        executor.execute(() -> {
            throw new IllegalStateException();
        });
        submit(1);

        assertThatIllegalStateException().isThrownBy(threads.remove()::run);
        nanos += CoalescingExecutor.BUSY_NANOS;
        timers.remove().run();
        threads.remove().run();

        assertThat(completedTasks).containsExactly(1);
    }

    @Test
    void clearsInterruptFlagBetweenTasks() {
        AtomicBoolean isInterrupted = new AtomicBoolean(true);
        executor.execute(() -> Thread.currentThread().interrupt());
        executor.execute(() -> isInterrupted.set(Thread.interrupted()));

        threads.remove().run();

        assertThat(isInterrupted).isFalse();
    }

    @Test
    void blockedTasksDoNotStarveLaterTasks() throws Exception {
        ExecutorService pool = Executors.newCachedThreadPool();
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        try {
            Executor coalescing = CoalescingExecutor.of(pool);
            for (int i = 0; i < 5 * Runtime.getRuntime().availableProcessors(); i++) {
                coalescing.execute(last::join);
            }
            coalescing.execute(() -> last.complete(true));

            assertThat(last.get(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            last.complete(false);
            pool.shutdown();
        }
    }

    private void submit(int... tasks) {
        for (int task : tasks) {
            executor.execute(() -> completedTasks.add(task));
        }
    }
}
