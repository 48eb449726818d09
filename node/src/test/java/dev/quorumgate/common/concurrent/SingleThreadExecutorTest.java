package dev.quorumgate.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SingleThreadExecutorTest {
    @Test
    void periodicTaskKeepsRunningAfterFailure() {
        AtomicInteger runs = new AtomicInteger();
        try (SingleThreadExecutor executor = new SingleThreadExecutor("test")) {
            executor.schedulePeriodically(5, () -> {
                if (runs.incrementAndGet() == 1) {
                    throw new IllegalStateException("the first run fails on purpose");
                }
            });

            await().until(() -> runs.get() >= 3);
        }
    }

    @Test
    void recomputesPeriodAfterEachExecution() {
        AtomicInteger slowing = new AtomicInteger();
        AtomicInteger steady = new AtomicInteger();
        try (SingleThreadExecutor executor = new SingleThreadExecutor("test")) {
            executor.schedulePeriodically(() -> slowing.get() < 2 ? 5 : 3_600_000, slowing::incrementAndGet);
            executor.schedulePeriodically(5, steady::incrementAndGet);

            await().until(() -> steady.get() >= 20);
        }

        assertThat(slowing).hasValue(2);
    }
}
