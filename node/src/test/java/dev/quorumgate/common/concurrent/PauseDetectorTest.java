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
    private static final Duration WINDOW = Duration.ofSeconds(2);

    private SuspendAwareInstant now = new SuspendAwareInstant(5, 1_000_000);
    private final PauseDetector detector = new PauseDetector(() -> now);

    @Test
    void detectsProcessPause() {
        advanceClocks(50, 50);
        assertThat(detector.wasPausedWithin(WINDOW)).isFalse();

        advanceClocks(1001, 1001);

        assertThat(detector.wasPausedWithin(WINDOW)).isTrue();
    }

    @Test
    void detectsMachineSuspendFromWallClock() {
        advanceClocks(1, 60_000);

        assertThat(detector.wasPausedWithin(WINDOW)).isTrue();
    }

    @Test
    void ignoresBackwardWallClockJump() {
        advanceClocks(100, -60_000);

        assertThat(detector.wasPausedWithin(WINDOW)).isFalse();
    }

    @Test
    void reportsPauseOnlyWithinRequestedWindow() {
        advanceClocks(5000, 5000);
        assertThat(detector.wasPausedWithin(WINDOW)).isTrue();
        for (int i = 0; i < 21; i++) {
            advanceClocks(100, 100);
            detector.wasPausedWithin(WINDOW);
        }

        assertThat(detector.wasPausedWithin(WINDOW)).isFalse();
        assertThat(detector.wasPausedWithin(Duration.ofSeconds(3))).isTrue();
    }

    private void advanceClocks(long monotonicMillis, long wallMillis) {
        now = new SuspendAwareInstant(
                now.nanos() + TimeUnit.MILLISECONDS.toNanos(monotonicMillis), now.millis() + wallMillis);
    }
}
