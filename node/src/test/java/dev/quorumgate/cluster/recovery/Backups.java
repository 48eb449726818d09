package dev.quorumgate.cluster.recovery;

import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Creates backup files for tests from seeded random logs. */
final class Backups {
    static final String CLUSTER = "11111111-1111-1111-1111-111111111111";
    static final long TERM = 7;

    private Backups() {}

    /** Returns the state that results from applying the random log for {@code seed}. */
    static StateView stored(int seed) {
        StateView groups = StateView.EMPTY;
        for (Batch batch : log(seed)) {
            groups = CommandExecutor.apply(groups, batch).next();
        }
        return groups;
    }

    static List<Batch> log(int seed) {
        return new RandomLog(seed, 20).batchesWithHistory(80);
    }

    /** Writes a backup of the random state for {@code seed}. */
    static void write(int seed, Path file) throws IOException {
        write(stored(seed), file);
    }

    static void write(StateView groups, Path file) throws IOException {
        write(
                groups,
                file,
                new BackupManifest(
                        CLUSTER,
                        "n1",
                        new BackupManifest.Position(
                                TERM,
                                groups.position().appliedIndex(),
                                groups.position().sequence(),
                                groups.position().timeNanos(),
                                groups.position().stateHash()),
                        groups.byKey().size(),
                        groups.seriesCount(),
                        Instant.EPOCH.plusNanos(groups.position().timeNanos()),
                        "test",
                        1,
                        List.of()));
    }

    /** Writes a backup of the state with the given manifest, which may deliberately contradict the content. */
    static void write(StateView groups, Path file, BackupManifest manifest) throws IOException {
        Path scratch = Files.createTempDirectory(file.getParent(), "scratch");
        Path checkpoint = scratch.resolve("checkpoint");
        try (GroupStore store = GroupStore.open(scratch.resolve("live"), CLUSTER)) {
            store.load();
            store.checkpoint(groups, TERM, checkpoint);
        }
        WorkingCopy.make(Optional.of(checkpoint), scratch.resolve("copy"));
        try (OutputStream out = Files.newOutputStream(file);
                ReadOnlyStore store = ReadOnlyStore.open(scratch.resolve("copy"), checkpoint)) {
            BackupWriter writer = new BackupWriter(out, manifest);
            while (store.next()) {
                writer.record(store.key(), store.value());
            }
            writer.finish();
        }
        WorkingCopy.delete(scratch);
    }
}
