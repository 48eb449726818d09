package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.raft.RaftProgress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthMonitorTest {
    @ParameterizedTest
    @CsvSource({"false, 2, false", "false, 3, true", "true, 29, false", "true, 30, true"})
    void applyThreadGetsLongerStallTimeoutWhileAwaitingStore(boolean awaitsStore, int seconds, boolean isStuck) {
        RaftProgress progress = new RaftProgress(
                Path.of("raft"),
                new RaftProgress.Stage(9, false),
                new RaftProgress.Stage(5, true),
                awaitsStore ? Optional.of(Path.of("live")) : Optional.empty());

        assertThat(HealthMonitor.isApplyStalled(progress, Duration.ofSeconds(seconds)))
                .isEqualTo(isStuck);
    }
}
