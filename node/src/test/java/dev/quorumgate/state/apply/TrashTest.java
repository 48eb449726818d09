package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.TestPushes.family;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TestPushes.metric;
import static dev.quorumgate.state.apply.TestPushes.post;
import static dev.quorumgate.state.apply.TestPushes.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.MultiEntryCommandRunner;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that deleted groups are restored unchanged and never overwrite newer data, and that the trash respects its
 * retention period and size limit.
 */
class TrashTest {
    private static final GroupingKey A = key("a");
    private static final GroupingKey B = key("b");
    private static final PushedFamily GAUGE = family("m", MetricType.GAUGE, metric(1));

    private StateView groups = StateView.EMPTY;
    private Duration time = Duration.ofDays(1);
    private long room = Long.MAX_VALUE;

    static List<Command> deletions() {
        return List.of(
                new Command.Delete(A),
                new Command.DeleteGroups(List.of(A, A, key("none"))),
                new Command.Wipe(),
                new Command.DeleteMatching(
                        GroupSelector.ALL, OptionalLong.empty(), Selection.STEPS_MAX, OptionalLong.empty()));
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void restoresAGroupWithItsTimes(Command deletion) {
        apply(
                put(A, GAUGE),
                post(A, family("n", MetricType.COUNTER, metric(2))),
                TestPushes.failure(A, "because"),
                put(B, GAUGE));
        StateView before = groups;
        apply(deletion);
        assertThat(groups.byKey().get(A)).isNull();

        assertThat(restore(A)).isEqualTo(new Outcome.Restored(1, 0, ""));

        for (String name : List.of("m", "n", "push_time_seconds", "push_failure_time_seconds")) {
            GroupFamily old = before.family(A, name).orElseThrow();
            assertThat(groups.family(A, name).orElseThrow())
                    .extracting(GroupFamily::family, GroupFamily::pushedAtNanos)
                    .containsExactly(old.family(), old.pushedAtNanos());
        }
        assertThat(groups.history().jobs().get("a"))
                .isNotNull()
                .isEqualTo(before.history().jobs().get("a"));
        assertThat(groups.history().trash().byKey().get(A)).isNull();
    }

    @Test
    void neverReplacesANewerPush() {
        apply(put(A, GAUGE), new Command.Wipe(), put(A));
        long digest = groups.digest(A);

        assertThat(restore(A).reason()).contains("pushed again");
        assertThat(groups.digest(A)).isEqualTo(digest);
    }

    @Test
    void aRefusedPushNeitherBlocksNorReplacesTheDeletedGroup() {
        apply(
                put(A, GAUGE),
                new Command.Wipe(),
                TestPushes.failure(A, "x"),
                new Command.Wipe(),
                TestPushes.failure(A, "y"));

        assertThat(restore(A).groups()).isOne();
        assertThat(groups.family(A, "m")).isPresent();
    }

    @Test
    void aConflictingGroupStaysInTheTrash() {
        apply(put(A, GAUGE), put(B), new Command.Wipe(), put(key("c"), family("m", MetricType.COUNTER, metric(1))));

        Outcome.Restored result = restore(A, B);

        assertThat(result.groups()).isOne();
        assertThat(result.reason()).contains("{job=\"a\"}", "counter");
        assertThat(groups.byKey().get(A)).isNull();
        apply(new Command.Delete(key("c")));
        assertThat(restore(A).groups()).isOne();
    }

    @Test
    void aRestoreRespectsTheLimitsOfTheStore() {
        apply(
                put(A),
                put(B),
                new Command.Wipe(),
                new Command.Restore(List.of(A, B), true, new StoreLimits(1, StoreLimits.NONE)));

        assertThat(groups.byKey().size()).isOne();
    }

    @Test
    void forgetsAGroupAndItsJobAfterADay() {
        apply(put(A), put(B), new Command.Wipe());
        time = time.plusHours(23);
        assertThat(restore(A).groups()).isOne();

        time = time.plusHours(1);

        assertThat(restore(B).reason()).contains("not in the trash");
        assertThat(groups.history().jobs().get("a")).isNotNull();
        assertThat(groups.history().jobs().get("b")).isNull();
    }

    @Test
    void theOldestDeletionMakesRoom() {
        apply(put(A, GAUGE), put(B, GAUGE), new Command.Delete(B));
        room = groups.history().trash().bytes();

        apply(new Command.Delete(A));

        assertThat(restore(B).groups()).isZero();
        assertThat(restore(A).groups()).isOne();
    }

    @Test
    void aGroupThatCannotFitDisplacesNothing() {
        apply(put(A, GAUGE), put(B), new Command.Delete(B));
        room = groups.history().trash().bytes();

        apply(new Command.Delete(A));

        assertThat(restore(A).groups()).isZero();
        assertThat(restore(B).groups()).isOne();
    }

    @Test
    void onlyADeletionAppliesASmallerSize() {
        apply(put(A, GAUGE), new Command.Wipe());
        room = 0;

        apply(new Command.Wipe(), new Command.Delete(B), put(B));

        assertThat(restore(A).groups()).isOne();
    }

    @Test
    void nothingRemainsWithoutRoom() {
        apply(put(A, GAUGE), put(B), new Command.Delete(B));
        room = 0;

        apply(new Command.Wipe());

        assertThat(groups.history().isEmpty()).isTrue();
        assertThat(groups.position().stateHash()).isZero();
    }

    @Test
    void restoresManyGroupsInSeveralCommands() {
        List<GroupingKey> keys =
                IntStream.range(0, 1200).mapToObj(i -> key("j" + i)).toList();
        keys.forEach(each -> apply(put(each, GAUGE)));
        apply(new Command.Wipe());
        long index = groups.position().appliedIndex();

        Outcome.Restored result = (Outcome.Restored)
                MultiEntryCommandRunner.run(Command.Restore.of(keys, PushRules.CHECKED), this::append, this::append)
                        .join();

        assertThat(result).isEqualTo(new Outcome.Restored(1200, 0, ""));
        assertThat(groups.position().appliedIndex()).isEqualTo(index + 3);
    }

    private Outcome.Restored restore(GroupingKey... keys) {
        return (Outcome.Restored) apply(new Command.Restore(List.of(keys), true, StoreLimits.UNLIMITED));
    }

    private CompletableFuture<Outcome> append(Command command) {
        return CompletableFuture.completedFuture(apply(command));
    }

    private Outcome apply(Command... commands) {
        Outcome last = Outcome.ACCEPTED;
        for (Command command : commands) {
            time = time.plusSeconds(1);
            StateTransition step = CommandExecutor.apply(
                    groups,
                    new Batch(
                            groups.position().appliedIndex() + 1,
                            time.toNanos(),
                            List.of(command),
                            LogFormat.HISTORY,
                            OptionalLong.of(room)));
            groups = step.next();
            last = step.outcomes().get(0);
        }
        return last;
    }
}
