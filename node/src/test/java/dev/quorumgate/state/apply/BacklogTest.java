package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.LargePushes.gauge;
import static dev.quorumgate.state.apply.LargePushes.gaugeFamilies;
import static dev.quorumgate.state.apply.LargePushes.groupPushes;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TestPushes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.log.MultiEntryCommandRunner;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selectors;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.state.view.Trash;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a command spanning several log entries has the effect of a single command, regardless of what happens
 * between the entries.
 */
@Tag("slow")
class BacklogTest {
    private static final int GROUPS = 4000;
    private static final GroupingKey LAST = keyOf(GROUPS - 1);
    private static final GroupSelector CI =
            Selectors.of(List.of(Selectors.matcher("job", LabelMatcher.Operator.EQUAL, "ci")));

    private final TestReplica replica = new TestReplica();

    @BeforeEach
    void storeGroups() {
        replica.applyAll(groupPushes(GROUPS, BacklogTest::keyOf, gaugeFamilies("n", 12)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"matchers", "keys", "wipe"})
    void largeDeletionSkipsConcurrentPushesAndIsFullyRestorable(String kind) {
        GroupingKey imported = keyOf(GROUPS - 2);
        replica.runBetweenEntries(step -> {
            replica.applyAll(List.of(
                    put(LAST, gauge("new", 1)),
                    put(keyOf(GROUPS), gauge("new", 1)),
                    ((Command.Push) put(imported, gauge("new", 1)))
                            .asImport(new Command.ImportMetadata(Long.MAX_VALUE, 0))));
            replica.restart();
        });

        Outcome outcome = replica.run(deleteCommand(kind));

        assertThat(outcome).isEqualTo(new Outcome.Accepted(GROUPS - 2, Optional.empty()));
        assertThat(storedKeys()).containsExactly(imported, LAST, keyOf(GROUPS));
        Set<Long> deletions = new TreeSet<>();
        replica.view().history().trash().byKey().forEachEntry((key, group) -> deletions.add(group.deletion()));
        assertThat(deletions).hasSize(1);

        replica.runBetweenEntries(step -> {});
        assertThat(replica.run(TestPushes.restore(allKeys().subList(0, GROUPS - 2), PushPolicy.CHECKED)))
                .isEqualTo(new Outcome.Restored(GROUPS - 2, 0, Reason.NONE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"matchers", "keys", "wipe"})
    void largeDeletionReportsGroupsThatDoNotFitInTrash(String kind) {
        replica.limitTrash(4 << 20);

        Outcome outcome = replica.run(deleteCommand(kind));

        Trash trash = replica.view().history().trash();
        assertThat(trash.bytes()).isBetween(4_000_000L, 4L << 20);
        assertThat(Hint.NotRestorable.countIn(outcome))
                .isEqualTo(GROUPS - trash.byKey().size());
    }

    @Test
    void reportsUnrestorableGroupsWhenLaterDeletionsFillTrash() {
        List<GroupingKey> others =
                IntStream.range(0, 300).mapToObj(i -> key("other" + i)).toList();
        replica.applyAll(groupPushes(others.size(), others::get, gaugeFamilies("n", 12)));
        replica.limitTrash(9 << 20);
        Outcome.Unfinished unfinished = (Outcome.Unfinished)
                replica.applyEntry(List.of(deleteCommand("matchers"))).get(0);
        others.forEach(key -> replica.run(new Command.Delete(key)));

        Outcome outcome = replica.run(new Command.Resume(unfinished.id()));

        int restorable = replica.view().history().trash().byKey().size() - others.size();
        assertThat(Hint.NotRestorable.countIn(outcome)).isPositive().isEqualTo(GROUPS - restorable);
    }

    @Test
    void deletesThousandGroupsInSingleLogEntry() {
        GroupSelector selector =
                Selectors.of(List.of(Selectors.matcher("run", LabelMatcher.Operator.MATCHES, "r10.*")));

        assertThat(replica.applyEntry(List.of(Command.DeleteMatching.asOfSequence(
                        replica.view().position().sequence(), selector, OptionalLong.of(1000)))))
                .containsExactly(new Outcome.Accepted(1000, Optional.empty()));
    }

    @Test
    void deletionSkipsGroupsCreatedAfterCountCheck() {
        Command counted =
                Command.DeleteMatching.asOfSequence(replica.view().position().sequence(), CI, OptionalLong.of(GROUPS));
        Command outdated = Command.DeleteMatching.asOfSequence(
                replica.view().position().sequence(), CI, OptionalLong.of(GROUPS + 1));
        replica.run(put(keyOf(GROUPS)));

        assertThat(replica.run(outdated)).isEqualTo(new Outcome.UnexpectedCount(GROUPS));
        assertThat(replica.run(counted)).isEqualTo(new Outcome.Accepted(GROUPS, Optional.empty()));
        assertThat(storedKeys()).containsExactly(keyOf(GROUPS));
    }

    @Test
    void leaderCompletesDeletionAfterProposingNodeStops() {
        Outcome.Unfinished unfinished = (Outcome.Unfinished)
                replica.applyEntry(List.of(new Command.Wipe())).get(0);
        replica.restart();

        replica.drainBacklog();

        assertThat(storedKeys()).isEmpty();
        assertThat(replica.run(new Command.Resume(unfinished.id())))
                .as("the answer for a node that was only slow")
                .isEqualTo(new Outcome.Accepted(GROUPS, Optional.empty()));
    }

    @Test
    void deletionKeepsInitialPermissionsWhenRulesChange() {
        replica.run(TestRules.set("access: [{user: ann, match: '{run=~\".*[0-7]\"}', may: [delete]}]"));
        Command request = new Command.Request(deleteCommand("matchers"), List.of("ann"), Optional.empty());
        assertThat(replica.applyEntry(List.of(request)).get(0)).isInstanceOf(Outcome.Unfinished.class);

        replica.run(TestRules.set("rules: []"));
        replica.restart();
        replica.drainBacklog();

        assertThat(storedKeys())
                .hasSize(GROUPS / 5)
                .allMatch(key -> key.toString().matches(".*[89]\"}"));
    }

    @Tag("long")
    @Test
    void defersDeletionWhileTooManyAreInProgress() {
        replica.applyAll(groupPushes(9000, i -> key("ci", "more", "m" + i), gaugeFamilies("n", 12)));
        for (int i = 0; i < Backlog.DELETIONS_MAX; i++) {
            replica.applyEntry(List.of(new Command.Wipe()));
        }
        int before = replica.view().byKey().size();

        assertThat(replica.applyEntry(List.of(new Command.Wipe()))).containsExactly(new Outcome.Deferred());
        assertThat(replica.view().byKey().size()).isEqualTo(before).isPositive();
    }

    @Test
    void appendFailureMidDeletionReportsUnknownOutcome() {
        for (String kind : List.of("keys", "wipe")) {
            CompletableFuture<Outcome> outcome = MultiEntryCommandRunner.run(
                    deleteCommand(kind),
                    replica::append,
                    later -> CompletableFuture.failedFuture(new NotAppendedException("there is no leader")));

            assertThatThrownBy(outcome::join)
                    .cause()
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining(
                            kind.equals("keys") ? "at least 500 of 4000 groups" : "will complete it automatically");
        }
    }

    @Test
    void permissionDenialMidDeletionReportsPartialProgress() {
        Command.SetRules denying = TestRules.set("access: [{user: ann, may: [scrape]}]");

        Outcome outcome = MultiEntryCommandRunner.run(deleteCommand("keys"), replica::append, later -> {
                    replica.run(denying);
                    return replica.append(new Command.Request(later, List.of("ann"), Optional.empty()));
                })
                .join();

        assertThat(outcome.toString()).contains("DENIED", "it was applied to 500 of 4000 groups");
        assertThat(storedKeys()).hasSize(GROUPS - 500);
    }

    @Test
    void zeroTrashLimitEmptiesLargeTrashIncrementally() {
        replica.run(new Command.Wipe());
        replica.run(put(key("other")));
        replica.limitTrash(0);

        replica.run(new Command.Delete(key("other")));
        assertThat(replica.view().history().trash().bytes()).isPositive();
        replica.restart();
        replica.drainBacklog();

        assertThat(replica.view().history().isEmpty()).isTrue();
        assertThat(replica.view().backlog().isEmpty()).isTrue();
    }

    @Test
    void usageOfNewRulesIncludesConcurrentGroupChanges() {
        Command.SetRules rules = TestRules.set(IntStream.range(0, 60)
                .mapToObj(i -> "- {match: '{run=~\".*" + i % 10 + "\"}', max_series: 1000000}\n")
                .collect(Collectors.joining("", "rules:\n", "")));
        Random random = new Random(1);
        List<Outcome> competing = new ArrayList<>();
        replica.runBetweenEntries(step -> {
            assertThat(replica.view().rules().version())
                    .as("the old rules apply")
                    .isZero();
            assertThat(replica.run(put(key("ci", "run", "x".repeat(5000)))).toString())
                    .contains("the grouping key has");
            competing.addAll(replica.applyEntry(List.of(TestRules.set("rules: []"))));
            for (int i = 0; i < 50; i++) {
                GroupingKey key = keyOf(random.nextInt(GROUPS + 100));
                replica.applyEntry(
                        List.of(random.nextBoolean() ? new Command.Delete(key) : put(key, gauge("n0", i + 1))));
            }
        });

        assertThat(replica.run(rules)).isEqualTo(Outcome.ACCEPTED);

        assertThat(competing).hasSizeGreaterThan(3).containsOnly(new Outcome.Deferred());
        assertThat(replica.view().rules().document()).isEqualTo(rules.rules());
        assertThat(replica.view().rules())
                .isEqualTo(TestStateViews.rebuild(replica.view()).rules());
    }

    @Test
    void rejectsRulesEditBasedOnOutdatedVersion() {
        Command.SetRules first = new Command.SetRules(
                TestRules.set("rules: [{match: '{}', expire_after: 1h}]").rules(), OptionalLong.of(0));
        Command.SetRules second =
                new Command.SetRules(TestRules.set("rules: []").rules(), OptionalLong.of(0));

        assertThat(replica.applyEntry(List.of(first, second, first)))
                .containsExactly(Outcome.ACCEPTED, new Outcome.RulesOutdated(), Outcome.ACCEPTED);
        assertThat(replica.view().rules().document()).isEqualTo(first.rules());
        assertThat(replica.run(new Command.SetRules(second.rules(), OptionalLong.of(1))))
                .isEqualTo(Outcome.ACCEPTED);
    }

    private Command deleteCommand(String kind) {
        return switch (kind) {
            case "matchers" ->
                Command.DeleteMatching.asOfSequence(replica.view().position().sequence(), CI, OptionalLong.empty());
            case "keys" -> new Command.DeleteGroups(allKeys());
            default -> new Command.Wipe();
        };
    }

    private List<GroupingKey> storedKeys() {
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));
        return keys;
    }

    private static List<GroupingKey> allKeys() {
        return IntStream.range(0, GROUPS).mapToObj(BacklogTest::keyOf).toList();
    }

    private static GroupingKey keyOf(int number) {
        return key("ci", "run", "r" + (10_000 + number));
    }
}
