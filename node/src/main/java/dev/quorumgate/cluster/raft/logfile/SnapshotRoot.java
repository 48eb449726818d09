package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Locates a node's snapshots, for the node and for the offline tools. A crash can interrupt two operations that rename
 * them. {@link #list} sees through both without changing a file, and {@link #restore} completes them.
 *
 * <ul>
 *   <li>To install a snapshot, Ratis 3.3.0 renames the root directory, moves the received directory into its place, and
 *       deletes the renamed one. Until the second step, the old snapshots still match the log, and the leader has
 *       received no acknowledgement.
 *   <li>A rename cannot overwrite a directory, so {@link #publish} puts the replacement of a corrupt snapshot beside
 *       it, deletes the corrupt one, and renames the replacement. From the first step on, the replacement is valid.
 * </ul>
 */
public final class SnapshotRoot {
    private static final String REPLACEMENT_SUFFIX = ".repaired";

    private SnapshotRoot() {}

    /** Returns the current snapshots, newest first. */
    public static List<SnapshotDirectory> list(Path groupDirectory) throws IOException {
        Path root = find(groupDirectory);
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        Map<LogPosition, SnapshotDirectory> snapshots = new TreeMap<>(Comparator.reverseOrder());
        SnapshotDirectory.list(root).forEach(snapshot -> snapshots.put(snapshot.position(), snapshot));
        for (SnapshotDirectory corrupt : listBeingReplaced(root)) {
            snapshots.put(corrupt.position(), new SnapshotDirectory(replacementOf(corrupt), corrupt.position()));
        }
        return List.copyOf(snapshots.values());
    }

    /** Durably moves a verified checkpoint to its place as a snapshot, where it may replace a corrupt one. */
    public static void publish(Path checkpoint, SnapshotDirectory snapshot) throws IOException {
        Path root = snapshot.path().resolveSibling(".");
        finishReplacements(root); // of an earlier attempt that failed
        if (Files.exists(snapshot.path())) {
            snapshot.copyOriginTo(checkpoint);
            Files.move(checkpoint, replacementOf(snapshot), StandardCopyOption.ATOMIC_MOVE);
            DurableFile.sync(root);
            finishReplacements(root);
        } else {
            Files.move(checkpoint, snapshot.path(), StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFile.sync(root);
    }

    /** Returns the directory with the current snapshots, which need not exist. */
    static Path find(Path groupDirectory) throws IOException {
        Path root = DataLayout.snapshotsDirectory(groupDirectory);
        return Files.exists(root)
                ? root
                : listRenamed(groupDirectory).stream().findFirst().orElse(root);
    }

    /** Moves the current snapshots to where Ratis expects them, and deletes replaced snapshots. */
    public static void restore(Path groupDirectory) throws IOException {
        Path root = DataLayout.snapshotsDirectory(groupDirectory);
        Path current = find(groupDirectory);
        if (!current.equals(root)) {
            Files.move(current, root, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.sync(groupDirectory);
        }
        for (Path replaced : listRenamed(groupDirectory)) {
            WorkingCopy.deleteRecursively(replaced);
        }
        if (Files.isDirectory(root)) {
            finishReplacements(root);
        }
    }

    private static void finishReplacements(Path root) throws IOException {
        for (SnapshotDirectory corrupt : listBeingReplaced(root)) {
            WorkingCopy.deleteRecursively(corrupt.path());
            Files.move(replacementOf(corrupt), corrupt.path(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Returns the snapshots that have a replacement. Their own directories may be partly or completely deleted. */
    private static List<SnapshotDirectory> listBeingReplaced(Path root) throws IOException {
        try (Stream<Path> paths = Files.list(root)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(name -> name.endsWith(REPLACEMENT_SUFFIX))
                    .map(name -> root.resolve(name.substring(0, name.length() - REPLACEMENT_SUFFIX.length())))
                    .flatMap(path -> SnapshotDirectory.parse(path).stream())
                    .toList();
        }
    }

    private static Path replacementOf(SnapshotDirectory snapshot) {
        return snapshot.path().resolveSibling(snapshot.path().getFileName() + REPLACEMENT_SUFFIX);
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
