package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.LargePushes.classicHistogram;
import static dev.quorumgate.state.apply.LargePushes.counter;
import static dev.quorumgate.state.apply.LargePushes.gauge;
import static dev.quorumgate.state.apply.LargePushes.gaugeFamilies;
import static dev.quorumgate.state.apply.LargePushes.groupPushes;
import static dev.quorumgate.state.apply.LargePushes.nativeHistogram;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TestPushes.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a request whose cost is proportional to its size is accepted, even if log format 7 rejects it, and that a
 * disproportionately expensive request is rejected with the cause.
 */
@Tag("slow")
class LargeRequestsTest {
    private static final Command AGGREGATE = TestRules.set("rules: [{match: '{}', aggregate: true}]");

    private final TestReplica replica = new TestReplica();

    LargeRequestsTest() {
        replica.expectLargeRequests();
        replica.useFormat(LogFormat.BOUNDED_WORK);
    }

    @Test
    void accepts1000NewGroupsWith100MetricsEach() {
        assertRejectedOnlyInFormat7(
                multiGroupPush(groupPushes(1000, i -> key("a", "instance", "i" + i), gaugeFamilies("n", 100))));

        assertThat(replica.view().pushedSeriesCount()).isEqualTo(100_000);
    }

    @Test
    void acceptsManyGroupsWithDifferentLabelNames() {
        replica.run(put(key("a"), gaugeFamilies("n", 40)));

        assertRejectedOnlyInFormat7(multiGroupPush(
                groupPushes(1000, i -> key("a", "instance", "i" + i, "l" + i % 5, "v"), gaugeFamilies("n", 40))));
    }

    @Test
    void accepts1000GroupsWith100RegexRules() {
        replica.run(regexRules());

        assertRejectedOnlyInFormat7(multiGroupPush(
                groupPushes(1000, i -> key("a", "repo", "org/team" + i % 100 + "/project" + i))));
    }

    @Test
    void acceptsAndRestoresGroupWithManyMetricNames() {
        assertRejectedOnlyInFormat7(put(key("a"), gaugeFamilies("n", 50_001)));
        replica.run(new Command.Delete(key("a")));

        assertThat(replica.run(TestPushes.restore(List.of(key("a")), PushPolicy.CHECKED)))
                .isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));
    }

    @Tag("long")
    @Test
    void acceptsPushThatNeedsDuplicateCheckForEverySeries() {
        replica.applyAll(groupPushes(100_000, i -> key("a", "instance", "s" + i), gauge("f", 1)));

        assertRejectedOnlyInFormat7(put(key("a"), gauge("f", 100_000, "instance")));
    }

    @Test
    void aggregatesManyHistogramsAndCounters() {
        replica.run(AGGREGATE);
        Command push = put(key("a"), classicHistogram("h", 12_000, 12), counter("c", 20_000));

        assertRejectedOnlyInFormat7(push);
        assertThat(replica.run(push)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void rejectsSmallRequestThatReplacesTooManyMetricNames() {
        replica.applyAll(groupPushes(4, i -> key("a", "i", "i" + i), gaugeFamilies("n", 16_000)));

        assertRejectedAsTooLarge(
                multiGroupPush(groupPushes(4, i -> key("a", "i", "i" + i))), "replaces have too many metric names");
    }

    @Test
    void rejectsLongLabelsTooExpensiveForRegexRules() {
        replica.run(regexRules());

        assertRejectedAsTooLarge(
                multiGroupPush(groupPushes(10, i -> key("a", "repo", "x".repeat(1000) + i))),
                "regular expressions in the rules");
    }

    @Test
    void rejectsSmallIncrementsToVeryLargeHistogramTotals() {
        replica.applyAll(List.of(
                AGGREGATE,
                put(key("a"), nativeHistogram("h", 80, 10_000)),
                put(key("a"), nativeHistogram("i", 80, 10_000))));

        assertRejectedAsTooLarge(
                put(key("a"), nativeHistogram("h", 80, 1), nativeHistogram("i", 80, 1)), "the totals that it adds to");
    }

    private void assertRejectedOnlyInFormat7(Command request) {
        assertThat(Outcome.Rejected.from(replica.run(request)).map(Outcome.Rejected::cause))
                .as("in format 7")
                .contains(Outcome.Cause.TOO_LARGE);
        replica.useFormat(LogFormat.NEWEST);
        assertThat(replica.run(request)).isEqualTo(Outcome.ACCEPTED);
    }

    private void assertRejectedAsTooLarge(Command request, String cause) {
        replica.useFormat(LogFormat.NEWEST);
        assertThat(replica.run(request).toString()).contains("TOO_LARGE", cause);
    }

    private static Command multiGroupPush(List<Command> pushes) {
        return new Command.Request(
                new Command.PushGroups(
                        pushes.stream().map(Command.Push.class::cast).toList()),
                List.of(),
                Optional.empty());
    }

    private static Command regexRules() {
        return TestRules.set(IntStream.range(0, 100)
                .mapToObj(i -> "- {match: '{repo=~\".*/team" + i + "/.*\"}', max_groups: 500}\n")
                .collect(Collectors.joining("", "rules:\n", "")));
    }
}
