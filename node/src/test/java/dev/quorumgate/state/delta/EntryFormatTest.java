package dev.quorumgate.state.delta;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the gates of {@link EntryFormat} on which no recorded log entry depends, each in the last format without it and
 * the first format with it. {@code ExportFormatGatesTest} has the gates for OTLP exports.
 */
class EntryFormatTest {
    private static final GroupingKey KEY = GroupingKey.ofJob("etl");

    @ParameterizedTest(name = "format {0}")
    @CsvSource({"6, 2", "7, 1"})
    void retriedAdminPushCountsOnceFromFormat7(int format, double total) {
        ExportReplica node = new ExportReplica(0);
        node.replica.useFormat(format);
        node.replica.run(TestRules.set("rules: [{match: '{}', aggregate: true}]"));
        Command push = new Command.KeyedPush(
                (Command.Push) TestRules.put(KEY, "# TYPE calls_total counter\ncalls_total 1\n"), new UUID(1, 2));

        node.replica.run(push);
        node.replica.run(push);

        assertThat(node.total("etl", "calls_total").getCounter().getValue()).isEqualTo(total);
    }

    @Test
    void onlyFormat7LimitsGroupTo50000MetricNames() {
        StateView almostFull = apply(StateView.EMPTY, 6, pushNames(0, 49_999)).next();
        Command oneMore = pushNames(49_999, 50_000);
        Command twoMore = pushNames(49_999, 50_001);

        assertThat(apply(almostFull, 6, twoMore).outcomes()).containsExactly(Outcome.ACCEPTED);
        assertThat(apply(almostFull, 7, oneMore).outcomes()).containsExactly(Outcome.ACCEPTED);
        assertRejected(apply(almostFull, 7, twoMore), "50001 metric names, and the limit is 50000");
        assertThat(apply(almostFull, 8, twoMore).outcomes()).containsExactly(Outcome.ACCEPTED);
    }

    /** Reads the limit directly, because a group of that size takes too long to build. */
    @ParameterizedTest(name = "format {0}, {1} pushed names")
    @CsvSource({"6, 1, 2147483647", "7, 600000, 50000", "8, 1, 500000", "8, 600000, 600000"})
    void singlePushMayExceedMetricNameLimitFromFormat8(int format, int pushedNames, int limit) {
        EntryFormat entry = EntryFormat.of(StateView.EMPTY, batch(StateView.EMPTY, format, List.of()));

        assertThat(entry.metricNamesMax(pushedNames)).isEqualTo(limit);
    }

    /** Format 6 compares each of the small groups with all series of the large one, which has other grouping labels. */
    @Test
    void duplicateSearchHasItsOwnLimitBeforeFormat7() {
        StateView view = apply(StateView.EMPTY, 6, pushSeries(KEY, 50_000)).next();
        List<Command.Push> pushes = IntStream.range(0, 110)
                .mapToObj(i -> pushSeries(TestPushes.key("small", "shard", "s" + i), 30))
                .toList();

        assertThat(apply(view, 6, new Command.PushGroups(pushes.subList(0, 2))).outcomes())
                .containsExactly(Outcome.ACCEPTED);
        assertRejected(apply(view, 6, new Command.PushGroups(pushes)), LegacyDuplicateSearch.LIMIT_EXCEEDED_MESSAGE);
        assertThat(apply(view, 7, new Command.PushGroups(pushes)).outcomes()).containsExactly(Outcome.ACCEPTED);
    }

    @ParameterizedTest(name = "format {0}")
    @CsvSource({"8, ''", "9, rack-7"})
    void pingStoresItsHostFromFormat9(int format, String host) {
        Command ping = new Command.Ping(
                KEY,
                Command.Signal.EXIT,
                0,
                0,
                "",
                "rack-7",
                JobSettings.NONE,
                Reason.NONE,
                Reason.NONE,
                Reason.NONE,
                true,
                StoreLimits.UNLIMITED,
                "test");

        StateView view = apply(StateView.EMPTY, format, ping).next();

        assertThat(Objects.requireNonNull(view.byKey().get(KEY)).runs().pings().finishedRuns())
                .extracting(Run::host)
                .containsExactly(host);
    }

    private static Command pushNames(int from, int to) {
        return TestPushes.post(
                KEY,
                IntStream.range(from, to)
                        .mapToObj(i -> TestPushes.family("m" + i, MetricType.GAUGE, TestPushes.metric(1)))
                        .toArray(PushedFamily[]::new));
    }

    private static Command.Push pushSeries(GroupingKey key, int count) {
        PushedMetric[] series = IntStream.range(0, count)
                .mapToObj(i -> TestPushes.metric(1, "n", Integer.toString(i)))
                .toArray(PushedMetric[]::new);
        return (Command.Push) TestPushes.put(key, TestPushes.family("f", MetricType.GAUGE, series));
    }

    private static void assertRejected(StateTransition transition, String reason) {
        assertThat(transition.outcomes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason().text()).contains(reason));
    }

    private static StateTransition apply(StateView view, int format, Command command) {
        return CommandExecutor.apply(view, batch(view, format, List.of(command)));
    }

    private static Batch batch(StateView view, int format, List<Command> commands) {
        return new Batch(view.position().appliedIndex() + 1, 1, commands, format, OptionalLong.empty());
    }
}
