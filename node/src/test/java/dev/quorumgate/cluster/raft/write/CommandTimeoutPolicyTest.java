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
    private final CommandTimeoutPolicy policy = new CommandTimeoutPolicy(TIMEOUT, instantAt(0), any -> wasPaused);

    @Test
    void earlierQueueTimeCountsOnlyWhileCommandsArePending() {
        assertThat(policy.recordArrival(instantAt(3600), Duration.ofSeconds(7))).isEqualTo(instantAt(3600));

        policy.recordBusy(instantAt(3610), 1);

        assertThat(policy.recordArrival(instantAt(3610), Duration.ofSeconds(7))).isEqualTo(instantAt(3603));
    }

    @Test
    void extendsTimeoutOnlyWhileLogGrows() {
        policy.recordBusy(instantAt(1), 10);
        assertThat(policy.currentTimeout(instantAt(1))).isEqualTo(TIMEOUT);

        policy.recordBusy(instantAt(2), 11);

        assertThat(policy.currentTimeout(instantAt(7))).isEqualTo(TIMEOUT.plus(CommandTimeoutPolicy.TIMEOUT_EXTENSION));
        assertThat(policy.currentTimeout(instantAt(8))).isEqualTo(TIMEOUT);
    }

    @Test
    void logGrowthWhileIdleOrPausedDoesNotExtendTimeout() {
        policy.recordBusy(instantAt(1), 10);
        policy.recordArrival(instantAt(60), Duration.ZERO);
        policy.recordBusy(instantAt(60), 20);
        assertThat(policy.currentTimeout(instantAt(60))).isEqualTo(TIMEOUT);

        wasPaused = true;
        policy.recordBusy(instantAt(67), 30);
        assertThat(policy.currentTimeout(instantAt(67))).isEqualTo(TIMEOUT);
    }

    private static SuspendAwareInstant instantAt(long seconds) {
        return new SuspendAwareInstant(Duration.ofSeconds(seconds).toNanos(), seconds * 1000);
    }
}
