package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.Stage.describe;
import static dev.quorumgate.state.apply.Stage.end;
import static dev.quorumgate.state.apply.Stage.start;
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
    private static final ScheduleSpec HOURLY = ScheduleSpec.every(Duration.ofHours(1));

    private final Stage stage = new Stage();

    @AroundTheLimit
    void aStartIsRepeated(int off) {
        repeat(start(JOB, ""), Duration.ofSeconds(2).plusNanos(off));
        repeat(start(JOB, "99"), Duration.ofSeconds(20).plusNanos(off));
        repeat(start(JOB, "100"), Duration.ofMinutes(10).plusNanos(off));
    }

    @AroundTheLimit
    void anEndIsRepeated(int off) {
        repeat(end(JOB, "99", 1), Duration.ofSeconds(20).plusNanos(off));
        repeat(end(JOB, "100", 1), Duration.ofMinutes(10).plusNanos(off));
    }

    private void repeat(Command ping, Duration pause) {
        stage.run(ping);
        stage.after(pause, ping);
    }

    @AroundTheLimit
    void aRunTakesAllItsTime(int off) {
        run(JOB, Duration.ofHours(12).plusNanos(off));
        run(JOB, Duration.ofHours(24).plusNanos(off));
        run(key("etl", "instance", "new"), Duration.ofMinutes(1));
        run(key("quick"), Duration.ofMinutes(1));
        run(key("quick"), Duration.ofHours(1).plusNanos(off));
    }

    private void run(GroupingKey key, Duration time) {
        stage.run(start(key, ""));
        stage.after(time, end(key, "", 0));
    }

    @AroundTheLimit
    void aJobSlowsDown(int off) {
        repeat(end(JOB, "", 0), Duration.ofSeconds(500));
        stage.after(Duration.ofSeconds(700).plusNanos(off), end(JOB, "", 0));
    }

    @Test
    void startsPileUpAfterAnOvertakenOne() {
        stage.run(start(JOB, "old"));
        stage.after(Duration.ofMinutes(1), end(JOB, "", 0));
        stage.times(21, i -> start(JOB, "run" + i));
    }

    @Test
    void aJobThatIsNeverExpectedGoesWithItsGroup() {
        stage.replica.limitTrash(0);
        stage.run(describe(JOB, ScheduleSpec.every(Duration.ZERO)), new Command.Delete(JOB));
    }

    @Test
    void tooManyRunsAreOpen() {
        stage.rule("failed_when: 'rows_total > 0'");
        stage.times(1001, i -> start(JOB, "run" + i));
        stage.export("etl", 1);
    }

    /** Records the warning for an overlong grouping key, because its message is part of the state hash. */
    @AroundTheLimit
    void settingsHaveLongLabels(int off) {
        int rest = 1300 - key("etl", "path", "").encoded().length;
        stage.run(describe(key("etl", "path", "x".repeat(rest + off)), HOURLY));
    }

    /**
     * Records the warning for settings that would affect another team, because its message is part of the state hash.
     */
    @Test
    void settingsWouldApplyToAnotherTeam() {
        stage.run(
                TestRules.set("access: [{user: a, match: '{team=\"a\"}', may: [push, delete]}]"),
                describe(key("etl", "team", "b"), ScheduleSpec.by("0 3 * * *", "UTC")),
                new Command.Delete(key("etl", "team", "b")),
                new Command.Request(describe(key("etl", "team", "a"), HOURLY), List.of("a"), Optional.empty()));
    }

    /**
     * Records the same runs in log format 7 and in the newest format, because the two formats track runs differently.
     */
    @ParameterizedTest
    @ValueSource(ints = {LogFormat.BOUNDED_WORK, LogFormat.NEWEST})
    void aJobRunsInAFormat(int format) {
        stage.replica.useFormat(format);
        stage.replica.limitTrash(0);
        stage.rule("failed_when: ['step_sum > 5', 'step_count > 5', 'a > 0']");
        stage.run(
                post(JOB, "# TYPE step summary;step_sum 9;step_count 1"),
                post(JOB, "# TYPE step summary;step_sum 1;step_count 9"),
                post(JOB, "a 1;b 1;c 1;d 1"),
                post(JOB, "b 2"),
                post(JOB, "a 0"),
                post(JOB, "a 0"));
        repeat(end(JOB, "1", 1), Duration.ofMinutes(1));
        stage.run(TestRules.set("rules: [{match: '{job=\"etl\"}', expected_every: 1h}]"), new Command.Delete(JOB));
        stage.run(new Command.SetRules(Rules.NONE));
    }

    @Test
    void aConditionHasALongPattern() {
        stage.rule("failed_when: 'errors{step=~\"(extract|transform|load)-[0-9]+\"} > 0'");
        stage.run(post(JOB, "errors{step=\"load-1\"} 1;errors{step=\"other\"} 1"));
    }

    @AroundTheLimit
    void theLastSuccessIsInSecondsOrMilliseconds(int off) {
        stage.rule("expected_every: 1d, last_success: done, " + Stage.EXPIRES);
        stage.run(post(JOB, "done " + (100_000_000_000L + off)));
        stage.expire();
    }
}
