package dev.quorumgate.cluster.raft.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Checks that load alone causes no command timeout, and that load does not delay the timeout when the log is stalled.
 */
class CommandTimeoutPolicyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private boolean wasPaused;
    private final CommandTimeoutPolicy progress = new CommandTimeoutPolicy(TIMEOUT, at(0), any -> wasPaused);

    @Test
    void anEarlierWaitCountsOnlyWhileOtherCommandsWaitedForTheLog() {
        assertThat(progress.arrival(at(3600), Duration.ofSeconds(7))).isEqualTo(at(3600));

        progress.busy(at(3610), 1);

        assertThat(progress.arrival(at(3610), Duration.ofSeconds(7))).isEqualTo(at(3603));
    }

    @Test
    void aCommandGetsMoreTimeOnlyWhileTheLogGrows() {
        progress.busy(at(1), 10);
        assertThat(progress.timeout(at(1))).isEqualTo(TIMEOUT);

        progress.busy(at(2), 11);

        assertThat(progress.timeout(at(7))).isEqualTo(TIMEOUT.plus(CommandTimeoutPolicy.BEHIND_OTHERS));
        assertThat(progress.timeout(at(8))).isEqualTo(TIMEOUT);
    }

    @Test
    void entriesOfAnIdleTimeOrAPauseGiveNoMoreTime() {
        progress.busy(at(1), 10);
        progress.arrival(at(60), Duration.ZERO);
        progress.busy(at(60), 20);
        assertThat(progress.timeout(at(60))).isEqualTo(TIMEOUT);

        wasPaused = true;
        progress.busy(at(67), 30);
        assertThat(progress.timeout(at(67))).isEqualTo(TIMEOUT);
    }

    private static SuspendAwareInstant at(long seconds) {
        return new SuspendAwareInstant(Duration.ofSeconds(seconds).toNanos(), seconds * 1000);
    }
}
