package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that one job does not change another's series if one exports a histogram or summary over OTLP, and the other
 * pushes that name with the other type.
 */
class SharedNamesTest {
    private static final GroupingKey OTHER = GroupingKey.ofJob("other");
    private static final String SUMMARY = "# TYPE call summary\ncall{quantile=\"0.5\"} 2\ncall_sum 6\ncall_count 3\n";

    private static final String SUM_AND_COUNT = "# TYPE call summary\ncall_sum 6\ncall_count 3\n";

    private final ExportingJob etl = new ExportingJob();

    private void exportHistogram(List<Double> bounds) {
        assertThat(etl.exportNewRun(histogram("call", CUMULATIVE, histogramPoint(bounds, List.of(1, 3)))))
                .isEmpty();
    }

    private Outcome push(String body) {
        return etl.node.replica.run(TestRules.put(OTHER, body));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectsSummaryThatWouldLoseQuantiles(boolean hasBuckets) {
        exportHistogram(hasBuckets ? List.of(2.0) : List.of());
        var exported = etl.node.total("etl", "call");

        assertThat(push(SUMMARY))
                .isInstanceOf(Outcome.Rejected.class)
                .asString()
                .contains("is not a HISTOGRAM", "rename one of the two");
        assertThat(push(SUM_AND_COUNT)).isEqualTo(Outcome.ACCEPTED);
        etl.setRule("aggregate: true");
        assertThat(push(SUMMARY)).isInstanceOf(Outcome.Accepted.class);

        assertThat(etl.node.total("other", "call").getHistogram().getSampleCount())
                .isEqualTo(6);
        assertThat(etl.node.total("etl", "call")).isEqualTo(exported);
    }

    @Test
    void rejectsHistogramThatWouldConvertExportedSummary() {
        etl.exportNewRun(ExportingJob.summary("call"));

        assertThat(push("# TYPE call histogram\ncall_bucket{le=\"1\"} 1\ncall_sum 6\ncall_count 3\n"))
                .isInstanceOf(Outcome.Rejected.class)
                .asString()
                .contains("is not a SUMMARY");
        assertThat(push(SUMMARY)).isEqualTo(Outcome.ACCEPTED);
        assertThat(etl.node.total("etl", "call").hasSummary()).isTrue();
    }

    @Test
    void exportedHistogramLeavesPushedQuantiles() {
        push(SUMMARY);

        assertThat(etl.exportNewRun(histogram("call", CUMULATIVE, histogramPoint(List.of(2.0), List.of(1, 3)))))
                .containsExactly(Warning.Kind.NO_BUCKETS);

        assertThat(etl.node.total("other", "call").getSummary().getQuantileCount())
                .isOne();
        assertThat(push(SUMMARY)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void summariesConvertedBeforeUpgradeAreAcceptedOnceTheHistogramsAreDeleted() {
        TestReplica replica = etl.node.replica;
        GroupingKey second = GroupingKey.ofJob("second");
        replica.useFormat(LogFormat.CORRECTED_COUNTS);
        exportHistogram(List.of(2.0));
        push(SUMMARY);
        replica.run(TestRules.put(second, SUMMARY));
        replica.useFormat(LogFormat.NEWEST);

        for (GroupingKey holder : List.of(GroupingKey.ofJob("etl"), second)) {
            assertThat(push(SUMMARY)).asString().contains("delete the metric from all groups");
            replica.run(new Command.Delete(holder));
        }

        assertThat(push(SUMMARY)).isEqualTo(Outcome.ACCEPTED);
        assertThat(etl.node.total("other", "call").getSummary().getQuantileCount())
                .isOne();
    }

    @Test
    void pushedSummaryConvertsBucketlessHistogramAndKeepsTotalInFormat12() {
        etl.node.replica.useFormat(LogFormat.CORRECTED_COUNTS);
        exportHistogram(List.of());
        var created = etl.node.total("etl", "call").getHistogram().getCreatedTimestamp();

        assertThat(push(SUMMARY)).isEqualTo(Outcome.ACCEPTED);
        etl.node.replica.restart();
        exportHistogram(List.of());

        assertThat(etl.node.total("other", "call").getSummary().getQuantileCount())
                .isOne();
        assertThat(etl.node.total("etl", "call").getSummary().getSampleCount()).isEqualTo(4);
        assertThat(etl.node.total("etl", "call").getSummary().getCreatedTimestamp())
                .isEqualTo(created);
        assertThat(Objects.requireNonNull(etl.node.latestView().byName().get("call"))
                        .withheldCount())
                .isZero();
    }

    @Test
    void pushedSummaryLosesQuantilesIfExportedHistogramHasBucketsInFormat12() {
        etl.node.replica.useFormat(LogFormat.CORRECTED_COUNTS);
        exportHistogram(List.of(2.0));

        assertThat(push(SUMMARY))
                .isInstanceOf(Outcome.Accepted.class)
                .asString()
                .contains("only _count and _sum");
        assertThat(etl.node.total("etl", "call").getHistogram().getBucket(0).getCumulativeCount())
                .isOne();
        assertThat(etl.node.total("other", "call").getHistogram().getSampleCount())
                .isEqualTo(3);
    }

    @Test
    void pushedHistogramConvertsExportedSummaryToHistogramInFormat12() {
        etl.node.replica.useFormat(LogFormat.CORRECTED_COUNTS);
        etl.exportNewRun(ExportingJob.summary("call"));

        assertThat(
                        push(
                                "# TYPE call histogram\ncall_bucket{le=\"1\"} 1\ncall_bucket{le=\"+Inf\"} 3\ncall_sum 6\ncall_count 3\n"))
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(etl.node.total("etl", "call").getHistogram().getSampleSum()).isEqualTo(100);
    }

    @Test
    void rejectedPushDoesNotConvertExportedHistogramInFormat12() {
        etl.node.replica.useFormat(LogFormat.CORRECTED_COUNTS);
        exportHistogram(List.of());
        etl.exportNewRun(TestExports.gauge("size", 1));

        assertThat(push(SUMMARY + "# TYPE size counter\nsize 1\n")).isInstanceOf(Outcome.Rejected.class);
        assertThat(etl.node.total("etl", "call").hasHistogram()).isTrue();
    }

    @Test
    void pushedSummaryConflictsWithPushedHistogram() {
        etl.node.replica.run(TestRules.put(
                GroupingKey.ofJob("etl"),
                "# TYPE call histogram\ncall_bucket{le=\"+Inf\"} 3\ncall_sum 6\ncall_count 3\n"));

        assertThat(push(SUMMARY)).isInstanceOf(Outcome.Rejected.class);
    }

    @ParameterizedTest
    @CsvSource({"9, other, false", "10, other, true", "10, newcomer, false"})
    void acceptsSummariesAfterExportedHistogramIsDeleted(int formatBefore, String firstJob, boolean isAggregated) {
        ExportingJob job = new ExportingJob();
        TestReplica replica = job.node.replica;
        replica.useFormat(formatBefore);
        job.setRule("aggregate: " + isAggregated);
        job.exportNewRun(histogram("call", CUMULATIVE, histogramPoint(List.of(2.0), List.of(1, 3))));
        List.of("other", "second").forEach(name -> replica.run(TestRules.put(GroupingKey.ofJob(name), SUM_AND_COUNT)));
        replica.run(new Command.Delete(GroupingKey.ofJob("etl")));
        replica.restart();
        replica.useFormat(LogFormat.NEWEST);

        for (String name : List.of(firstJob, "second")) {
            assertThat(replica.run(TestRules.put(GroupingKey.ofJob(name), SUM_AND_COUNT)))
                    .isInstanceOf(Outcome.Accepted.class);
            assertThat(job.node.total(name, "call").getHistogram().getSampleCount())
                    .isEqualTo(isAggregated ? 6 : 3);
        }
    }

    @Test
    void summaryCoexistsWithPushedHistogramAfterExportIsDeletedInFormat12() {
        etl.node.replica.useFormat(LogFormat.CORRECTED_COUNTS);
        exportHistogram(List.of(2.0));
        etl.node.replica.run(TestRules.put(
                GroupingKey.ofJob("buckets"),
                "# TYPE call histogram\ncall_bucket{le=\"1\"} 3\ncall_sum 2\ncall_count 3\n"));
        push(SUMMARY);
        etl.node.replica.run(new Command.Delete(GroupingKey.ofJob("etl")));

        assertThat(push(SUMMARY)).isInstanceOf(Outcome.Accepted.class);
        assertThat(etl.node.total("buckets", "call").hasHistogram()).isTrue();
    }
}
