package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.TestPushes.family;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TestPushes.metric;
import static dev.quorumgate.state.apply.TestPushes.post;
import static dev.quorumgate.state.apply.TestPushes.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.MultiEntryCommandRunner;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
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

    private StateView view = StateView.EMPTY;
    private Duration time = Duration.ofDays(1);
    private long trashBytesMax = Long.MAX_VALUE;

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
    void restoresGroupWithOriginalTimestamps(Command deletion) {
        applyOnePerSecond(
                put(A, GAUGE),
                post(A, family("n", MetricType.COUNTER, metric(2))),
                TestPushes.failure(A, "because"),
                put(B, GAUGE));
        StateView before = view;
        applyOnePerSecond(deletion);
        assertThat(view.byKey().get(A)).isNull();

        assertThat(restore(A)).isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));

        for (String name : List.of("m", "n", "push_time_seconds", "push_failure_time_seconds")) {
            GroupFamily old = before.family(A, name).orElseThrow();
            assertThat(view.family(A, name).orElseThrow())
                    .extracting(GroupFamily::family, GroupFamily::pushedAtNanos)
                    .containsExactly(old.family(), old.pushedAtNanos());
        }
        assertThat(view.history().jobs().get("a"))
                .isNotNull()
                .isEqualTo(before.history().jobs().get("a"));
        assertThat(view.history().trash().byKey().get(A)).isNull();
    }

    @Test
    void restoreDoesNotOverwriteNewerPush() {
        applyOnePerSecond(put(A, GAUGE), new Command.Wipe(), put(A));
        long digest = view.groupDigest(A);

        assertThat(restore(A).reason().text()).contains("pushed again");
        assertThat(view.groupDigest(A)).isEqualTo(digest);
    }

    @Test
    void refusedPushDoesNotPreventRestoringDeletedGroup() {
        applyOnePerSecond(
                put(A, GAUGE),
                new Command.Wipe(),
                TestPushes.failure(A, "x"),
                new Command.Wipe(),
                TestPushes.failure(A, "y"));

        assertThat(restore(A).groups()).isOne();
        assertThat(view.family(A, "m")).isPresent();
    }

    @Test
    void restoreLeavesConflictingGroupInTrash() {
        applyOnePerSecond(
                put(A, GAUGE), put(B), new Command.Wipe(), put(key("c"), family("m", MetricType.COUNTER, metric(1))));

        Outcome.Restored result = restore(A, B);

        assertThat(result.groups()).isOne();
        assertThat(result.reason().text()).contains("{job=\"a\"}", "counter");
        assertThat(view.byKey().get(A)).isNull();
        applyOnePerSecond(new Command.Delete(key("c")));
        assertThat(restore(A).groups()).isOne();
    }

    @Test
    void restoreRespectsGroupLimit() {
        applyOnePerSecond(
                put(A),
                put(B),
                new Command.Wipe(),
                new Command.Restore(List.of(A, B), true, new StoreLimits(1, StoreLimits.NONE)));

        assertThat(view.byKey().size()).isOne();
    }

    @Test
    void purgesGroupAndJobHistoryAfterOneDay() {
        applyOnePerSecond(put(A), put(B), new Command.Wipe());
        time = time.plusHours(23);
        assertThat(restore(A).groups()).isOne();

        time = time.plusHours(1);

        assertThat(restore(B).reason().text()).contains("not in the trash");
        assertThat(view.history().jobs().get("a")).isNotNull();
        assertThat(view.history().jobs().get("b")).isNull();
    }

    @Test
    void evictsOldestDeletionWhenFull() {
        applyOnePerSecond(put(A, GAUGE), put(B, GAUGE), new Command.Delete(B));
        trashBytesMax = view.history().trash().bytes();

        applyOnePerSecond(new Command.Delete(A));

        assertThat(restore(B).groups()).isZero();
        assertThat(restore(A).groups()).isOne();
    }

    @Test
    void groupLargerThanTrashEvictsNothing() {
        applyOnePerSecond(put(A, GAUGE), put(B), new Command.Delete(B));
        trashBytesMax = view.history().trash().bytes();

        applyOnePerSecond(new Command.Delete(A));

        assertThat(restore(A).groups()).isZero();
        assertThat(restore(B).groups()).isOne();
    }

    @Test
    void lowerSizeLimitEvictsNothingUntilGroupIsDeleted() {
        applyOnePerSecond(put(A, GAUGE), new Command.Wipe());
        trashBytesMax = 0;

        applyOnePerSecond(new Command.Wipe(), new Command.Delete(B), put(B));

        assertThat(restore(A).groups()).isOne();
    }

    @Test
    void wipeWithZeroSizeLimitLeavesEmptyState() {
        applyOnePerSecond(put(A, GAUGE), put(B), new Command.Delete(B));
        trashBytesMax = 0;

        applyOnePerSecond(new Command.Wipe());

        assertThat(view.history().isEmpty()).isTrue();
        assertThat(view.position().stateHash()).isZero();
    }

    @Test
    void restoresManyGroupsInSeveralCommands() {
        List<GroupingKey> keys =
                IntStream.range(0, 1200).mapToObj(i -> key("j" + i)).toList();
        keys.forEach(each -> applyOnePerSecond(put(each, GAUGE)));
        applyOnePerSecond(new Command.Wipe());
        long index = view.position().appliedIndex();

        Outcome.Restored result = (Outcome.Restored)
                MultiEntryCommandRunner.run(TestPushes.restore(keys, PushPolicy.CHECKED), this::append, this::append)
                        .join();

        assertThat(result).isEqualTo(new Outcome.Restored(1200, 0, Reason.NONE));
        assertThat(view.position().appliedIndex()).isEqualTo(index + 3);
    }

    private Outcome.Restored restore(GroupingKey... keys) {
        return (Outcome.Restored) applyOnePerSecond(new Command.Restore(List.of(keys), true, StoreLimits.UNLIMITED));
    }

    private CompletableFuture<Outcome> append(Command command) {
        return CompletableFuture.completedFuture(applyOnePerSecond(command));
    }

    private Outcome applyOnePerSecond(Command... commands) {
        Outcome lastOutcome = Outcome.ACCEPTED;
        for (Command command : commands) {
            time = time.plusSeconds(1);
            StateTransition transition = CommandExecutor.apply(
                    view,
                    new Batch(
                            view.position().appliedIndex() + 1,
                            time.toNanos(),
                            List.of(command),
                            LogFormat.HISTORY,
                            OptionalLong.of(trashBytesMax)));
            view = transition.next();
            lastOutcome = transition.outcomes().get(0);
        }
        return lastOutcome;
    }
}
