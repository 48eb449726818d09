package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.javalin.http.Context;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ResponseLimiterTest {
    private static final Context UNUSED = (Context) Proxy.newProxyInstance(
            Context.class.getClassLoader(), new Class<?>[] {Context.class}, (proxy, method, arguments) -> null);

    @Test
    void requestWaitsForSlotUnlessTooManyWait() throws Exception {
        ResponseLimiter limiter = new ResponseLimiter(1, 1, Duration.ofMinutes(5), "queries");
        ResponseLimiter.Slot first = limiter.acquire(UNUSED);
        FutureTask<ResponseLimiter.Slot> second = new FutureTask<>(() -> limiter.acquire(UNUSED));
        Thread waiting = new Thread(second);
        waiting.start();
        await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);

        assertThatThrownBy(() -> limiter.acquire(UNUSED)).hasMessageContaining("already sending 1 other queries");
        first.close();

        assertThat(second.get()).isNotSameAs(first);
    }

    @Test
    void waitEnds() {
        ResponseLimiter limiter = new ResponseLimiter(1, 1, Duration.ofMillis(10), "queries");
        limiter.acquire(UNUSED);

        assertThatThrownBy(() -> limiter.acquire(UNUSED)).hasMessageContaining("try again soon");
    }
}
