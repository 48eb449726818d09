package dev.quorumgate.cluster.recovery;

import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.RecordCursor;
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
    static StateView randomState(int seed) {
        StateView view = StateView.EMPTY;
        for (Batch batch : randomLog(seed)) {
            view = CommandExecutor.apply(view, batch).next();
        }
        return view;
    }

    static List<Batch> randomLog(int seed) {
        return new RandomLog(seed, 20).generateWithRestores(80);
    }

    /** Writes a backup of the random state for {@code seed}. */
    static void write(int seed, Path file) throws IOException {
        write(randomState(seed), file);
    }

    static void write(StateView view, Path file) throws IOException {
        write(
                view,
                file,
                new BackupManifest(
                        CLUSTER,
                        "n1",
                        new BackupManifest.Position(
                                TERM,
                                view.position().appliedIndex(),
                                view.position().sequence(),
                                view.position().timeNanos(),
                                view.position().stateHash()),
                        view.byKey().size(),
                        view.seriesCount(),
                        Instant.EPOCH.plusNanos(view.position().timeNanos()),
                        "test",
                        1,
                        List.of()));
    }

    /** Writes a backup of the state with the given manifest, which may deliberately contradict the content. */
    static void write(StateView view, Path file, BackupManifest manifest) throws IOException {
        Path tempDirectory = Files.createTempDirectory(file.getParent(), "scratch");
        Path checkpoint = tempDirectory.resolve("checkpoint");
        try (GroupStore store = GroupStore.open(tempDirectory.resolve("live"), CLUSTER)) {
            store.load();
            store.checkpoint(view, TERM, checkpoint);
        }
        WorkingCopy.create(Optional.of(checkpoint), tempDirectory.resolve("copy"));
        try (OutputStream out = Files.newOutputStream(file);
                ReadOnlyStore store = ReadOnlyStore.open(tempDirectory.resolve("copy"), checkpoint)) {
            BackupWriter writer = new BackupWriter(out, manifest);
            for (RecordCursor records = store.records(); records.next(); ) {
                writer.addRecord(records.key(), records.value());
            }
            writer.finish();
        }
        WorkingCopy.deleteRecursively(tempDirectory);
    }
}
