package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.Stage.keyed;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TotalsReplica.post;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.PushRules;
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
    private static final Command ONE_MORE = post(JOB, "# TYPE c counter;c 1");

    private final Stage stage = new Stage();

    @AroundTheLimit
    void aDeletionIsUndoneAfterADay(int off) {
        stage.run(ONE_MORE, new Command.Delete(JOB));
        stage.after(DAY.plusNanos(off), Command.Restore.of(List.of(JOB), PushRules.CHECKED));
    }

    @AroundTheLimit
    void anIdempotencyKeyReturnsAfterADay(int off) {
        stage.rule("aggregate: true");
        stage.run(keyed(ONE_MORE, 1));
        stage.after(DAY.plusNanos(off), keyed(ONE_MORE, 1));
    }

    @AroundTheLimit
    void refusalsFillTheirTableAfterADay(int off) {
        stage.run(new Command.NoteRefusal(JOB, "because", "host:1"));
        stage.after(DAY.plusNanos(off));
        stage.times(525, i -> new Command.NoteRefusal(key("job" + i / 21, "n", "n" + i), "because", "host:1"));
    }

    @AroundTheLimit
    void aSenderIsSilentForAnHour(int off) {
        stage.export("quiet", 0);
        stage.after(Duration.ofHours(1).plusNanos(off));
        IntStream.range(1, 4).forEach(i -> stage.export("busy", i));
        shrinkTo(new TableQuota(0, stage.replica.view().history().senders().bytes() - 1, 0));
    }

    @Test
    void theQuotaShrinksByMoreThanOneEntryCanForget() {
        stage.rule("aggregate: true");
        stage.times(3500, i -> keyed(ONE_MORE, i));
        stage.times(1400, i -> i % 2 == 0 ? post(key("job" + i), "m 1") : new Command.Delete(key("job" + (i - 1))));
        IntStream.range(0, 300).forEach(i -> stage.export("job" + i % 20, i));
        shrinkTo(new TableQuota(2000, 2000, 10));
        stage.export("job0", 0);
        stage.run(keyed(ONE_MORE, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9s", "11s", "199s", "201s"})
    void theExpiryClockTakesItsLongestStep(String expiry) {
        stage.rule("expire_after: " + expiry);
        stage.expire();
    }

    @AroundTheLimit
    void rulesAreSetIfTheyHaveAVersion(int off) {
        stage.rule("grace: 1h");
        Command change = new Command.SetRules(Rules.NONE, OptionalLong.of(1L + off));
        stage.run(change, change);
    }

    private void shrinkTo(TableQuota quota) {
        stage.replica.limitTables(quota);
        stage.replica.workOffBacklog();
    }
}
