package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.TestPushes.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.view.Group;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that a series' labels never contradict its grouping key, and that state written in log format 7, which allowed
 * such series, keeps working.
 */
class FittingKeysTest {
    private static final GroupingKey JOB = key("b");
    private static final GroupingKey TWIN = key("b", "instance", "");
    private static final GroupingKey HOST = key("b", "instance", "h1");
    private static final GroupingKey OTHER = key("b", "env", "test");
    private static final String OF_HOST = "runs_total{instance=\"h1\"} 5";
    private static final String SERIES = "runs_total{instance=\"h1\",job=\"b\"}";

    private final TotalsReplica totals = new TotalsReplica();
    private final TestReplica replica = totals.replica;

    @Test
    void aGroupWithAnEmptyInstanceLosesThatLabelWhenItGetsTheSeriesOfAHost() throws IOException {
        begin(LogFormat.NEWEST);
        totals.push(JOB, "old_total 1");
        assertThat(keys()).containsExactly(TWIN);

        totals.push(JOB, OF_HOST);
        totals.push(TWIN, "old_total 1");

        assertThat(keys()).containsExactly(JOB);
        assertThat(scrape()).containsEntry(SERIES, 5.0).containsEntry("old_total{instance=\"\",job=\"b\"}", 3.0);
    }

    @Test
    void theSeriesOfAnotherGroupIsRefusedAndRenamesNothing() throws IOException {
        begin(LogFormat.NEWEST);
        totals.push(HOST, "runs_total 1");

        assertThat(totals.push(JOB, OF_HOST).toString()).contains("group " + HOST + " holds this series");
        assertThat(keys()).containsExactly(TWIN, HOST);
        assertThat(scrape()).containsEntry(SERIES, 1.0);
    }

    @Test
    void aLaterPushOfOneRequestMayRenameTheGroupOfAnEarlierOne() {
        begin(LogFormat.NEWEST);

        replica.store(List.of(new Command.PushGroups(
                List.of(TotalsReplica.post(TWIN, "old_total 1"), TotalsReplica.post(JOB, OF_HOST)))));

        assertThat(totals.samples()).containsExactly("old_total 2", OF_HOST);
    }

    @Test
    void theEntryThatStoppedAllNodesIsRefusedAndTheUpgradeAddsUpBothValues() throws IOException {
        begin(LogFormat.BOUNDED_WORK);
        totals.push(HOST, "runs_total 1");
        assertThat(totals.push(JOB, OF_HOST)).isEqualTo(Outcome.ACCEPTED);
        totals.push(OTHER, "z 1");
        replica.restart();
        replica.run(new Command.Delete(OTHER));

        assertThat(totals.push(JOB, OF_HOST)).isInstanceOf(Outcome.Rejected.class);

        upgrade();
        assertThat(keys()).containsExactly(JOB, HOST);
        assertThat(scrape()).containsEntry(SERIES, 6.0);
    }

    @Test
    void theOtherSeriesOfAMetricWithADuplicateKeepCounting() throws IOException {
        begin(LogFormat.BOUNDED_WORK);
        totals.push(HOST, "runs_total 1");
        totals.push(JOB, OF_HOST + ";runs_total 10");
        upgrade();

        totals.push(JOB, "runs_total 10");
        totals.push(HOST, "runs_total 1");

        assertThat(scrape()).containsEntry(SERIES, 7.0).containsEntry("runs_total{instance=\"\",job=\"b\"}", 20.0);
    }

    @Test
    void theDuplicateOfASeriesThatIsNoTotalGoesToTheTrash() throws IOException {
        begin(LogFormat.BOUNDED_WORK);
        totals.push(HOST, "runs_total 1");
        totals.push(JOB, OF_HOST);
        totals.rule("aggregate: false");
        upgrade();
        assertThat(scrape()).containsEntry(SERIES, 1.0);

        replica.run(new Command.Delete(HOST));
        totals.restore(
                JOB,
                Objects.requireNonNull(replica.view().history().trash().series().firstKey()));

        assertThat(scrape()).containsEntry(SERIES, 5.0);
    }

    @Test
    void theUpgradeAddsTheSeriesToATwinThatAnUncheckedImportHasCreated() throws IOException {
        begin(LogFormat.BOUNDED_WORK);
        totals.push(JOB, OF_HOST);
        Command.Push unchecked = (Command.Push) TestPushes.putUnchecked(JOB, TestRules.families(OF_HOST + "\n"));
        replica.run(unchecked.importedWith(new Command.Times(1, 0)));

        upgrade();

        assertThat(keys()).containsExactly(JOB, TWIN);
        assertThat(scrape()).containsEntry(SERIES, 10.0);
    }

    @Test
    void aGroupThatWasDeletedBeforeTheUpgradeIsRestoredUnderAFittingKey() {
        begin(LogFormat.BOUNDED_WORK);
        totals.push(JOB, OF_HOST);
        replica.run(new Command.Delete(TWIN));
        upgrade();

        replica.run(Command.Restore.of(List.of(TWIN), PushRules.CHECKED));

        assertThat(keys()).containsExactly(JOB);
        assertThat(totals.samples()).containsExactly("old_total 1", OF_HOST);
    }

    @Test
    void deletedSeriesAreRestoredBeforeAndAfterTheirGroupIsRenamed() {
        begin(LogFormat.BOUNDED_WORK);
        totals.push(JOB, OF_HOST);
        long ofHost = totals.delete(TWIN, "runs_total", "").deletion();
        long old = totals.delete(TWIN, "old_total", "").deletion();
        upgrade();

        totals.restore(TWIN, ofHost);
        totals.restore(TWIN, old);

        assertThat(keys()).containsExactly(JOB);
        assertThat(totals.samples()).containsExactly("old_total 1", OF_HOST);
    }

    @Test
    void untypedBucketsKeepTheGroupingLabelLe() throws IOException {
        totals.rule("aggregate: true");

        totals.push(key("b", "le", "+Inf"), "c_total 1");
        totals.push(key("b", "le", "+Inf"), "c_total 1;took_bucket 3");

        assertThat(scrape())
                .containsEntry("c_total{instance=\"\",job=\"b\",le=\"+Inf\"}", 2.0)
                .containsEntry("took_bucket{instance=\"\",job=\"b\",le=\"+Inf\"}", 3.0);
    }

    @Test
    void theUpgradeMovesHistogramsOutOfAGroupWithTheLabelLe() throws IOException {
        replica.useFormat(LogFormat.BOUNDED_WORK);
        totals.push(key("b", "instance", "", "zone", "z"), "x 1");
        totals.push(key("b", "instance", "", "le", "+Inf", "zone", "z"), "y 1");
        totals.rule("aggregate: true");
        totals.push(key("b", "le", "+Inf", "zone", "z"), "a_bucket{instance=\"h\"} 1;b_bucket 1");
        Map<String, Double> before = scrape();

        upgrade();

        assertThat(scrape()).isEqualTo(before);
        assertThat(replica.view().byKey().get(key("b", "zone", "z")))
                .extracting(Group::familyNames)
                .isEqualTo(List.of("a", "b", "x"));
    }

    @Test
    void aPushWithoutARuleStillReachesARenamedGroup() {
        begin(LogFormat.NEWEST);
        totals.push(JOB, OF_HOST);
        totals.rule("aggregate: false");
        replica.restart();

        assertThat(totals.push(TWIN, "old_total 7")).isEqualTo(Outcome.ACCEPTED);
        assertThat(totals.samples()).containsExactly("old_total 7", OF_HOST);
    }

    @Test
    void aRepeatedImportKnowsARenamedGroupAndItsDeletion() {
        Command imported = TotalsReplica.post(TWIN, "old_total 100").importedWith(new Command.Times(1, 0));
        replica.run(imported);
        totals.rule("aggregate: true");
        totals.push(JOB, OF_HOST);

        assertThat(replica.run(imported))
                .isEqualTo(new Outcome.Accepted(0, Optional.of(Hint.OwnTotals.IMPORTED_BEFORE)));
        replica.run(new Command.Delete(JOB));
        assertThat(replica.run(imported)).isEqualTo(new Outcome.Accepted(0, Optional.of(new Hint.DeletedSince())));
    }

    private void begin(int format) {
        replica.useFormat(format);
        totals.push(TWIN, "old_total 1");
        totals.rule("aggregate: true");
    }

    private void upgrade() {
        replica.useFormat(LogFormat.NEWEST);
        replica.entry(List.of());
    }

    private List<GroupingKey> keys() {
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));
        return keys;
    }

    private Map<String, Double> scrape() throws IOException {
        return Samples.scraped(replica.view(), new ScrapeCache(0));
    }
}
