package dev.quorumgate.state.delta;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: one push cannot hold up everybody else's. */
@Tag("slow")
class DuplicateSeriesTest {
    private static final int LABELS = 10;
    private static final StateView MANY_SHAPES = withAGroupForEachSetOfLabelNames();

    /** Today's search is much cheaper for these pushes, but old entries must keep their results. */
    @Tag("long")
    @Test
    void entriesOfFormat6KeepTheirLimitOnComparisons() {
        StateView groups = MANY_SHAPES;
        List<Command.Push> pushes = IntStream.range(0, 400)
                .mapToObj(i -> (Command.Push) push("large" + i, 20))
                .toList();

        StateTransition all = CommandExecutor.apply(groups, old(1, List.of(new Command.PushGroups(pushes))));
        StateTransition few =
                CommandExecutor.apply(groups, old(1, List.of(new Command.PushGroups(pushes.subList(0, 10)))));
        StateTransition today = CommandExecutor.apply(groups, batch(groups, new Command.PushGroups(pushes)));

        assertThat(all.outcomes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(LegacyDuplicateSearch.TOO_MUCH));
        assertThat(today.outcomes()).containsExactly(Outcome.ACCEPTED);
        assertThat(few.outcomes()).containsExactly(Outcome.ACCEPTED);
        assertThat(all.next().seriesCount()).isEqualTo(groups.seriesCount() + 2); // the two times of the refused group
    }

    /** Two million lookups, or a comparison with the thousand groups. The test expects the latter, with the right result. */
    @Test
    void searchesByFamilyWhereThatIsCheaper() {
        StateView groups = MANY_SHAPES;
        StateTransition large = CommandExecutor.apply(groups, batch(groups, push("large", 2000)));
        StateView withLarge = large.next();

        StateTransition same = CommandExecutor.apply(
                withLarge,
                batch(
                        withLarge,
                        TestPushes.put(
                                TestPushes.key("large"),
                                TestPushes.family(
                                        "f", MetricType.GAUGE, metric(0, "kind", "of its own"), metric(-1)))));

        assertThat(large.outcomes()).containsExactly(Outcome.ACCEPTED);
        assertThat(same.outcomes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason())
                                .contains("group {job=\"large\",kind=\"of its own\"} holds this series"));
    }

    @Test
    void findsGroupsByAnyOfManySeries() {
        StateView groups = MANY_SHAPES;
        GroupingKey held = TestPushes.key("large", "l3", "v", "l7", "v");
        groups = CommandExecutor.apply(
                        groups,
                        batch(
                                groups,
                                TestPushes.post(
                                        held,
                                        TestPushes.family("f", MetricType.GAUGE, metric(1999, "kind", "of its own")))))
                .next();

        assertThat(CommandExecutor.apply(groups, batch(groups, push("large", 2000)))
                        .outcomes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason()).contains("group " + held + " holds this series"));
    }

    /** With many series and few groups, the search for duplicates looks at all groups, also at the one that is losing the family. */
    @Test
    void aPushRemovesAFamilyWithManySeries() {
        GroupingKey key = TestPushes.key("a", "kind", "of its own");
        Command other = TestPushes.put(TestPushes.key("b"), TestPushes.family("f", MetricType.GAUGE, metric(0)));
        StateView groups = CommandExecutor.apply(StateView.EMPTY, new Batch(0, 1, List.of(push("a", 40), other)))
                .next();

        for (Command removal :
                List.of(TestPushes.put(key), TestPushes.post(key, TestPushes.family("f", MetricType.GAUGE)))) {
            StateTransition step = CommandExecutor.apply(groups, batch(groups, removal));

            assertThat(step.outcomes()).containsExactly(Outcome.ACCEPTED);
            assertThat(step.next().family(key, "f")).isEmpty();
            assertThat(step.next().pushedSeriesCount()).isEqualTo(1);
        }
    }

    /** {@code job} and each subset of the other names. */
    private static StateView withAGroupForEachSetOfLabelNames() {
        List<Command> pushes = new ArrayList<>();
        for (int subset = 0; subset < 1 << LABELS; subset++) {
            Map<String, String> labels = new TreeMap<>(Map.of("job", "small"));
            for (int i = 0; i < LABELS; i++) {
                if ((subset >> i & 1) == 1) {
                    labels.put("l" + i, "v");
                }
            }
            pushes.add(TestPushes.put(
                    GroupingKey.of(labels),
                    TestPushes.family(
                            "f",
                            MetricType.GAUGE,
                            IntStream.range(0, 10)
                                    .mapToObj(i -> TestPushes.metric(1, "own", "x" + i))
                                    .toArray(PushedMetric[]::new))));
        }
        return CommandExecutor.apply(StateView.EMPTY, old(0, pushes)).next();
    }

    private static Batch old(long index, List<Command> commands) {
        return new Batch(index, 1, commands, LogFormat.RULES, OptionalLong.empty());
    }

    private static Batch batch(StateView before, Command command) {
        return new Batch(before.position().appliedIndex() + 1, 1, List.of(command));
    }

    private static Command push(String job, int series) {
        return TestPushes.put(
                TestPushes.key(job, "kind", "of its own"),
                TestPushes.family(
                        "f",
                        MetricType.GAUGE,
                        IntStream.range(0, series).mapToObj(i -> metric(i)).toArray(PushedMetric[]::new)));
    }

    /** With all label names. */
    private static PushedMetric metric(int number, String... more) {
        List<String> labels = new ArrayList<>(List.of(more));
        labels.addAll(List.of("series", "s" + number));
        for (int i = 0; i < LABELS; i++) {
            labels.addAll(List.of("l" + i, "v"));
        }
        return TestPushes.metric(1, labels.toArray(String[]::new));
    }
}
