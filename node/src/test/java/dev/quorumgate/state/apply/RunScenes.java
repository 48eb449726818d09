package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.ScenarioReplica.exitPing;
import static dev.quorumgate.state.apply.ScenarioReplica.settingsPing;
import static dev.quorumgate.state.apply.ScenarioReplica.startPing;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TotalsReplica.post;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Boundary scenarios for pings, failure conditions and run counters. {@code RecordFormats} records their logs as
 * compatibility fixtures; they are not regular tests.
 */
class RunScenes {
    private static final GroupingKey JOB = key("etl");
    private static final ScheduleSpec HOURLY = ScheduleSpec.ofInterval(Duration.ofHours(1));

    private final ScenarioReplica stage = new ScenarioReplica();

    @BoundaryOffsets
    void repeatsStartPingNearEndOfRetryWindow(int offset) {
        sendTwice(startPing(JOB, ""), Duration.ofSeconds(2).plusNanos(offset));
        sendTwice(startPing(JOB, "99"), Duration.ofSeconds(20).plusNanos(offset));
        sendTwice(startPing(JOB, "100"), Duration.ofMinutes(10).plusNanos(offset));
    }

    @BoundaryOffsets
    void repeatsExitPingNearEndOfRetryWindow(int offset) {
        sendTwice(exitPing(JOB, "99", 1), Duration.ofSeconds(20).plusNanos(offset));
        sendTwice(exitPing(JOB, "100", 1), Duration.ofMinutes(10).plusNanos(offset));
    }

    private void sendTwice(Command ping, Duration gap) {
        stage.run(ping);
        stage.runAfter(gap, ping);
    }

    @BoundaryOffsets
    void finishesRunNearMaxDuration(int offset) {
        reportRun(JOB, Duration.ofHours(12).plusNanos(offset));
        reportRun(JOB, Duration.ofHours(24).plusNanos(offset));
        reportRun(key("etl", "instance", "new"), Duration.ofMinutes(1));
        reportRun(key("quick"), Duration.ofMinutes(1));
        reportRun(key("quick"), Duration.ofHours(1).plusNanos(offset));
    }

    private void reportRun(GroupingKey key, Duration duration) {
        stage.run(startPing(key, ""));
        stage.runAfter(duration, exitPing(key, "", 0));
    }

    @BoundaryOffsets
    void increasesIntervalBetweenRuns(int offset) {
        sendTwice(exitPing(JOB, "", 0), Duration.ofSeconds(500));
        stage.runAfter(Duration.ofSeconds(700).plusNanos(offset), exitPing(JOB, "", 0));
    }

    @Test
    void startsManyRunsWhileOlderRunIsUnfinished() {
        stage.run(startPing(JOB, "old"));
        stage.runAfter(Duration.ofMinutes(1), exitPing(JOB, "", 0));
        stage.runBatched(21, i -> startPing(JOB, "run" + i));
    }

    @Test
    void deletesLastGroupOfJobWithDisabledSchedule() {
        stage.replica.limitTrash(0);
        stage.run(settingsPing(JOB, ScheduleSpec.ofInterval(Duration.ZERO)), new Command.Delete(JOB));
    }

    @Test
    void exceedsLimitOfUnfinishedRuns() {
        stage.setRule("failed_when: 'rows_total > 0'");
        stage.runBatched(1001, i -> startPing(JOB, "run" + i));
        stage.export("etl", 1);
    }

    /** Records the warning for an overlong grouping key, because its message is part of the state hash. */
    @BoundaryOffsets
    void sendsPingSettingsWithGroupingKeyNearLengthLimit(int offset) {
        int paddingLength = 1300 - key("etl", "path", "").encoded().length;
        stage.run(settingsPing(key("etl", "path", "x".repeat(paddingLength + offset)), HOURLY));
    }

    /**
     * Records the warning for settings that would affect another team, because its message is part of the state hash.
     */
    @Test
    void sendsPingSettingsThatWouldAffectAnotherTeam() {
        stage.run(
                TestRules.set("access: [{user: a, match: '{team=\"a\"}', may: [push, delete]}]"),
                settingsPing(key("etl", "team", "b"), ScheduleSpec.ofCron("0 3 * * *", "UTC")),
                new Command.Delete(key("etl", "team", "b")),
                new Command.Request(settingsPing(key("etl", "team", "a"), HOURLY), List.of("a"), Optional.empty()));
    }

    /**
     * Records the same runs in log format 7 and in the newest format, because the two formats track runs differently.
     */
    @ParameterizedTest
    @ValueSource(ints = {LogFormat.BOUNDED_WORK, LogFormat.NEWEST})
    void reportsRunsInOldAndNewestLogFormat(int format) {
        stage.replica.useFormat(format);
        stage.replica.limitTrash(0);
        stage.setRule("failed_when: ['step_sum > 5', 'step_count > 5', 'a > 0']");
        stage.run(
                post(JOB, "# TYPE step summary;step_sum 9;step_count 1"),
                post(JOB, "# TYPE step summary;step_sum 1;step_count 9"),
                post(JOB, "a 1;b 1;c 1;d 1"),
                post(JOB, "b 2"),
                post(JOB, "a 0"),
                post(JOB, "a 0"));
        sendTwice(exitPing(JOB, "1", 1), Duration.ofMinutes(1));
        stage.run(TestRules.set("rules: [{match: '{job=\"etl\"}', expected_every: 1h}]"), new Command.Delete(JOB));
        stage.run(new Command.SetRules(Rules.NONE));
    }

    @Test
    void evaluatesFailureConditionWithLongRegex() {
        stage.setRule("failed_when: 'errors{step=~\"(extract|transform|load)-[0-9]+\"} > 0'");
        stage.run(post(JOB, "errors{step=\"load-1\"} 1;errors{step=\"other\"} 1"));
    }

    @BoundaryOffsets
    void pushesLastSuccessAtBoundaryOfSecondsAndMilliseconds(int offset) {
        stage.setRule("expected_every: 1d, last_success: done, " + ScenarioReplica.SHORT_TTL);
        stage.run(post(JOB, "done " + (100_000_000_000L + offset)));
        stage.expireGroups();
    }
}
