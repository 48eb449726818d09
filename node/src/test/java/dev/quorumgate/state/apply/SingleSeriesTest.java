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
    private static final int MANY = 100_000;

    private final TotalsReplica totals = new TotalsReplica();
    private final TestReplica replica = totals.replica;

    @Test
    void aLargeMetricIsAddedToDeletedFromAndRestoredInBoundedEntries() {
        totals.rule("aggregate: true");
        totals.push(
                TestPushes.key("a", "zone", "eu"), "c_total 1"); // so that new series are compared with another group
        for (int first = 0; first < MANY; first += 10_000) {
            assertThat(totals.push(KEY, lines("c_total", first, first + 10_000)))
                    .isEqualTo(Outcome.ACCEPTED);
        }
        replica.takeSteps();

        totals.push(KEY, "c_total{n=\"5\"} 1;c_total{n=\"new\"} 1");
        assertThat(replica.takeSteps()).isLessThan(400);
        assertThat(totals.push(KEY, "c_total{zone=\"eu\"} 1").toString()).contains("was collected before");

        Outcome.SeriesChanged deleted = totals.delete(KEY, "c_total", "n=\"5");
        assertThat(deleted.series()).isEqualTo(11_111);
        totals.push(KEY, "c_total{n=\"5\"} 1");
        assertThat(totals.restore(KEY, deleted.deletion())).isEqualTo(deleted);
        assertThat(replica.view().pushedSeriesCount()).isEqualTo(MANY + 2);
        assertThat(totals.samples()).contains("c_total{n=\"5\"} 3", "c_total{n=\"50\"} 1");
        assertThat(replica.view().history().trash().bytes()).isZero();
    }

    @Test
    void theSeriesOfAnUntypedMetricGetItsLaterType() {
        totals.rule("aggregate: true");
        totals.push(KEY, lines("m", 0, 500));

        totals.push(KEY, "# TYPE m counter;m{n=\"1\"} 1");
        totals.push(KEY, "m{n=\"2\"} 2");

        assertThat(totals.samples())
                .contains("m{n=\"1\"} 2", "m{n=\"2\"} 3", "m{n=\"3\"} 1")
                .hasSize(500);
    }

    @Test
    void theMetricsOfAGroupThatIsFedByPostExpireOneByOne() {
        totals.push(KEY, "earlier 1");
        totals.pass(60);
        totals.rule("expire_series_after: 10s");
        totals.push(KEY, "old 1;kept 1");
        totals.pass(9);
        totals.push(KEY, "kept 2");
        assertThat(totals.samples()).hasSize(3);

        totals.pass(3);

        assertThat(totals.samples()).containsExactly("kept 2");
    }

    @Test
    void aPushAfterTheChoiceOfTheLeaderSavesItsSeries() {
        totals.rule("aggregate: true, expire_series_after: 10s");
        totals.push(KEY, lines("c_total", 0, 2));
        SeriesChangeBuilder chosen = new SeriesChangeBuilder(KEY);
        chosen.add(replica.view().family(KEY, "c_total").orElseThrow().family(), metric -> true);

        replica.run(chosen.command(Command.SeriesAction.EXPIRE));

        assertThat(totals.samples()).hasSize(2);
    }

    @Test
    void aRestoredGroupGivesItsSeriesTheirFullTime() {
        totals.rule("aggregate: true, expire_series_after: 10s");
        totals.push(KEY, lines("c_total", 0, 2));
        replica.run(new Command.Delete(KEY));
        totals.pass(20);
        replica.run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));

        totals.pass(9);
        assertThat(totals.samples()).hasSize(2);
        totals.pass(3);
        assertThat(totals.samples()).isEmpty();
    }

    @Test
    void aRestoreLeavesALaterPushAsItIs() {
        totals.push(KEY, lines("a", 0, 2) + ";" + lines("b", 0, 2));
        long ofA = totals.delete(KEY, "a", "n=\"1").deletion();
        long ofB = totals.delete(KEY, "b", "n=\"1").deletion();
        totals.pass(1);
        totals.push(KEY, "b 7");

        assertThat(totals.restore(KEY, ofA)).isEqualTo(new Outcome.SeriesChanged(ofA, 1, 0));
        assertThat(totals.restore(KEY, ofB)).isEqualTo(new Outcome.SeriesChanged(ofB, 0, 1));

        assertThat(totals.samples()).containsExactly("a{n=\"0\"} 1", "a{n=\"1\"} 1", "b 7");
    }

    @Test
    void aDeletionMakesRoomWithinALimitAndARestoreRespectsIt() {
        totals.rule("aggregate: true, max_series: 2");
        totals.push(KEY, lines("c_total", 0, 2));
        long deletion = totals.delete(KEY, "c_total", "n=\"1").deletion();
        assertThat(totals.push(KEY, "d_total 1")).isEqualTo(Outcome.ACCEPTED);

        assertThat(totals.restore(KEY, deletion).toString()).contains("max_series: 2");

        assertThat(replica.view().history().trash().series().size()).isEqualTo(1);
    }

    @Test
    void aDeletionSaysWhatTheTrashHasNoRoomFor() {
        totals.push(KEY, lines("a", 0, 3));
        replica.limitTrash(0);

        assertThat(totals.delete(KEY, "a", "").lost()).isEqualTo(3);
    }

    private static String lines(String name, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> name + "{n=\"" + i + "\"} 1")
                .collect(Collectors.joining(";"));
    }
}
