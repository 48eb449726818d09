package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.importing.BackupImportCommands;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each deletion of a group's totals can be undone, in any order, and counts once. */
class RepeatedDeletionTest {
    private static final GroupingKey KEY = TestPushes.key("a");

    private final TotalsReplica cluster = new TotalsReplica();
    private final TestReplica replica = cluster.replica;

    @BeforeEach
    void aggregate() {
        cluster.setRule("aggregate: true, gauges: {open: sum, peak: max}, expire_after: 20s");
    }

    @ParameterizedTest
    @CsvSource({"delete, 0", "delete, 1", "wipe, 0", "retire, 0", "retire, 1", "expire, 0", "expire and delete, 1"})
    void undoesBothDeletionsInAnyOrder(String way, int first) {
        push("c_total 100;level 1;open 30;peak 9");
        remove(way);
        push("c_total 8;level 2;open 4;peak 5");
        remove(way);
        replica.restart();
        List<Long> deletions = deletions();

        assertThat(deletions).hasSize(2);
        assertThat(restore(deletions.get(first))).isEqualTo(1);
        assertThat(restore(deletions.get(first))).isZero();
        assertThat(cluster.samples()).contains(first == 0 ? "c_total 100" : "c_total 8");
        assertThat(restore(deletions.get(1 - first))).isEqualTo(1);
        assertThat(cluster.samples()).containsExactly("c_total 108", "level 2", "open 34", "peak 9");
        assertThat(replica.view().history().trash().bytes()).isZero();
    }

    @Test
    void retirementOfExpiredGroupDoesNotCopyItsTotals() {
        push("c_total 100");
        remove("expire");
        remove("retire");
        push("c_total 8");
        remove("delete");

        restoreAll();

        assertThat(cluster.samples()).containsExactly("c_total 108");
    }

    @Test
    void addsToImportedTotalWithoutCreationTime() {
        replica.run(TotalsReplica.post(KEY, "c_total 100").asImport(new Command.ImportMetadata(5, 0)));
        remove("delete");
        push("c_total 8");
        remove("delete");

        restoreAll();

        assertThat(cluster.samples()).containsExactly("c_total 108");
    }

    @Test
    void backupImportReplacesOnlyTheDeletionThatHoldsItsCounts() throws Exception {
        push("c_total 100");
        remove("delete");
        push("c_total 20");
        List<? extends Command> backup = BackupImportCommands.of(
                Objects.requireNonNull(replica.view().byKey().get(KEY)),
                replica.view().position().timeNanos());
        remove("delete");
        push("c_total 3");
        remove("delete");

        backup.forEach(replica::run);
        restoreAll();

        assertThat(cluster.samples()).containsExactly("c_total 123");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsOneVersionOfPlainGroupAndInPreviousFormat(boolean isPlain) {
        replica.setView(StateView.EMPTY); // a state never returns to a lower format
        replica.useFormat(isPlain ? LogFormat.NEWEST : LogFormat.CORRECTED_COUNTS);
        cluster.setRule("aggregate: " + !isPlain);
        for (int run = 0; run < 3; run++) {
            push("c_total 1");
            remove("delete");
        }

        assertThat(deletions()).hasSize(1);
    }

    @Test
    void storeKeepsEachDeletion(@TempDir Path directory) throws IOException {
        try (GroupStore store = GroupStore.open(directory.resolve("live"), "c")) {
            store.load();
            for (int run = 0; run < 3; run++) {
                push("c_total 1");
                remove("delete");
                store.write(replica.view());
            }
            restore(deletions().get(0));
            store.checkpoint(replica.view(), 1, directory.resolve("snapshot"));
        }
        WorkingCopy.create(Optional.of(directory.resolve("snapshot")), directory.resolve("live"));

        try (GroupStore store = GroupStore.open(directory.resolve("live"), "c")) {
            assertThat(TestStateViews.dump(store.load().view())).isEqualTo(TestStateViews.dump(replica.view()));
        }
        assertThat(deletions()).hasSize(2);
    }

    private void push(String text) {
        cluster.advanceSeconds(1);
        assertThat(cluster.push(KEY, text)).isEqualTo(Outcome.ACCEPTED);
    }

    private void remove(String way) {
        cluster.advanceSeconds(way.startsWith("expire") ? 30 : 1);
        switch (way) {
            case "wipe" -> replica.run(new Command.Wipe());
            case "retire" -> replica.run(Command.DeleteGroups.forRetirement(List.of(KEY)));
            case "expire" -> assertThat(cluster.samples()).isEmpty();
            default -> replica.run(new Command.Delete(KEY));
        }
    }

    /** Returns the IDs of the deletions in the trash, oldest first. */
    private List<Long> deletions() {
        List<Long> ids = new ArrayList<>();
        replica.view().history().trash().earlier().forEachEntry((id, group) -> ids.add(group.deletion()));
        replica.view().history().trash().byKey().forEachEntry((key, group) -> ids.add(group.deletion()));
        return ids;
    }

    private void restoreAll() {
        deletions().forEach(this::restore);
        deletions().forEach(this::restore); // undoing a retirement can leave the metrics in the trash
        assertThat(deletions()).isEmpty();
    }

    private long restore(long deletion) {
        Command restore = new Command.Restore(List.of(KEY), List.of(deletion), true, StoreLimits.UNLIMITED);
        return ((Outcome.Restored) replica.run(restore)).groups();
    }
}
