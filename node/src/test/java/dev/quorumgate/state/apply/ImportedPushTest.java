package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a group imported from another gateway keeps its timestamps, and never overwrites a newer local push. */
class ImportedPushTest {
    private static final GroupingKey KEY = TestPushes.key("a");
    private static final long NOW = 1_000_000;

    private StateView groups = StateView.EMPTY;

    @Test
    void keepsTheTimesOfPushes() {
        assertThat(apply(NOW, imported(5, 3))).isEqualTo(Outcome.ACCEPTED);

        Group group = group();
        assertThat(group.pushTimeNanos()).isEqualTo(5);
        assertThat(group.failure().timeNanos()).isEqualTo(3);
        assertThat(groups.position().timeNanos()).isEqualTo(NOW);
    }

    @Test
    void keepsAGroupThatWasPushedLater() {
        apply(10, TestPushes.put(KEY, TestPushes.family("here", MetricType.GAUGE, TestPushes.metric(1))));

        Outcome outcome = apply(NOW, imported(9, 0));

        assertThat(outcome).isEqualTo(new Outcome.Accepted(0, Optional.of(new Hint.PushedSince())));
        assertThat(group().familyNames()).containsExactly("here");
        assertThat(apply(NOW, imported(10, 0))).isEqualTo(Outcome.ACCEPTED);
        assertThat(group().familyNames()).containsExactly("there");
    }

    @Test
    void treatsAFutureTimeAsNow() {
        apply(NOW, imported(NOW + 1, NOW + 1));

        assertThat(group().pushTimeNanos()).isEqualTo(NOW);
        assertThat(group().failure().timeNanos()).isEqualTo(NOW);
    }

    @Test
    void changesNothingTheSecondTime() {
        apply(NOW, imported(5, 3));
        long hash = groups.position().stateHash();

        assertThat(apply(NOW, imported(5, 3))).isEqualTo(skipped(new Hint.Unchanged()));
        assertThat(groups.position().stateHash()).isEqualTo(hash);
        assertThat(apply(NOW, imported(5, 7))).isEqualTo(Outcome.ACCEPTED);
        assertThat(group().failure().timeNanos()).isEqualTo(7);
        assertThat(apply(NOW, imported(new Command.Times(5, 7), 2)))
                .as("other values")
                .isEqualTo(Outcome.ACCEPTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesAGroupDeletedLongAfterTheTrashHasForgottenIt(boolean byWipe) {
        long later = Duration.ofDays(400).toNanos();
        apply(NOW, imported(5, 0));
        apply(2 * NOW, byWipe ? new Command.Wipe() : new Command.Delete(KEY));

        assertThat(apply(later, imported(5, 0))).isEqualTo(skipped(new Hint.DeletedSince()));
        assertThat(apply(later, imported(2 * NOW - 1, 0))).isEqualTo(skipped(new Hint.DeletedSince()));
        assertThat(groups.history().trash().byKey().isEmpty()).isTrue();
        assertThat(groups.byKey().isEmpty()).isTrue();
        assertThat(apply(later, imported(2 * NOW + 1, 0)))
                .as("pushed there after the deletion")
                .isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void leavesAGroupDeletedThatWasNeverImported() {
        apply(10, TestPushes.put(KEY, TestPushes.family("here", MetricType.GAUGE, TestPushes.metric(1))));
        apply(20, new Command.Delete(KEY));

        assertThat(apply(NOW, imported(5, 0))).isEqualTo(skipped(new Hint.DeletedSince()));
        assertThat(apply(NOW, imported(new Command.Times(5, 0, true, false), 1)))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(group().familyNames()).containsExactly("there");
    }

    @Test
    void leavesAGroupExpired() throws Exception {
        apply(NOW, new Command.SetRules(RulesParser.parse("rules: [{match: '{}', expire_after: 1s}]")));
        apply(NOW, imported(5, 0));
        for (int step = 0; step < 1000 && !group().isExpired(); step++) {
            apply(2 * NOW, new Command.Expire(groups.rules().clock().nowNanos(), 1_000_000_000, List.of(KEY)));
        }

        assertThat(apply(3 * NOW, imported(5, 0))).isEqualTo(skipped(new Hint.DeletedSince()));
        assertThat(apply(3 * NOW, imported(new Command.Times(5, 0, true, false), 1)))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(group().familyNames()).containsExactly("there");
    }

    @Test
    void aRefusedImportLeavesNoGroup() {
        apply(
                10,
                TestPushes.put(
                        TestPushes.key("b"),
                        TestPushes.family(
                                "there",
                                MetricType.COUNTER,
                                TestPushes.metric(1).as(MetricType.COUNTER))));

        assertThat(apply(NOW, imported(5, 0))).isInstanceOf(Outcome.Rejected.class);
        assertThat(groups.byKey().get(KEY)).isNull();
    }

    @Test
    void entriesOfEarlierFormatsKeepTheirEffect() {
        List<Command> commands = List.of(imported(5, 0), new Command.Delete(KEY), imported(5, 0), imported(5, 7));

        groups = CommandExecutor.apply(groups, new Batch(0, NOW, commands, LogFormat.RULES, OptionalLong.of(1 << 20)))
                .next();

        assertThat(group().failure().timeNanos()).isZero();
        assertThat(groups.history().imports().byKeyHash().isEmpty()).isTrue();
    }

    private static Outcome skipped(Hint why) {
        return new Outcome.Accepted(0, Optional.of(why));
    }

    private Group group() {
        return Objects.requireNonNull(groups.byKey().get(KEY));
    }

    private Outcome apply(long nanos, Command command) {
        StateTransition step =
                CommandExecutor.apply(groups, new Batch(groups.position().appliedIndex() + 1, nanos, List.of(command)));
        groups = step.next();
        return step.outcomes().get(0);
    }

    private static Command imported(long pushedAtNanos, long failedAtNanos) {
        return imported(new Command.Times(pushedAtNanos, failedAtNanos), 1);
    }

    private static Command imported(Command.Times times, int value) {
        Command command = TestPushes.put(KEY, TestPushes.family("there", MetricType.GAUGE, TestPushes.metric(value)));
        return ((Command.Push) command).importedWith(times);
    }
}
