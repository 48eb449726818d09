package dev.quorumgate.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Checks, with fake clocks, that a process pause is detected immediately from either the monotonic clock or the wall
 * clock.
 */
class PauseDetectorTest {
    private static final Duration SHORTLY = Duration.ofSeconds(2);

    private SuspendAwareInstant now = new SuspendAwareInstant(5, 1_000_000);
    private final PauseDetector watch = new PauseDetector(() -> now);

    @Test
    void detectsAStoppedProcess() {
        pass(50, 50);
        assertThat(watch.endedWithin(SHORTLY)).isFalse();

        pass(1001, 1001);

        assertThat(watch.endedWithin(SHORTLY)).isTrue();
    }

    @Test
    void detectsASuspendedMachineWithAStoppedMonotonicClock() {
        pass(1, 60_000);

        assertThat(watch.endedWithin(SHORTLY)).isTrue();
    }

    @Test
    void ignoresAClockThatIsSetBack() {
        pass(100, -60_000);

        assertThat(watch.endedWithin(SHORTLY)).isFalse();
    }

    @Test
    void forgetsAPauseAfterTheGivenTime() {
        pass(5000, 5000);
        assertThat(watch.endedWithin(SHORTLY)).isTrue();
        for (int i = 0; i < 21; i++) {
            pass(100, 100);
            watch.endedWithin(SHORTLY);
        }

        assertThat(watch.endedWithin(SHORTLY)).isFalse();
        assertThat(watch.endedWithin(Duration.ofSeconds(3))).isTrue();
    }

    private void pass(long monotonicMillis, long wallMillis) {
        now = new SuspendAwareInstant(
                now.nanos() + TimeUnit.MILLISECONDS.toNanos(monotonicMillis), now.millis() + wallMillis);
    }
}
