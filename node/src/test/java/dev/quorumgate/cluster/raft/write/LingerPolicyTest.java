package dev.quorumgate.cluster.raft.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LingerPolicyTest {
    private static final Duration EACH = Duration.ofMillis(2);
    private long now;
    private final List<Duration> timers = new ArrayList<>();
    private final LingerPolicy linger = new LingerPolicy(EACH, () -> now, (delay, action) -> timers.add(delay));

    @Test
    void aSingleClientNeverWaits() {
        assertThat(holds(1, 0)).isFalse();
        linger.sent();
        linger.ended(1, 1, 0);
        assertThat(holds(1, 0)).isFalse();
    }

    @Test
    void waitsUntilTheClientsOfTheLastBatchAreBack() {
        linger.ended(3, 3, 1);
        assertThat(holds(1, 0)).isTrue();
        assertThat(holds(3, 0)).isTrue();
        assertThat(holds(4, 0)).isFalse();
        assertThat(timers).containsExactly(EACH.multipliedBy(3));
    }

    @Test
    void stopsWaitingForClientsThatDoNotReturn() {
        linger.ended(500, 500, 0);
        assertThat(holds(1, 0)).isTrue();
        now += LingerPolicy.SATURATED_WAIT_MAX.toNanos();
        assertThat(holds(1, 0)).isFalse();
    }

    @Test
    void theLeaderWaitsLongerForLargerBatches() {
        linger.ended(3, 40, 0);

        assertThat(holds(2, 0)).isTrue();
        assertThat(holds(3, 0)).isFalse();
        assertThat(timers).containsExactly(Duration.ofMillis(40));
    }

    @Test
    void overlapsASlowBatch() {
        linger.sent();
        assertThat(holds(1, 1)).isTrue();
        now += LingerPolicy.OVERLAP_AFTER.toNanos();
        assertThat(holds(1, 1)).isFalse();
    }

    @Test
    void aShortWaitDoesNotDependOnALongerTimer() {
        linger.sent();
        assertThat(holds(1, 1)).isTrue();
        linger.ended(1, 1, 1);
        assertThat(holds(1, 0)).isTrue();
        assertThat(timers).containsExactly(LingerPolicy.OVERLAP_AFTER, EACH);
    }

    private boolean holds(int waiting, int inFlight) {
        return linger.holds(waiting, inFlight, () -> {});
    }
}
