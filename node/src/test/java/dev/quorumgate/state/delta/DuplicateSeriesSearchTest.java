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

/** Tests that the duplicate series search is correct, and cheap enough that one push cannot stall other pushes. */
@Tag("slow")
class DuplicateSeriesSearchTest {
    private static final int LABELS = 10;
    private static final StateView ALL_LABEL_SETS = viewWithAllLabelSets();

    /**
     * Checks that old log entries keep their outcomes, although the current duplicate search is much cheaper for the
     * same pushes.
     */
    @Tag("long")
    @Test
    void logFormat6StillLimitsDuplicateSeriesSearch() {
        StateView view = ALL_LABEL_SETS;
        List<Command.Push> pushes = IntStream.range(0, 400)
                .mapToObj(i -> (Command.Push) push("large" + i, 20))
                .toList();

        StateTransition oldLarge =
                CommandExecutor.apply(view, format6Batch(1, List.of(new Command.PushGroups(pushes))));
        StateTransition oldSmall =
                CommandExecutor.apply(view, format6Batch(1, List.of(new Command.PushGroups(pushes.subList(0, 10)))));
        StateTransition current = CommandExecutor.apply(view, batch(view, new Command.PushGroups(pushes)));

        assertThat(oldLarge.outcomes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason().text())
                                .isEqualTo(LegacyDuplicateSearch.LIMIT_EXCEEDED_MESSAGE));
        assertThat(current.outcomes()).containsExactly(Outcome.ACCEPTED);
        assertThat(oldSmall.outcomes()).containsExactly(Outcome.ACCEPTED);
        assertThat(oldLarge.next().seriesCount()).isEqualTo(view.seriesCount() + 2); // the rejected group's time gauges
    }

    /**
     * Expects the search to compare the push with the thousand stored groups instead of making two million lookups, and
     * to return the correct result.
     */
    @Test
    void searchesByFamilyWhenCheaperThanPerSeriesLookups() {
        StateView view = ALL_LABEL_SETS;
        StateTransition large = CommandExecutor.apply(view, batch(view, push("large", 2000)));
        StateView withLarge = large.next();

        StateTransition duplicate = CommandExecutor.apply(
                withLarge,
                batch(
                        withLarge,
                        TestPushes.put(
                                TestPushes.key("large"),
                                TestPushes.family(
                                        "f", MetricType.GAUGE, metric(0, "kind", "of its own"), metric(-1)))));

        assertThat(large.outcomes()).containsExactly(Outcome.ACCEPTED);
        assertThat(duplicate.outcomes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason().text())
                                .contains("group {job=\"large\",kind=\"of its own\"} holds this series"));
    }

    @Test
    void detectsSingleDuplicateAmongManySeries() {
        StateView view = ALL_LABEL_SETS;
        GroupingKey ownerKey = TestPushes.key("large", "l3", "v", "l7", "v");
        view = CommandExecutor.apply(
                        view,
                        batch(
                                view,
                                TestPushes.post(
                                        ownerKey,
                                        TestPushes.family("f", MetricType.GAUGE, metric(1999, "kind", "of its own")))))
                .next();

        assertThat(CommandExecutor.apply(view, batch(view, push("large", 2000))).outcomes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason().text())
                                .contains("group " + ownerKey + " holds this series"));
    }

    /**
     * Covers many series in few groups, where the duplicate search visits every group, including the group whose family
     * is being removed.
     */
    @Test
    void pushCanRemoveFamilyWithManySeries() {
        GroupingKey key = TestPushes.key("a", "kind", "of its own");
        Command other = TestPushes.put(TestPushes.key("b"), TestPushes.family("f", MetricType.GAUGE, metric(0)));
        StateView view = CommandExecutor.apply(StateView.EMPTY, new Batch(0, 1, List.of(push("a", 40), other)))
                .next();

        for (Command removal :
                List.of(TestPushes.put(key), TestPushes.post(key, TestPushes.family("f", MetricType.GAUGE)))) {
            StateTransition transition = CommandExecutor.apply(view, batch(view, removal));

            assertThat(transition.outcomes()).containsExactly(Outcome.ACCEPTED);
            assertThat(transition.next().family(key, "f")).isEmpty();
            assertThat(transition.next().pushedSeriesCount()).isEqualTo(1);
        }
    }

    /** Returns a state with one group for each subset of the test's label names, in addition to {@code job}. */
    private static StateView viewWithAllLabelSets() {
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
        return CommandExecutor.apply(StateView.EMPTY, format6Batch(0, pushes)).next();
    }

    private static Batch format6Batch(long index, List<Command> commands) {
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

    /** Returns a series that has all of the test's label names. */
    private static PushedMetric metric(int number, String... extraLabels) {
        List<String> labels = new ArrayList<>(List.of(extraLabels));
        labels.addAll(List.of("series", "s" + number));
        for (int i = 0; i < LABELS; i++) {
            labels.addAll(List.of("l" + i, "v"));
        }
        return TestPushes.metric(1, labels.toArray(String[]::new));
    }
}
