package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.ScenarioReplica.withIdempotencyKey;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TotalsReplica.post;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Rules;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios that evict rows from the trash and from the tables of idempotency keys, refused pushes and senders.
 * {@code RecordFormats} records their logs as compatibility fixtures; they are not regular tests.
 */
class TableScenes {
    private static final GroupingKey JOB = key("etl");
    private static final Duration DAY = Duration.ofDays(1);
    private static final Command INCREMENT = post(JOB, "# TYPE c counter;c 1");

    private final ScenarioReplica stage = new ScenarioReplica();

    @BoundaryOffsets
    void restoresGroupNearEndOfTrashRetention(int offset) {
        stage.run(INCREMENT, new Command.Delete(JOB));
        stage.runAfter(DAY.plusNanos(offset), TestPushes.restore(List.of(JOB), PushPolicy.CHECKED));
    }

    @BoundaryOffsets
    void reusesIdempotencyKeyNearEndOfRetention(int offset) {
        stage.setRule("aggregate: true");
        stage.run(withIdempotencyKey(INCREMENT, 1));
        stage.runAfter(DAY.plusNanos(offset), withIdempotencyKey(INCREMENT, 1));
    }

    @BoundaryOffsets
    void overflowsRefusedPushTableAfterOneDay(int offset) {
        stage.run(new Command.RecordRefusal(JOB, Reason.of("because"), "host:1"));
        stage.runAfter(DAY.plusNanos(offset));
        stage.runBatched(
                525, i -> new Command.RecordRefusal(key("job" + i / 21, "n", "n" + i), Reason.of("because"), "host:1"));
    }

    @BoundaryOffsets
    void shrinksSenderTableWithSenderInactiveForOneHour(int offset) {
        stage.export("quiet", 0);
        stage.runAfter(Duration.ofHours(1).plusNanos(offset));
        IntStream.range(1, 4).forEach(i -> stage.export("busy", i));
        shrinkTablesTo(
                new TableQuota(0, stage.replica.view().history().senders().bytes() - 1, 0));
    }

    @Test
    void shrinksTablesAcrossSeveralLogEntries() {
        stage.setRule("aggregate: true");
        stage.runBatched(3500, i -> withIdempotencyKey(INCREMENT, i));
        stage.runBatched(
                1400, i -> i % 2 == 0 ? post(key("job" + i), "m 1") : new Command.Delete(key("job" + (i - 1))));
        IntStream.range(0, 300).forEach(i -> stage.export("job" + i % 20, i));
        shrinkTablesTo(new TableQuota(2000, 2000, 10));
        stage.export("job0", 0);
        stage.run(withIdempotencyKey(INCREMENT, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9s", "11s", "199s", "201s"})
    void advancesExpiryClockByMaxIncrementForVariousTtls(String expiry) {
        stage.setRule("expire_after: " + expiry);
        stage.expireGroups();
    }

    @BoundaryOffsets
    void setsRulesWithMatchingAndMismatchedExpectedVersion(int offset) {
        stage.setRule("grace: 1h");
        Command change = new Command.SetRules(Rules.NONE, OptionalLong.of(1L + offset));
        stage.run(change, change);
    }

    private void shrinkTablesTo(TableQuota quota) {
        stage.replica.limitTables(quota);
        stage.replica.drainBacklog();
    }
}
