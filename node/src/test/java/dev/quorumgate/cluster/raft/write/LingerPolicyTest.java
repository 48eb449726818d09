package dev.quorumgate.cluster.raft.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LingerPolicyTest {
    private static final Duration WAIT_PER_CLIENT = Duration.ofMillis(2);
    private long now;
    private final List<Duration> timers = new ArrayList<>();
    private final LingerPolicy policy =
            new LingerPolicy(WAIT_PER_CLIENT, () -> now, (delay, action) -> timers.add(delay));

    @Test
    void singleClientNeverWaits() {
        assertThat(shouldDelay(1, 0)).isFalse();
        policy.recordBatchSent();
        policy.recordBatchCompleted(1, 1, 0);
        assertThat(shouldDelay(1, 0)).isFalse();
    }

    @Test
    void waitsUntilClientsOfPreviousBatchPushAgain() {
        policy.recordBatchCompleted(3, 3, 1);
        assertThat(shouldDelay(1, 0)).isTrue();
        assertThat(shouldDelay(3, 0)).isTrue();
        assertThat(shouldDelay(4, 0)).isFalse();
        assertThat(timers).containsExactly(WAIT_PER_CLIENT.multipliedBy(3));
    }

    @Test
    void stopsWaitingForClientsAfterMaximumDelay() {
        policy.recordBatchCompleted(500, 500, 0);
        assertThat(shouldDelay(1, 0)).isTrue();
        now += LingerPolicy.SATURATED_WAIT_MAX.toNanos();
        assertThat(shouldDelay(1, 0)).isFalse();
    }

    @Test
    void leaderWaitsLongerAfterLargerBatches() {
        policy.recordBatchCompleted(3, 40, 0);

        assertThat(shouldDelay(2, 0)).isTrue();
        assertThat(shouldDelay(3, 0)).isFalse();
        assertThat(timers).containsExactly(Duration.ofMillis(40));
    }

    @Test
    void sendsNextBatchWhileSlowBatchIsStillInFlight() {
        policy.recordBatchSent();
        assertThat(shouldDelay(1, 1)).isTrue();
        now += LingerPolicy.OVERLAP_AFTER.toNanos();
        assertThat(shouldDelay(1, 1)).isFalse();
    }

    @Test
    void schedulesNewTimerIfDeadlineMovesEarlier() {
        policy.recordBatchSent();
        assertThat(shouldDelay(1, 1)).isTrue();
        policy.recordBatchCompleted(1, 1, 1);
        assertThat(shouldDelay(1, 0)).isTrue();
        assertThat(timers).containsExactly(LingerPolicy.OVERLAP_AFTER, WAIT_PER_CLIENT);
    }

    private boolean shouldDelay(int waiting, int inFlight) {
        return policy.shouldLinger(waiting, inFlight, () -> {});
    }
}
