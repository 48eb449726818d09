package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Locates a stopped node's snapshots. To install a snapshot, Ratis 3.3.0 renames their directory, moves the received
 * directory into its place, and deletes the renamed one. It does not recover from a crash between these steps. Until
 * the second step, the old snapshots still match the log, and the leader has received no acknowledgement.
 */
final class SnapshotRoot {
    private SnapshotRoot() {}

    /** Returns the directory with the current snapshots, which need not exist. */
    static Path find(Path groupDirectory) throws IOException {
        Path root = DataLayout.snapshotsDirectory(groupDirectory);
        return Files.exists(root)
                ? root
                : listRenamed(groupDirectory).stream().findFirst().orElse(root);
    }

    /** Moves the current snapshots to where Ratis expects them, and deletes replaced snapshots. */
    static void restore(Path groupDirectory) throws IOException {
        Path root = DataLayout.snapshotsDirectory(groupDirectory);
        Path current = find(groupDirectory);
        if (!current.equals(root)) {
            Files.move(current, root, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.sync(groupDirectory);
        }
        for (Path replaced : listRenamed(groupDirectory)) {
            WorkingCopy.deleteRecursively(replaced);
        }
    }

    /** Returns the renamed directories, newest first. Their names end with a timestamp. */
    private static List<Path> listRenamed(Path groupDirectory) throws IOException {
        if (!Files.isDirectory(groupDirectory)) {
            return List.of();
        }
        String prefix = DataLayout.snapshotsDirectory(groupDirectory).getFileName() + ".tmp";
        try (Stream<Path> paths = Files.list(groupDirectory)) {
            return paths.filter(path -> path.getFileName().toString().startsWith(prefix))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
