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

    private StateView view = StateView.EMPTY;

    @Test
    void preservesPushAndFailureTimes() {
        assertThat(apply(NOW, importCommand(5, 3))).isEqualTo(Outcome.ACCEPTED);

        Group group = storedGroup();
        assertThat(group.pushTimeNanos()).isEqualTo(5);
        assertThat(group.failure().timeNanos()).isEqualTo(3);
        assertThat(view.position().timeNanos()).isEqualTo(NOW);
    }

    @Test
    void doesNotOverwriteNewerLocalPush() {
        apply(10, TestPushes.put(KEY, TestPushes.family("here", MetricType.GAUGE, TestPushes.metric(1))));

        Outcome outcome = apply(NOW, importCommand(9, 0));

        assertThat(outcome).isEqualTo(new Outcome.Accepted(0, Optional.of(new Hint.PushedSince())));
        assertThat(storedGroup().familyNames()).containsExactly("here");
        assertThat(apply(NOW, importCommand(10, 0))).isEqualTo(Outcome.ACCEPTED);
        assertThat(storedGroup().familyNames()).containsExactly("there");
    }

    @Test
    void clampsFutureTimestampsToCurrentTime() {
        apply(NOW, importCommand(NOW + 1, NOW + 1));

        assertThat(storedGroup().pushTimeNanos()).isEqualTo(NOW);
        assertThat(storedGroup().failure().timeNanos()).isEqualTo(NOW);
    }

    @Test
    void identicalImportIsIdempotent() {
        apply(NOW, importCommand(5, 3));
        long hash = view.position().stateHash();

        assertThat(apply(NOW, importCommand(5, 3))).isEqualTo(skippedOutcome(new Hint.Unchanged()));
        assertThat(view.position().stateHash()).isEqualTo(hash);
        assertThat(apply(NOW, importCommand(5, 7))).isEqualTo(Outcome.ACCEPTED);
        assertThat(storedGroup().failure().timeNanos()).isEqualTo(7);
        assertThat(apply(NOW, importCommand(new Command.ImportMetadata(5, 7), 2)))
                .as("other values")
                .isEqualTo(Outcome.ACCEPTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void skipsDeletedGroupEvenAfterTrashIsPurged(boolean byWipe) {
        long later = Duration.ofDays(400).toNanos();
        apply(NOW, importCommand(5, 0));
        apply(2 * NOW, byWipe ? new Command.Wipe() : new Command.Delete(KEY));

        assertThat(apply(later, importCommand(5, 0))).isEqualTo(skippedOutcome(new Hint.DeletedSince()));
        assertThat(apply(later, importCommand(2 * NOW - 1, 0))).isEqualTo(skippedOutcome(new Hint.DeletedSince()));
        assertThat(view.history().trash().byKey().isEmpty()).isTrue();
        assertThat(view.byKey().isEmpty()).isTrue();
        assertThat(apply(later, importCommand(2 * NOW + 1, 0)))
                .as("pushed there after the deletion")
                .isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void firstImportSkipsDeletedGroupByDefault() {
        apply(10, TestPushes.put(KEY, TestPushes.family("here", MetricType.GAUGE, TestPushes.metric(1))));
        apply(20, new Command.Delete(KEY));

        assertThat(apply(NOW, importCommand(5, 0))).isEqualTo(skippedOutcome(new Hint.DeletedSince()));
        assertThat(apply(NOW, importCommand(new Command.ImportMetadata(5, 0, true, false), 1)))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(storedGroup().familyNames()).containsExactly("there");
    }

    @Test
    void skipsExpiredGroupByDefault() throws Exception {
        apply(NOW, new Command.SetRules(RulesParser.parse("rules: [{match: '{}', expire_after: 1s}]")));
        apply(NOW, importCommand(5, 0));
        for (int tick = 0; tick < 1000 && !storedGroup().isExpired(); tick++) {
            apply(2 * NOW, new Command.Expire(view.rules().clock().nowNanos(), 1_000_000_000, List.of(KEY)));
        }

        assertThat(apply(3 * NOW, importCommand(5, 0))).isEqualTo(skippedOutcome(new Hint.DeletedSince()));
        assertThat(apply(3 * NOW, importCommand(new Command.ImportMetadata(5, 0, true, false), 1)))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(storedGroup().familyNames()).containsExactly("there");
    }

    @Test
    void rejectedImportCreatesNoGroup() {
        apply(
                10,
                TestPushes.put(
                        TestPushes.key("b"),
                        TestPushes.family(
                                "there",
                                MetricType.COUNTER,
                                TestPushes.metric(1).withType(MetricType.COUNTER))));

        assertThat(apply(NOW, importCommand(5, 0))).isInstanceOf(Outcome.Rejected.class);
        assertThat(view.byKey().get(KEY)).isNull();
    }

    @Test
    void olderLogFormatDoesNotTrackImportedGroups() {
        List<Command> commands =
                List.of(importCommand(5, 0), new Command.Delete(KEY), importCommand(5, 0), importCommand(5, 7));

        view = CommandExecutor.apply(view, new Batch(0, NOW, commands, LogFormat.RULES, OptionalLong.of(1 << 20)))
                .next();

        assertThat(storedGroup().failure().timeNanos()).isZero();
        assertThat(view.history().imports().byKeyHash().isEmpty()).isTrue();
    }

    private static Outcome skippedOutcome(Hint hint) {
        return new Outcome.Accepted(0, Optional.of(hint));
    }

    private Group storedGroup() {
        return Objects.requireNonNull(view.byKey().get(KEY));
    }

    private Outcome apply(long nanos, Command command) {
        StateTransition transition =
                CommandExecutor.apply(view, new Batch(view.position().appliedIndex() + 1, nanos, List.of(command)));
        view = transition.next();
        return transition.outcomes().get(0);
    }

    private static Command importCommand(long pushedAtNanos, long failedAtNanos) {
        return importCommand(new Command.ImportMetadata(pushedAtNanos, failedAtNanos), 1);
    }

    private static Command importCommand(Command.ImportMetadata times, int value) {
        Command command = TestPushes.put(KEY, TestPushes.family("there", MetricType.GAUGE, TestPushes.metric(value)));
        return ((Command.Push) command).asImport(times);
    }
}
