package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.TestPushes.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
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
class GroupingKeyRepairTest {
    private static final GroupingKey JOB = key("b");
    private static final GroupingKey EMPTY_INSTANCE = key("b", "instance", "");
    private static final GroupingKey HOST = key("b", "instance", "h1");
    private static final GroupingKey OTHER = key("b", "env", "test");
    private static final String HOST_SAMPLE = "runs_total{instance=\"h1\"} 5";
    private static final String SERIES = "runs_total{instance=\"h1\",job=\"b\"}";

    private final TotalsReplica totals = new TotalsReplica();
    private final TestReplica replica = totals.replica;

    @Test
    void dropsEmptyInstanceFromGroupingKeyWhenSeriesHasInstance() throws IOException {
        setUpWithLogFormat(LogFormat.NEWEST);
        totals.push(JOB, "old_total 1");
        assertThat(storedKeys()).containsExactly(EMPTY_INSTANCE);

        totals.push(JOB, HOST_SAMPLE);
        totals.push(EMPTY_INSTANCE, "old_total 1");

        assertThat(storedKeys()).containsExactly(JOB);
        assertThat(scrape()).containsEntry(SERIES, 5.0).containsEntry("old_total{instance=\"\",job=\"b\"}", 3.0);
    }

    @Test
    void rejectsDuplicateSeriesWithoutRenamingGroup() throws IOException {
        setUpWithLogFormat(LogFormat.NEWEST);
        totals.push(HOST, "runs_total 1");

        assertThat(totals.push(JOB, HOST_SAMPLE).toString()).contains("group " + HOST + " holds this series");
        assertThat(storedKeys()).containsExactly(EMPTY_INSTANCE, HOST);
        assertThat(scrape()).containsEntry(SERIES, 1.0);
    }

    @Test
    void multiGroupPushCanRenameGroupWrittenInSameRequest() {
        setUpWithLogFormat(LogFormat.NEWEST);

        replica.applyAll(List.of(new Command.PushGroups(
                List.of(TotalsReplica.post(EMPTY_INSTANCE, "old_total 1"), TotalsReplica.post(JOB, HOST_SAMPLE)))));

        assertThat(totals.samples()).containsExactly("old_total 2", HOST_SAMPLE);
    }

    @Test
    void format7RejectsPushToDuplicateSeriesAndUpgradeMergesValues() throws IOException {
        setUpWithLogFormat(LogFormat.BOUNDED_WORK);
        totals.push(HOST, "runs_total 1");
        assertThat(totals.push(JOB, HOST_SAMPLE)).isEqualTo(Outcome.ACCEPTED);
        totals.push(OTHER, "z 1");
        replica.restart();
        replica.run(new Command.Delete(OTHER));

        assertThat(totals.push(JOB, HOST_SAMPLE)).isInstanceOf(Outcome.Rejected.class);

        upgradeLogFormat();
        assertThat(storedKeys()).containsExactly(JOB, HOST);
        assertThat(scrape()).containsEntry(SERIES, 6.0);
    }

    @Test
    void metricWithDuplicateSeriesKeepsAggregatingAfterUpgrade() throws IOException {
        setUpWithLogFormat(LogFormat.BOUNDED_WORK);
        totals.push(HOST, "runs_total 1");
        totals.push(JOB, HOST_SAMPLE + ";runs_total 10");
        upgradeLogFormat();

        totals.push(JOB, "runs_total 10");
        totals.push(HOST, "runs_total 1");

        assertThat(scrape()).containsEntry(SERIES, 7.0).containsEntry("runs_total{instance=\"\",job=\"b\"}", 20.0);
    }

    @Test
    void upgradeMovesUnaggregatedDuplicateSeriesToTrash() throws IOException {
        setUpWithLogFormat(LogFormat.BOUNDED_WORK);
        totals.push(HOST, "runs_total 1");
        totals.push(JOB, HOST_SAMPLE);
        totals.setRule("aggregate: false");
        upgradeLogFormat();
        assertThat(scrape()).containsEntry(SERIES, 1.0);

        replica.run(new Command.Delete(HOST));
        totals.restore(
                JOB,
                Objects.requireNonNull(replica.view().history().trash().series().firstKey()));

        assertThat(scrape()).containsEntry(SERIES, 5.0);
    }

    @Test
    void upgradeMergesSeriesIntoGroupCreatedByUncheckedImport() throws IOException {
        setUpWithLogFormat(LogFormat.BOUNDED_WORK);
        totals.push(JOB, HOST_SAMPLE);
        Command.Push unchecked =
                (Command.Push) TestPushes.putUnchecked(JOB, TestRules.parseFamilies(HOST_SAMPLE + "\n"));
        replica.run(unchecked.asImport(new Command.ImportMetadata(1, 0)));

        upgradeLogFormat();

        assertThat(storedKeys()).containsExactly(JOB, EMPTY_INSTANCE);
        assertThat(scrape()).containsEntry(SERIES, 10.0);
    }

    @Test
    void groupDeletedBeforeUpgradeIsRestoredWithRepairedKey() {
        setUpWithLogFormat(LogFormat.BOUNDED_WORK);
        totals.push(JOB, HOST_SAMPLE);
        replica.run(new Command.Delete(EMPTY_INSTANCE));
        upgradeLogFormat();

        replica.run(TestPushes.restore(List.of(EMPTY_INSTANCE), PushPolicy.CHECKED));

        assertThat(storedKeys()).containsExactly(JOB);
        assertThat(totals.samples()).containsExactly("old_total 1", HOST_SAMPLE);
    }

    @Test
    void deletedSeriesAreRestoredBeforeAndAfterTheirGroupIsRenamed() {
        setUpWithLogFormat(LogFormat.BOUNDED_WORK);
        totals.push(JOB, HOST_SAMPLE);
        long hostDeletion = totals.delete(EMPTY_INSTANCE, "runs_total", "").deletionId();
        long oldDeletion = totals.delete(EMPTY_INSTANCE, "old_total", "").deletionId();
        upgradeLogFormat();

        totals.restore(EMPTY_INSTANCE, hostDeletion);
        totals.restore(EMPTY_INSTANCE, oldDeletion);

        assertThat(storedKeys()).containsExactly(JOB);
        assertThat(totals.samples()).containsExactly("old_total 1", HOST_SAMPLE);
    }

    @Test
    void untypedBucketsKeepLeGroupingLabel() throws IOException {
        totals.setRule("aggregate: true");

        totals.push(key("b", "le", "+Inf"), "c_total 1");
        totals.push(key("b", "le", "+Inf"), "c_total 1;took_bucket 3");

        assertThat(scrape())
                .containsEntry("c_total{instance=\"\",job=\"b\",le=\"+Inf\"}", 2.0)
                .containsEntry("took_bucket{instance=\"\",job=\"b\",le=\"+Inf\"}", 3.0);
    }

    @Test
    void upgradeMovesHistogramsOutOfGroupWithLeLabel() throws IOException {
        replica.useFormat(LogFormat.BOUNDED_WORK);
        totals.push(key("b", "instance", "", "zone", "z"), "x 1");
        totals.push(key("b", "instance", "", "le", "+Inf", "zone", "z"), "y 1");
        totals.setRule("aggregate: true");
        totals.push(key("b", "le", "+Inf", "zone", "z"), "a_bucket{instance=\"h\"} 1;b_bucket 1");
        Map<String, Double> before = scrape();

        upgradeLogFormat();

        assertThat(scrape()).isEqualTo(before);
        assertThat(replica.view().byKey().get(key("b", "zone", "z")))
                .extracting(Group::familyNames)
                .isEqualTo(List.of("a", "b", "x"));
    }

    @Test
    void unaggregatedPushToOldKeyReachesRenamedGroup() {
        setUpWithLogFormat(LogFormat.NEWEST);
        totals.push(JOB, HOST_SAMPLE);
        totals.setRule("aggregate: false");
        replica.restart();

        assertThat(totals.push(EMPTY_INSTANCE, "old_total 7")).isEqualTo(Outcome.ACCEPTED);
        assertThat(totals.samples()).containsExactly("old_total 7", HOST_SAMPLE);
    }

    @Test
    void repeatedImportSkipsRenamedGroupEvenAfterDeletion() {
        Command imported =
                TotalsReplica.post(EMPTY_INSTANCE, "old_total 100").asImport(new Command.ImportMetadata(1, 0));
        replica.run(imported);
        totals.setRule("aggregate: true");
        totals.push(JOB, HOST_SAMPLE);

        assertThat(replica.run(imported))
                .isEqualTo(new Outcome.Accepted(0, Optional.of(Hint.OwnTotals.IMPORTED_BEFORE)));
        replica.run(new Command.Delete(JOB));
        assertThat(replica.run(imported)).isEqualTo(new Outcome.Accepted(0, Optional.of(new Hint.DeletedSince())));
    }

    private void setUpWithLogFormat(int format) {
        replica.useFormat(format);
        totals.push(EMPTY_INSTANCE, "old_total 1");
        totals.setRule("aggregate: true");
    }

    private void upgradeLogFormat() {
        replica.useFormat(LogFormat.NEWEST);
        replica.applyEntry(List.of());
    }

    private List<GroupingKey> storedKeys() {
        List<GroupingKey> keys = new ArrayList<>();
        replica.view().byKey().forEachEntry((key, group) -> keys.add(key));
        return keys;
    }

    private Map<String, Double> scrape() throws IOException {
        return Samples.fromScrape(replica.view(), new ScrapeCache(0));
    }
}
