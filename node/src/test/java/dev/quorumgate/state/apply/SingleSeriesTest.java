package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.rules.StoreLimits;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that individual series are updated, expired and restored without touching the rest of their group, however
 * large it is.
 */
class SingleSeriesTest {
    private static final GroupingKey KEY = TestPushes.key("a");
    private static final int SERIES_COUNT = 100_000;

    private final TotalsReplica totals = new TotalsReplica();
    private final TestReplica replica = totals.replica;

    @Test
    void aLargeMetricIsUpdatedAndRestoredWithinWorkLimit() {
        totals.setRule("aggregate: true");
        totals.push(
                TestPushes.key("a", "zone", "eu"), "c_total 1"); // so that new series are compared with another group
        for (int first = 0; first < SERIES_COUNT; first += 10_000) {
            assertThat(totals.push(KEY, sampleLines("c_total", first, first + 10_000)))
                    .isEqualTo(Outcome.ACCEPTED);
        }
        replica.getAndResetWork();

        totals.push(KEY, "c_total{n=\"5\"} 1;c_total{n=\"new\"} 1");
        assertThat(replica.getAndResetWork()).isLessThan(400);
        assertThat(totals.push(KEY, "c_total{zone=\"eu\"} 1").toString()).contains("was collected before");

        Outcome.SeriesChanged deleted = totals.delete(KEY, "c_total", "n=\"5");
        assertThat(deleted.series()).isEqualTo(11_111);
        totals.push(KEY, "c_total{n=\"5\"} 1");
        assertThat(totals.restore(KEY, deleted.deletionId())).isEqualTo(deleted);
        assertThat(replica.view().pushedSeriesCount()).isEqualTo(SERIES_COUNT + 2);
        assertThat(totals.samples()).contains("c_total{n=\"5\"} 3", "c_total{n=\"50\"} 1");
        assertThat(replica.view().history().trash().bytes()).isZero();
    }

    @Test
    void untypedSeriesAdoptTypeDeclaredByLaterPush() {
        totals.setRule("aggregate: true");
        totals.push(KEY, sampleLines("m", 0, 500));

        totals.push(KEY, "# TYPE m counter;m{n=\"1\"} 1");
        totals.push(KEY, "m{n=\"2\"} 2");

        assertThat(totals.samples())
                .contains("m{n=\"1\"} 2", "m{n=\"2\"} 3", "m{n=\"3\"} 1")
                .hasSize(500);
    }

    @Test
    void metricsPushedByPostExpireIndependently() {
        totals.push(KEY, "earlier 1");
        totals.advanceSeconds(60);
        totals.setRule("expire_series_after: 10s");
        totals.push(KEY, "old 1;kept 1");
        totals.advanceSeconds(9);
        totals.push(KEY, "kept 2");
        assertThat(totals.samples()).hasSize(3);

        totals.advanceSeconds(3);

        assertThat(totals.samples()).containsExactly("kept 2");
    }

    @Test
    void expireCommandSkipsRecentlyPushedSeries() {
        totals.setRule("aggregate: true, expire_series_after: 10s");
        totals.push(KEY, sampleLines("c_total", 0, 2));
        SeriesChangeBuilder change = new SeriesChangeBuilder(KEY);
        change.addMatching(replica.view().family(KEY, "c_total").orElseThrow().family(), metric -> true);

        replica.run(change.build(Command.SeriesAction.EXPIRE));

        assertThat(totals.samples()).hasSize(2);
    }

    @Test
    void seriesOfRestoredGroupGetFullTtl() {
        totals.setRule("aggregate: true, expire_series_after: 10s");
        totals.push(KEY, sampleLines("c_total", 0, 2));
        replica.run(new Command.Delete(KEY));
        totals.advanceSeconds(20);
        replica.run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));

        totals.advanceSeconds(9);
        assertThat(totals.samples()).hasSize(2);
        totals.advanceSeconds(3);
        assertThat(totals.samples()).isEmpty();
    }

    @Test
    void restoreDoesNotOverwriteLaterPush() {
        totals.push(KEY, sampleLines("a", 0, 2) + ";" + sampleLines("b", 0, 2));
        long deletionA = totals.delete(KEY, "a", "n=\"1").deletionId();
        long deletionB = totals.delete(KEY, "b", "n=\"1").deletionId();
        totals.advanceSeconds(1);
        totals.push(KEY, "b 7");

        assertThat(totals.restore(KEY, deletionA)).isEqualTo(new Outcome.SeriesChanged(deletionA, 1, 0));
        assertThat(totals.restore(KEY, deletionB)).isEqualTo(new Outcome.SeriesChanged(deletionB, 0, 1));

        assertThat(totals.samples()).containsExactly("a{n=\"0\"} 1", "a{n=\"1\"} 1", "b 7");
    }

    @Test
    void deletionFreesCapacityAndRestoreRespectsSeriesLimit() {
        totals.setRule("aggregate: true, max_series: 2");
        totals.push(KEY, sampleLines("c_total", 0, 2));
        long deletion = totals.delete(KEY, "c_total", "n=\"1").deletionId();
        assertThat(totals.push(KEY, "d_total 1")).isEqualTo(Outcome.ACCEPTED);

        assertThat(totals.restore(KEY, deletion).toString()).contains("max_series: 2");

        assertThat(replica.view().history().trash().series().size()).isEqualTo(1);
    }

    @Test
    void deletionReportsSeriesThatDoNotFitInTrash() {
        totals.push(KEY, sampleLines("a", 0, 3));
        replica.limitTrash(0);

        assertThat(totals.delete(KEY, "a", "").lost()).isEqualTo(3);
    }

    private static String sampleLines(String name, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> name + "{n=\"" + i + "\"} 1")
                .collect(Collectors.joining(";"));
    }
}
