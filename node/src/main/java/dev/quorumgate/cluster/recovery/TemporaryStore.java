package dev.quorumgate.cluster.recovery;

import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Loads and saves state views through a temporary database, which is deleted after each use. The database is created in
 * {@code live/}, which a node recreates at every startup anyway.
 */
final class TemporaryStore {
    private final Path liveDirectory;
    private final String clusterId;

    TemporaryStore(Path liveDirectory, String clusterId) {
        this.liveDirectory = liveDirectory;
        this.clusterId = clusterId;
    }

    StateView load(Path snapshot) throws IOException {
        try (GroupStore store = open(Optional.of(snapshot))) {
            return store.load().view();
        } finally {
            WorkingCopy.deleteRecursively(liveDirectory);
        }
    }

    /** Writes a snapshot to {@code target}, which must not exist. */
    void writeCheckpoint(StateView view, long term, Path target) throws IOException {
        try (GroupStore store = open(Optional.empty())) {
            store.load();
            store.checkpoint(view, term, target);
        } finally {
            WorkingCopy.deleteRecursively(liveDirectory);
        }
    }

    /**
     * Saves a state view and loads it again. If the supplier drops its reference to the view, the heap need not hold
     * both copies.
     */
    StateView saveAndReload(Supplier<StateView> view) throws IOException {
        Path snapshot = liveDirectory.resolveSibling("recovering");
        WorkingCopy.deleteRecursively(snapshot);
        try {
            writeCheckpoint(view.get(), 0, snapshot);
            return load(snapshot);
        } finally {
            WorkingCopy.deleteRecursively(snapshot);
        }
    }

    private GroupStore open(Optional<Path> snapshot) throws IOException {
        WorkingCopy.create(snapshot, liveDirectory);
        return GroupStore.open(liveDirectory, clusterId);
    }
}
