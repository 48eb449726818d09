package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a push to an aggregated group either produces the correct totals or is rejected with a reason. */
class TotalsTest {
    private static final GroupingKey KEY = TestPushes.key("a");

    private final TotalsReplica totals = new TotalsReplica();
    private final TestReplica replica = totals.replica;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `` | c_total{code=""} 5 | c_total 3 | c_total 8
            `` | c_total{a="",b="1"} 5;c_total{b="1"} 1 | c_total{b="1",c=""} 3 | c_total{b="1"} 9
            drop_labels: [s, instance] | c_total{s="1"} 1;c_total{s="2"} 2 | c_total{instance="x"} 4 | c_total 7
            `` | # TYPE h histogram;h_bucket{le="+Inf"} 2;h_sum 1 | # TYPE h histogram;h_sum 1;h_count 1 | h_bucket{le="+Inf"} 3;h_sum 2;h_count 3
            `` | x_sum -2;x_count 1 | x_sum 5;x_count 2 | x_sum 3;x_count 3
            `` | x_bucket{le="1"} 1;x_bucket{le="+Inf"} 2;x_sum 3 | # TYPE x histogram;x_bucket{le="1.0"} 1;x_sum 1;x_count 1 | x_bucket{le="1"} 2;x_bucket{le="+Inf"} 3;x_sum 4;x_count 3
            `` | x{quantile="0.5"} 4;x_sum 2;x_count 1 | x{quantile="0.5"} 3;x_sum 2;x_count 1 | x{quantile="0.5"} 3;x_count 2;x_sum 4
            gauges: {'x_*': last} | x_sum 2;x_count 1 | x_sum 5;x_count 2 | x_count 2;x_sum 5
            gauges: max | x_sum 2;x_count 1 | x_sum 5;x_count 2 | x_sum 7;x_count 3
            `` | file_count 4 | file_count 3 | file_count 3
            `` | # TYPE o_total counter;o_total 1;# TYPE o_created gauge;o_created 7 | o_total 1 | o_created 7;o_total 2
            `` | # TYPE o_total counter;o_total 1;# TYPE o_created gauge;o_created 1.7e9 | o_total 1 | o_total 2
            gauges: {'process_*': last, '*_peak_*': max, process_x: min, '*': sum} | g 6;a_peak_b 6;process_f 6;process_x 1 | g 2;a_peak_b 2;process_f 2;process_x 2 | a_peak_b 6;g 8;process_f 2;process_x 1
            `` | c_total 1e16 | c_total 1000001 | c_total 1.0000000001e+16
            """)
    void aggregatesPushesAccordingToRule(String settings, String first, String second, String expected) {
        totals.setRule("aggregate: true, " + settings);

        assertThat(List.of(totals.push(KEY, first), totals.push(KEY, second)))
                .allMatch(Outcome.Accepted.class::isInstance);

        assertThat(totals.samples()).containsExactly(expected.split(";", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            # TYPE h histogram;h_bucket{le="1"} 12;h_sum 1                          | neither _count nor
            # TYPE h histogram;h_bucket{le="1"} 12;h_bucket{le="+Inf"} 2;h_sum 1    | not cumulative
            # TYPE h histogram;h_bucket{le="1"} 12;h_count 2;h_sum 1                | _count is 2, but le="1" is 12
            # TYPE h histogram;h_bucket{le="1"} 1;h_bucket{le="+Inf"} 2;h_count 3   | _count is 3, but le="+Inf" is 2
            # TYPE h histogram;h_bucket{le="1"} 1;h_count 1                         | has no _sum
            # TYPE s summary;s_sum 1                                                | no _count
            h_bucket{le="1"} 12;h_bucket{le="+Inf"} 2;h_sum 1                       | not cumulative
            h_bucket{le="1"} 1;h_bucket{le="1.0"} 1;h_count 1;h_sum 1               | occurs twice
            h_bucket{le="one"} 1                                                    | not a number
            big_total 1                                                             | too few digits to grow by 1
            """)
    void rejectsInvalidIncrements(String push, String reason) {
        totals.setRule("aggregate: true");
        totals.push(KEY, "# TYPE h histogram;h_bucket{le=\"1\"} 2;h_sum 1;h_count 2;big_total 9007199254740992");
        List<String> before = totals.samples();

        assertThat(totals.push(KEY, push))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        refusal -> assertThat(refusal.reason().text()).contains(reason));

        assertThat(totals.samples()).isEqualTo(before).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            file_count 4                                                                   | file_count has no type
            x 1;# TYPE o_total counter;o_total 1;# TYPE o_created gauge;o_created 1.7e9    | o_created was taken for the creation time
            x 1;# TYPE named counter;named 1                                               | named is a counter
            """)
    void returnsHintForAmbiguousMetric(String push, String hint) {
        totals.setRule("aggregate: true, gauges: {named: last}");

        assertThat(totals.push(KEY, push).toString()).contains(hint);
    }

    @Test
    void emptyAndDroppedGroupingLabelsCreateNoExtraGroup() {
        totals.setRule("aggregate: true, drop_labels: session");

        totals.push(TestPushes.key("a", "instance", ""), "c_total 1");
        totals.push(TestPushes.key("a", "zone", ""), "c_total 2");
        totals.push(TestPushes.key("a", "session", "7"), "c_total 4");
        totals.push(TestPushes.key("a", "session", "8"), "c_total -1");

        assertThat(totals.samples()).containsExactly("c_total 7");
        assertThat(replica.view().byKey().size()).isEqualTo(1);
    }

    @Test
    void leaderMergesFormat6TotalsThatDifferByEmptyLabels() {
        List<Command> format6Commands = List.of(
                TestRules.set("rules: [{match: '{}', aggregate: true, gauges: {'g*': sum}}]"),
                TotalsReplica.post(KEY, "c_total{code=\"\"} 5;x_sum 1;x_count 1;g1 1"),
                TotalsReplica.post(KEY, "c_total 3;x_sum 1;x_count 1;g1 1"),
                TotalsReplica.post(TestPushes.key("a", "zone", ""), "c_total 2;d_total 1"));
        replica.setView(CommandExecutor.apply(
                        StateView.EMPTY, new Batch(1, 1, format6Commands, LogFormat.RULES, OptionalLong.of(0)))
                .next());
        assertThat(totals.samples())
                .containsExactly(
                        "c_total 3",
                        "c_total{code=\"\"} 5",
                        "g1 1",
                        "x_count 1",
                        "x_sum 1",
                        "c_total{zone=\"\"} 2",
                        "d_total{zone=\"\"} 1");

        totals.mergeEmptyLabels();

        assertThat(replica.view().byKey().size()).isEqualTo(1);
        assertThat(Objects.requireNonNull(replica.view().byKey().get(KEY)).pushTimeNanos())
                .isEqualTo(1);
        totals.push(KEY, "x_sum 1;x_count 1;g1 1");
        assertThat(totals.samples()).containsExactly("c_total 10", "d_total 1", "g1 2", "x_count 2", "x_sum 2");
    }

    @Test
    void idempotencyKeyAppliesOnlyToAggregatedPushes() {
        UUID id = new UUID(1, 2);
        Command.Push push = TotalsReplica.post(KEY, "c_total 1");
        totals.setRule("aggregate: true");
        totals.push(KEY, "c_total 5");
        replica.run(new Command.KeyedPush(push, id));
        replica.run(new Command.Request(push, List.of(), Optional.of(id)));
        assertThat(totals.samples()).containsExactly("c_total 6");

        totals.setRule("aggregate: false");
        replica.run(new Command.Request(push, List.of(), Optional.of(id)));

        assertThat(totals.samples()).containsExactly("c_total 1");
    }

    @Test
    void importIsAddedToTotalsOnceAndOnlyIfRequested() {
        totals.setRule("aggregate: true");
        totals.push(KEY, "c_total 1");

        for (long pushedAtNanos : List.of(5L, Long.MAX_VALUE)) {
            assertThat(rejectedImport(pushedAtNanos, false)).contains("--add-to-totals adds the imported counts");
        }
        assertThat(importCounter(5, true)).contains(Hint.OwnTotals.ADDED_TO);
        assertThat(importCounter(5, true)).contains(Hint.OwnTotals.IMPORTED_BEFORE);
        assertThat(importCounter(5, false)).contains(Hint.OwnTotals.IMPORTED_BEFORE);
        assertThat(totals.samples()).containsExactly("c_total 101");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatedImportOntoTotalsFailsOnlyIfItHasNewCounts(boolean addToTotals) {
        totals.setRule("aggregate: true");
        assertThat(importCounter(5, addToTotals)).isEmpty();
        assertThat(importCounter(6, addToTotals)).isEmpty();
        totals.push(KEY, "c_total 1");
        replica.restart();

        assertThat(importCounter(6, addToTotals)).contains(Hint.OwnTotals.IMPORTED_BEFORE);
        assertThat(rejectedImport(5, addToTotals)).contains("since its last import");
        assertThat(rejectedImport(7, addToTotals)).contains("since its last import");
        assertThat(rejectedImport(Long.MAX_VALUE, addToTotals)).contains("since its last import");
        assertThat(totals.samples()).containsExactly("c_total 101");
    }

    @Test
    void laterPushWinsImportOfAggregatedGroupWithoutCounts() {
        totals.setRule("aggregate: true");
        totals.push(KEY, "level 1");
        Command.Push source = TotalsReplica.post(KEY, "level 2");

        assertThat(replica.run(source.asImport(new Command.ImportMetadata(5, 0))))
                .isEqualTo(new Outcome.Accepted(0, Optional.of(new Hint.PushedSince())));
        totals.advanceSeconds(1);
        replica.run(source.asImport(new Command.ImportMetadata(Long.MAX_VALUE, 0)));
        assertThat(totals.samples()).containsExactly("level 2");
    }

    @Test
    void importInPreviousFormatKeepsTheLaterTotals() {
        replica.useFormat(LogFormat.CORRECTED_COUNTS);
        totals.setRule("aggregate: true");
        totals.push(KEY, "c_total 1");

        assertThat(importCounter(5, false)).contains(Hint.OwnTotals.KEPT);
        assertThat(importCounter(Long.MAX_VALUE, false)).contains(Hint.OwnTotals.REPLACED);
    }

    @ParameterizedTest
    @CsvSource({"zone, '', false", "session, 7, true"})
    void importMergedIntoAnotherGroupCountsOnce(String label, String value, boolean addToTotals) {
        GroupingKey source = TestPushes.key("a", label, value);
        totals.setRule("aggregate: true, drop_labels: session");
        totals.push(KEY, "c_total 1;level 9");

        for (boolean isAdded : List.of(addToTotals, false, true)) {
            replica.run(TotalsReplica.post(source, "c_total 100;level 5")
                    .asImport(new Command.ImportMetadata(5, 0, false, isAdded)));
            totals.mergeEmptyLabels();
        }

        assertThat(totals.samples()).containsExactly("c_total 101", "level 9");
    }

    @Test
    void unmergeableTotalDoesNotBlockMergingOtherTotals() {
        String histogram = "h_bucket{L,le=\"+Inf\"} 1;h_count{L} 1;h_sum{L} B;";
        StringBuilder text = new StringBuilder("# TYPE h histogram;");
        for (String series : List.of("p=\"1\" 1", "c=\"\",p=\"1\" NaN", "p=\"2\" 1", "c=\"\",p=\"2\" 1")) {
            String[] labelsAndSum = series.split(" ", 2);
            text.append(histogram.replace("L", labelsAndSum[0]).replace("B", labelsAndSum[1]));
        }
        totals.replica.run(TestRules.set("rules: []"));
        assertThat(totals.push(KEY, text.toString())).isEqualTo(Outcome.ACCEPTED);
        totals.setRule("aggregate: true");

        totals.mergeEmptyLabels();

        assertThat(totals.samples())
                .filteredOn(line -> line.startsWith("h_count"))
                .containsExactlyInAnyOrder("h_count{p=\"1\"} 1", "h_count{c=\"\",p=\"1\"} 1", "h_count{p=\"2\"} 2");
    }

    @ParameterizedTest
    @CsvSource({"false, APART, 3", "true, ADDED_TO, 1"})
    void importWithDroppedLabelsIsAggregatedOrReportedAsSeparate(boolean addToTotals, Hint.OwnTotals hint, int series) {
        totals.setRule("aggregate: true, drop_labels: id");

        Outcome outcome = replica.run(TotalsReplica.post(KEY, "c_total{id=\"1\"} 7;c_total{id=\"2\"} 3")
                .asImport(new Command.ImportMetadata(5, 0, false, addToTotals)));
        totals.push(KEY, "c_total 1");

        assertThat(outcome).isEqualTo(new Outcome.Accepted(0, Optional.of(hint)));
        assertThat(totals.samples()).hasSize(series).contains(addToTotals ? "c_total 11" : "c_total 1");
    }

    @Test
    void gaugeWildcardIgnoresUntypedMetricsWithTotalSuffix() {
        totals.setRule("aggregate: true, gauges: {'p_*': last, p_b_total: last}");

        totals.push(KEY, "p_a_total 5;p_b_total 5");
        totals.push(KEY, "p_a_total 3;p_b_total 3");

        assertThat(totals.samples()).containsExactly("p_a_total 8", "p_b_total 3");
    }

    private Outcome runImport(long pushedAtNanos, boolean addToTotals) {
        return replica.run(TotalsReplica.post(KEY, "c_total 100")
                .asImport(new Command.ImportMetadata(pushedAtNanos, 0, false, addToTotals)));
    }

    private String rejectedImport(long pushedAtNanos, boolean addToTotals) {
        return ((Outcome.Rejected) runImport(pushedAtNanos, addToTotals))
                .reason()
                .text();
    }

    private Optional<Hint> importCounter(long pushedAtNanos, boolean addToTotals) {
        return ((Outcome.Accepted) runImport(pushedAtNanos, addToTotals)).hint();
    }
}
