package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.ScenarioReplica.exitPing;
import static dev.quorumgate.state.apply.ScenarioReplica.startPing;
import static dev.quorumgate.state.apply.TestPushes.key;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios in which host names determine whether the run history of an expired or deleted group (its tombstone) is
 * kept. {@code RecordFormats} records their logs as compatibility fixtures; they are not regular tests.
 */
class GroupTombstoneScenes {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String CONTAINER = "0123456789ab";

    private final ScenarioReplica stage = new ScenarioReplica();

    @BeforeEach
    void setExpiryRule() {
        stage.setRule(ScenarioReplica.SHORT_TTL);
    }

    @BoundaryOffsets
    void newHostSucceedsAboutOneHourAfterContainerFails(int offset) {
        failSucceedAndEvict(hostKey(CONTAINER), HOUR.plusNanos(offset), hostKey("next"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0123456789a",
                "0123456789AB",
                "x-cdef01234567-y",
                "web-x7k2p",
                "web-x7k2",
                "web-x7k2pq",
                "web-xak2p",
                "web-x7k3p",
                "webx7k2p",
                "db-1"
            })
    void failsRunOnHostsWithGeneratedAndStableNames(String name) {
        failSucceedAndEvict(hostKey(name), HOUR, hostKey("next"));
    }

    @BoundaryOffsets
    void failsRunOnHostWithNameNearLengthLimit(int offset) {
        failSucceedAndEvict(hostKey("a".repeat(253 + offset)), HOUR, hostKey("next"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host",
                "hostname",
                "host_name",
                "pod",
                "pod_name",
                "k8s_pod_name",
                "container_id",
                "run",
                "run_id",
                "build",
                "build_id",
                "pid",
                "node",
                "table"
            })
    void failsRunWithContainerIdInVariousLabels(String label) {
        failSucceedAndEvict(key("etl", label, CONTAINER), HOUR, key("etl", label, "next"));
    }

    @ParameterizedTest
    @CsvSource({
        "a-29000000-aeiou, a-29000001-b4n8q",
        "a-29000000-aeiou, b-29000001-b4n8q",
        "a-19000000-aeiou, a-29000001-b4n8q",
        "a-2900000-aeiou, a-29000001-b4n8q",
        "a-290000000-aeiou, a-29000001-b4n8q",
        "a-29000000-aeio, a-29000001-b4n8q",
        "a-29000000-aeiouy, a-29000001-b4n8q",
        "a-29000000-12-aeiou, a-29000001-12-b4n8q",
        "a-29000000-12-aeiou, a-29000001-13-b4n8q"
    })
    void podOfSameOrDifferentCronJobSucceedsAfterFailure(String failed, String successful) {
        failSucceedAndEvict(hostKey(failed), Duration.ofMinutes(1), hostKey(successful));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node_name", "zone"})
    void podSucceedsOnAnotherNodeOrZoneAfterFailure(String label) {
        failSucceedAndEvict(
                key("etl", "name", "a-29000000-x7k2p", label, "1"),
                HOUR,
                key("etl", "name", "a-29000060-b4n8q", label, "2"));
    }

    @ParameterizedTest
    @CsvSource({"instance, 0", "instance, 5", "db, 5"})
    void expiresManyUnfinishedRunsAndOneSuccessfulRun(String label, int successIndex) {
        stage.runBatched(
                14,
                i -> i == successIndex
                        ? exitPing(key("etl", label, "a"), "", 0)
                        : startPing(hostKey("c" + (10 + i)), ""));
        stage.expireGroups();
        stage.run(exitPing(hostKey("c23"), "", 0), new Command.Delete(key("etl")));
    }

    @BoundaryOffsets
    void expiresGroupWithKeyNearLengthLimit(int offset) {
        stage.run(exitPing(hostKey("x".repeat(1000 + offset - hostKey("").encoded().length)), "", 1));
        stage.expireGroups();
    }

    @Test
    void jobBelowThresholdExportsAgainAfterGroupExpires() {
        stage.setRule("failed_when: 'rows_total < 5', " + ScenarioReplica.SHORT_TTL);
        stage.export("etl", 0);
        stage.expireGroups();
        stage.export("etl", 1);
    }

    @Test
    void podFailsAfterSuccessfulPodOfSameCronJob() {
        GroupingKey successful = hostKey("a-29000000-x7k2p");
        stage.run(exitPing(successful, "", 0), exitPing(hostKey("a-29000060-b4n8q"), "", 1));
        stage.runBatched(10, i -> exitPing(key("etl", "other", "o" + i), "", 0));
        stage.expireGroups();
    }

    @Test
    void userRemovesOnlyPermittedGroupTombstones() {
        stage.run(exitPing(hostKey("a"), "", 1), exitPing(hostKey("b"), "", 1));
        stage.expireGroups();
        stage.run(
                TestRules.set("access: [{user: a, match: '{instance!=\"b\"}', may: delete}]"),
                new Command.Request(new Command.Delete(key("etl")), List.of("a"), Optional.empty()));
    }

    @Test
    void overflowsGroupTombstoneTable() {
        stage.runBatched(900, i -> exitPing(key("job" + i, "path", "x".repeat(950)), "", i % 2));
        stage.expireGroups();
    }

    /**
     * Fails a run in one group, succeeds in another, and then evicts the successful group's tombstone with ten other
     * groups. The failed group's tombstone is also evicted if the success cleared its failure.
     */
    private void failSucceedAndEvict(GroupingKey failed, Duration gap, GroupingKey successful) {
        stage.run(exitPing(failed, "", 1));
        stage.expireGroups();
        stage.runAfter(gap, exitPing(successful, "", 0));
        stage.runBatched(10, i -> exitPing(key("etl", "other", "o" + i), "", 0));
        stage.expireGroups();
    }

    private static GroupingKey hostKey(String name) {
        return key("etl", "instance", name);
    }
}
