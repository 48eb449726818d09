package dev.quorumgate.admin.cli.importing;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.GroupBackupState.TotalsContext;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests that totals from another cluster's backup are neither counted twice nor overwritten. */
class ImportedTotalsTest {
    private static final GroupingKey KEY = GroupingKey.ofJob("etl");

    private final ExportReplica source = new ExportReplica(1 << 20);
    private final ExportReplica target = new ExportReplica(1 << 20);
    private StateView backup;

    ImportedTotalsTest() {
        export(source, "ended", 20);
        export(source, "running", 80);
        backup = source.latestView();
        target.replica.advanceTime(Duration.ofHours(1));
    }

    @Test
    void runningProcessContinuesFromItsSavedValue() throws Exception {
        assertThat(importBackup(target)).isInstanceOf(Outcome.Accepted.class);

        export(target, "running", 90);
        export(target, "slow", 7); // it started before the backup, but had not exported

        assertThat(total(target)).isEqualTo(117);
        assertThat(importBackup(target)).isInstanceOf(Outcome.Accepted.class);
        export(target, "running", 91);
        assertThat(total(target)).isEqualTo(118);
    }

    @Test
    void laterBackupReplacesTheValuesOfAnEarlierOne() throws Exception {
        importBackup(target);
        export(source, "running", 100);
        backup = source.latestView();

        importBackup(target);

        export(target, "running", 110);
        assertThat(total(target)).isEqualTo(130);
    }

    @Test
    void interruptedImportCanBeRepeatedAfterAnExport() throws Exception {
        importSenders(target);
        export(target, "running", 90);

        assertThat(importBackup(target)).isInstanceOf(Outcome.Accepted.class);

        assertThat(total(target)).isEqualTo(110);
    }

    @Test
    void countsOfNewProcessesAreKept() throws Exception {
        export(target, "new", 5);

        assertThat(importBackup(target)).isInstanceOf(Outcome.Accepted.class);

        assertThat(total(target)).isEqualTo(105);
    }

    @Test
    void processThatWasCountedInFullIsNotAddedAgain() throws Exception {
        export(target, "running", 90);

        assertThat(importBackup(target))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected ->
                                assertThat(rejected.reason().text()).contains("\"rows_total\" would be counted twice"));
        assertThat(total(target)).isEqualTo(90);

        target.replica.run(new Command.Delete(KEY));
        assertThat(importBackup(target)).isInstanceOf(Outcome.Accepted.class);
        export(target, "running", 91);
        assertThat(total(target)).isEqualTo(111);
    }

    @Test
    void clusterThatWasRestoredFromTheSameDataAddsTheBackup() throws Exception {
        source.replica.advanceTime(Duration.ofHours(1));
        source.replica.run(new Command.Delete(KEY));
        export(source, "running", 90);

        assertThat(importBackup(source)).isInstanceOf(Outcome.Accepted.class);

        assertThat(total(source)).isEqualTo(110);
    }

    @Test
    void pushedTotalsNeedAnAggregationSetting() throws Exception {
        TotalsContext needsRule = new TotalsContext(true, false, List.of());
        assertThat(apply(target, savedGroup(), needsRule)).isInstanceOf(Outcome.Rejected.class);
        assertThat(target.latestView().byKey().isEmpty()).isTrue();

        target.replica.run(TestRules.set("rules: [{match: '{}', aggregate: false}]"));

        assertThat(apply(target, savedGroup(), needsRule)).isInstanceOf(Outcome.Accepted.class);
    }

    private Outcome importBackup(ExportReplica cluster) throws Exception {
        return apply(cluster, savedGroup(), new TotalsContext(false, importSenders(cluster), List.of()));
    }

    /** Returns whether the senders overlap with the cluster's. */
    private boolean importSenders(ExportReplica cluster) throws Exception {
        List<Sender> senders = new ArrayList<>();
        backup.history().senders().byId().forEachEntry((id, sender) -> senders.add(sender));
        senders.removeIf(sender -> !sender.hasStreams());
        Outcome outcome = cluster.replica.run(BackupImportCommands.of(
                        List.of(SenderUploader.toRequest(KEY, backup.position().timeNanos(), senders)),
                        PushPolicy.CHECKED)
                .get(0));
        return ((Hint.FromBackup) ((Outcome.Accepted) outcome).hint().orElseThrow())
                .effects()
                .contains(Hint.BackupEffect.SENDERS_OVERLAP);
    }

    private Group savedGroup() {
        return Objects.requireNonNull(backup.byKey().get(KEY));
    }

    private Outcome apply(ExportReplica cluster, Group group, TotalsContext totals) throws Exception {
        return cluster.replica.run(
                BackupImportCommands.of(group, backup.position().timeNanos(), PushPolicy.CHECKED, totals)
                        .get(0));
    }

    private static void export(ExportReplica cluster, String process, int value) {
        cluster.replica.advanceTime(Duration.ofSeconds(10));
        cluster.replica.applyEntry(List.of());
        cluster.export(request(resource(
                "service.name=etl service.instance.id=" + process,
                counter(
                        "rows",
                        CUMULATIVE,
                        point(value, "")
                                .setStartTimeUnixNano(TestReplica.START_NANOS + process.length() * 1_000_000L)
                                .setTimeUnixNano(cluster.latestView().position().timeNanos())))));
    }

    private static double total(ExportReplica cluster) {
        return cluster.total("etl", "rows_total").getCounter().getValue();
    }
}
