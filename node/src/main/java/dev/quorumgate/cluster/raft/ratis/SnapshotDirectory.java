package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The directory of one Raft snapshot, named {@code snapshot.<term>_<index>}.
 *
 * @param position the position of the last log entry that the snapshot includes
 */
public record SnapshotDirectory(Path path, LogPosition position) {
    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final String DIGEST_SUFFIX = ".md5";

    /** Returns the directory for the snapshot with the given term and index, under the snapshot root directory. */
    public static SnapshotDirectory of(Path snapshotRoot, long term, long index) {
        return new SnapshotDirectory(
                snapshotRoot.resolve("snapshot." + term + "_" + index), new LogPosition(term, index));
    }

    /** Returns the snapshots in a directory, newest first. For a node's own snapshots, use {@code SnapshotRoot}. */
    public static List<SnapshotDirectory> list(Path snapshotRoot) throws IOException {
        try (Stream<Path> files = Files.list(snapshotRoot)) {
            return files.flatMap(file -> parse(file).stream())
                    .sorted(Comparator.comparing(SnapshotDirectory::termIndex).reversed())
                    .toList();
        }
    }

    /** Returns the snapshot that a path names, or empty if it has another name. The path need not exist. */
    public static Optional<SnapshotDirectory> parse(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        return name.matches()
                ? Optional.of(new SnapshotDirectory(
                        path, new LogPosition(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))))
                : Optional.empty();
    }

    public TermIndex termIndex() {
        return TermIndex.valueOf(position.term(), position.index());
    }

    /** Returns the snapshot's RocksDB checkpoint files, sorted by name. */
    public List<Path> listFiles() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> !isDigestFile(file)).sorted().toList();
        }
    }

    /**
     * Returns whether this snapshot was received from the leader, as shown by the digest that Ratis leaves next to each
     * received file.
     */
    public boolean isFromLeader() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.anyMatch(SnapshotDirectory::isDigestFile);
        }
    }

    /** Makes {@link #isFromLeader} give the same result for the directory that will replace this snapshot. */
    public void copyOriginTo(Path replacement) throws IOException {
        if (isFromLeader()) {
            DurableFile.replace(replacement.resolve("origin" + DIGEST_SUFFIX), new byte[0]);
        }
    }

    private static boolean isDigestFile(Path file) {
        return file.toString().endsWith(DIGEST_SUFFIX);
    }
}
