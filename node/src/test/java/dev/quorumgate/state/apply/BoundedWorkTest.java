package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.LargePushes.classicHistogram;
import static dev.quorumgate.state.apply.LargePushes.counter;
import static dev.quorumgate.state.apply.LargePushes.gauge;
import static dev.quorumgate.state.apply.LargePushes.gaugeFamilies;
import static dev.quorumgate.state.apply.LargePushes.groupPushes;
import static dev.quorumgate.state.apply.LargePushes.nativeHistogram;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TestPushes.post;
import static dev.quorumgate.state.apply.TestPushes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.Selectors;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that no log entry blocks the apply thread for long, regardless of the stored data. {@link TestReplica} measures
 * the work of each entry.
 */
@Tag("slow")
class BoundedWorkTest {
    private static final Command AGGREGATE = TestRules.set("rules: [{match: '{job=\"sum\"}', aggregate: true}]");
    private static final int NAMES = 50_000;
    private static final GroupingKey SUM = key("sum");

    private final TestReplica replica = new TestReplica();

    @Test
    void mixedGroupingLabelNamesDoNotSlowPushesOrExpiry() {
        replica.run(TestRules.set("rules: [{match: '{job=\"ci\"}', expire_after: 1s, keep_push_time: 0s}]"));
        replica.run(put(key("unrelated"), gauge("f", 1)));
        replica.run(put(key("ci"), gauge("f", 1)));
        replica.applyAll(groupPushes(700, i -> key("ci", "instance", "i" + i), gauge("f", 400)));
        long storeWork = replica.getAndResetWork();
        replica.restart();
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));

        long expired = 0;
        for (int i = 0; i < 3; i++) {
            long clock = replica.view().rules().clock().nowNanos();
            expired += ((Outcome.Accepted) replica.run(new Command.Expire(clock, 1_000_000_000, keys))).deletedGroups();
        }

        assertThat(expired).isEqualTo(701);
        assertThat(storeWork).as("steps for 280,000 series").isLessThan(280_000 * 4);
        assertThat(replica.getAndResetWork()).as("steps for 700 groups").isLessThan(700 * 300);
    }

    @Test
    void smallPushDoesNotScanLargeGroupOfSameJob() {
        replica.run(put(key("a"), gauge("f", 50_000, "instance")));
        replica.getAndResetWork();

        replica.applyAll(groupPushes(1000, i -> key("a", "instance", "other" + i), gauge("f", 1)));
        Outcome duplicate = replica.run(TestRules.put(key("a", "instance", "s31415"), "# TYPE f gauge\nf 1\n"));

        assertThat(replica.getAndResetWork()).isLessThan(1000 * 1000);
        assertThat(duplicate.toString()).contains("group {job=\"a\"} holds this series");
    }

    @Test
    void deletingLargeGroupWithDuplicatesAvoidsPerSeriesLookups() {
        PushedFamily[] duplicates = new PushedFamily[10];
        for (int i = 0; i < duplicates.length; i++) {
            replica.run(TestPushes.post(key("a"), gauge("f" + i, 20_000, "instance")));
            duplicates[i] = TestPushes.family("f" + i, MetricType.GAUGE, TestPushes.metric(1));
        }
        replica.run(TestPushes.putUnchecked(key("a", "instance", "s7"), duplicates));
        assertThat(replica.view().byName().get("f0")).matches(FamilyIndexEntry::hasDuplicateSeries);
        replica.getAndResetWork();

        replica.run(new Command.Delete(key("a")));

        assertThat(replica.getAndResetWork()).as("steps for 200,000 series").isLessThan(20_000);
    }

    @Test
    void acceptsVeryLargePushes() {
        replica.applyAll(groupPushes(100, i -> key("a", "instance", "i" + i), gauge("f", 10)));

        replica.applyAll(List.of(
                put(key("a"), gauge("f", 100_000, "instance")),
                put(key("a", "zone", "eu"), gauge("f", 200_000)),
                put(key("names"), gaugeFamilies("n", NAMES)),
                new Command.PushGroups(
                        castToPushes(groupPushes(1000, i -> key("many", "i", "i" + i), gaugeFamilies("n", 50))))));
        replica.run(new Command.Delete(key("names")));

        assertThat(replica.run(TestPushes.restore(List.of(key("names")), PushPolicy.CHECKED)))
                .isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));
    }

    @Test
    void acceptsManyFamiliesDespiteManyGroupingLabelSets() {
        List<String> labels = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            labels.addAll(List.of("l" + i, "v"));
            replica.run(put(key("other", "l" + i, "v")));
        }
        PushedFamily[] names = gaugeFamilies("n", 4000);
        replica.applyAll(groupPushes(6, i -> key("a", "instance", "i" + i), names));

        assertThat(replica.run(put(key("a", labels.toArray(String[]::new)), names)))
                .isEqualTo(Outcome.ACCEPTED);
        replica.run(put(key("a"), gaugeFamilies("m", NAMES)));
        assertThat(replica.run(put(key("a", labels.toArray(String[]::new)), gaugeFamilies("m", 20_000))))
                .isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void restoresGroupWhosePushExceededDefaultWorkLimit() {
        replica.applyAll(groupPushes(36_000, i -> key("a", "instance", "i" + i), gauge("f", 1)));
        replica.getAndResetWork();
        replica.applyAll(List.of(put(key("a"), gauge("f", 36_000, "instance"))));
        assertThat(replica.getAndResetWork()).isGreaterThan(EntryWorkLimiter.COMMAND_UNITS);
        replica.run(new Command.Delete(key("a")));

        assertThat(replica.run(TestPushes.restore(List.of(key("a")), PushPolicy.CHECKED)))
                .isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));
    }

    @Test
    void rolledBackPushesToLargeGroupCountTowardWorkLimit() {
        replica.run(put(key("a"), gaugeFamilies("n", 20_000)));
        replica.run(TestRules.set("rules: [{match: '{job=\"a\"}', max_series: 20000}]"));

        List<Outcome> refused = replica.applyEntry(Collections.nCopies(512, post(key("a"), gauge("another", 1))));
        List<Command> replacing = new ArrayList<>(List.of(put(key("b"), gaugeFamilies("m", 15_000))));
        replacing.addAll(Collections.nCopies(40, put(key("a"), gauge("only", 1))));

        assertThat(refused).contains(new Outcome.Deferred());
        assertThat(replica.applyEntry(replacing).subList(1, 41)).containsOnly(new Outcome.Deferred());
    }

    @Test
    void limitsGroupTo50000MetricNamesInLogFormat7() {
        replica.useFormat(LogFormat.BOUNDED_WORK);
        assertMetricNameLimit(NAMES);
    }

    @Tag("long")
    @Test
    void limitsGroupTo500000MetricNames() {
        replica.expectLargeRequests();
        assertMetricNameLimit(500_000);
    }

    private void assertMetricNameLimit(int names) {
        replica.run(put(key("a"), gaugeFamilies("n", names)));

        Outcome newNameOutcome = replica.run(post(key("a"), gauge("another", 1)));
        Outcome sameNameOutcome = replica.run(post(key("a"), gauge("n7", 2)));

        assertThat(newNameOutcome).isInstanceOfSatisfying(Outcome.Rejected.class, rejected -> {
            assertThat(rejected.cause()).isEqualTo(Outcome.Cause.TOO_LARGE);
            assertThat(rejected.reason().text()).contains("would have " + (names + 1) + " metric names");
        });
        assertThat(sameNameOutcome).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void atomicallyRejectsTooManyIncrementsToLargeTotal() {
        replica.run(AGGREGATE);
        replica.applyAll(List.of(put(SUM, nativeHistogram("h", 45, 10_000))));
        Command.Push addition = (Command.Push) put(SUM, nativeHistogram("h", 45, 1));
        long before = replica.view().groupDigest(SUM);

        Outcome outcome = replica.run(new Command.PushGroups(Collections.nCopies(150, addition)));

        assertThat(outcome).isInstanceOfSatisfying(Outcome.Rejected.class, rejected -> {
            assertThat(rejected.cause()).isEqualTo(Outcome.Cause.TOO_LARGE);
            assertThat(rejected.reason().text()).contains("send fewer groups or series at a time");
        });
        assertThat(replica.view().groupDigest(SUM)).isEqualTo(before);
        assertThat(replica.run(addition)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void aggregatesLargeCounterHistogramAndGaugePushes() {
        replica.run(AGGREGATE);
        PushedFamily[] counters =
                IntStream.range(0, 5).mapToObj(i -> counter("c" + i, 10_000)).toArray(PushedFamily[]::new);

        for (int i = 0; i < 2; i++) {
            replica.applyAll(List.of(
                    put(SUM, counters),
                    put(SUM, classicHistogram("h", 3000, 15), classicHistogram("i", 3000, 12)),
                    put(SUM, gauge("g", 15_000))));
        }

        assertThat(replica.view().pushedSeriesCount()).isEqualTo(71_000);
    }

    @Test
    void appliesCheapCommandWhileDeferringExpensiveCommands() {
        replica.run(AGGREGATE);
        replica.run(put(SUM, nativeHistogram("h", 90, 10_000)));
        List<Command> commands = new ArrayList<>(Collections.nCopies(100, put(SUM, nativeHistogram("h", 90, 1))));
        commands.add(put(key("light"), gauge("f", 10)));
        StateView before = replica.view();

        List<Outcome> outcomes = replica.applyEntry(commands);

        assertThat(outcomes.get(0)).isEqualTo(Outcome.ACCEPTED);
        assertThat(outcomes.subList(1, 100)).containsOnly(new Outcome.Deferred());
        assertThat(outcomes.get(100)).isEqualTo(Outcome.ACCEPTED);
        assertThat(replica.view().groupDigest(SUM))
                .as("a deferred push has no effect")
                .isEqualTo(
                        CommandExecutor.dryRun(before, commands.get(0)).next().groupDigest(SUM));
    }

    @Test
    void defersExcessCommandsOfOversizedLogEntry() {
        List<Outcome> outcomes =
                replica.applyEntry(groupPushes(5000, i -> key("a", "i", "i" + i), gaugeFamilies("n", 12)));

        assertThat(Collections.frequency(outcomes, Outcome.ACCEPTED))
                .isBetween(512, 4000)
                .isEqualTo(replica.view().byKey().size());
    }

    @Test
    void computesUsageOfManyRegexRulesWithinWorkLimit() {
        replica.applyAll(groupPushes(
                20_000, i -> key("build", "repo", "org/team" + i % 100 + "/project" + i % 300, "run", "r" + i)));
        Command.SetRules rules = TestRules.set(IntStream.range(0, 100)
                .mapToObj(i -> "- {match: '{repo=~\".*/team" + i + "/.*\"}', max_groups: 500}\n")
                .collect(Collectors.joining("", "rules:\n", "")));

        assertThat(replica.run(rules)).isEqualTo(Outcome.ACCEPTED);

        assertThat(replica.view().rules().usage()).hasSize(100).containsOnly(new ActiveRules.Usage(200, 200));
    }

    @Test
    void purgesExpiredTrashAndIdempotencyKeysIncrementally() {
        replica.run(AGGREGATE);
        Command addition = put(SUM, counter("c", 1));
        List<Command> additions = IntStream.range(0, 20_000)
                .<Command>mapToObj(i -> new Command.Request(addition, List.of(), Optional.of(new UUID(0, i))))
                .toList();
        replica.applyAll(additions);
        replica.applyAll(groupPushes(20_000, i -> key("j" + i)));
        replica.run(new Command.Wipe());
        replica.advanceTime(Duration.ofHours(25));
        replica.getAndResetWork();

        Outcome repeated = replica.run(additions.get(19_999));
        Outcome restored = replica.run(TestPushes.restore(List.of(key("j9999")), PushPolicy.CHECKED));

        assertThat(replica.getAndResetWork()).isLessThan(EntryWorkLimiter.SLICE_UNITS);
        assertThat(repeated).as("an old key no longer counts").isEqualTo(Outcome.ACCEPTED);
        assertThat(restored.toString()).contains("it is not in the trash");
        for (int i = 0; i < 100; i++) {
            replica.applyEntry(List.of());
        }
        assertThat(replica.view().history().trash().bytes()).isZero();
        assertThat(replica.view().history().jobs().size()).isOne();
        assertThat(replica.view().history().idempotencyKeys().byId().size()).isOne();
        replica.restart();
    }

    @Test
    void rejectsSelectorIfSingleMatchExceedsWorkLimit() {
        replica.run(put(key("a", "long", "x".repeat(1 << 20))));
        GroupSelector slow =
                Selectors.of(List.of(Selectors.matcher("long", LabelMatcher.Operator.MATCHES, ".*one.*two.*")));

        assertThatThrownBy(() ->
                        Selection.forCommand(slow).selectFrom(replica.view().byKey()))
                .hasMessageContaining("one very long label value");
    }

    private static List<Command.Push> castToPushes(List<Command> commands) {
        return commands.stream().map(Command.Push.class::cast).toList();
    }
}
