package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the upgrade to log format 13 brings back no failure or check that a deletion had ended. */
class UpgradedFailuresTest {
    private static final GroupingKey KEY = TestPushes.key("a", "instance", "db");

    private final TestReplica replica = new TestReplica();

    private List<JobAlert> alerts() {
        replica.applyEntry(List.of());
        replica.restart();
        return TestJobs.problems(
                        replica.view(),
                        Instant.ofEpochSecond(0, replica.view().position().timeNanos()))
                .alerts();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "each_group: true"})
    void onlyDeletionsAfterUpgradeKeepFailure(String setting) {
        replica.useFormat(LogFormat.CORRECTED_COUNTS);
        replica.run(
                TestRules.set("rules: [{match: '{}', failed_when: 'ok == 0', expected_every: 1h, " + setting + "}]"));
        replica.run(TestRules.put(KEY, "ok 0\n"));
        replica.run(new Command.Delete(KEY));
        replica.advanceTime(Duration.ofHours(5));

        replica.useFormat(LogFormat.LASTING_RUNS);
        assertThat(alerts()).isEmpty();
        replica.run(new Command.Delete(KEY));
        assertThat(alerts()).isEmpty();
        replica.run(TestRules.put(KEY, "other 1\n"));
        assertThat(alerts()).isEmpty();

        replica.run(TestRules.put(KEY, "ok 0\n"));
        replica.run(new Command.Delete(KEY));
        assertThat(alerts()).extracting(JobAlert::cause).containsExactly("condition");
    }
}
