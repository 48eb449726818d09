package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.cluster.model.LogPosition;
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
 * A snapshot on disk, parsed from its name {@code snapshot.<term>_<index>}.
 *
 * @param at the last log entry that it contains
 */
public record SnapshotDirectory(Path path, LogPosition at) {
    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final String DIGEST_SUFFIX = ".md5";

    /** Returns the place of a snapshot in the directory of all snapshots. */
    public static SnapshotDirectory of(Path all, long term, long index) {
        return new SnapshotDirectory(all.resolve("snapshot." + term + "_" + index), new LogPosition(term, index));
    }

    /** Returns the snapshots in a directory, the newest first. */
    public static List<SnapshotDirectory> in(Path all) throws IOException {
        try (Stream<Path> files = Files.list(all)) {
            return files.flatMap(file -> parse(file).stream())
                    .sorted(Comparator.comparing(SnapshotDirectory::termIndex).reversed())
                    .toList();
        }
    }

    private static Optional<SnapshotDirectory> parse(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        return name.matches()
                ? Optional.of(new SnapshotDirectory(
                        path, new LogPosition(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))))
                : Optional.empty();
    }

    public TermIndex termIndex() {
        return TermIndex.valueOf(at.term(), at.index());
    }

    /** Returns the files of the checkpoint, sorted by name. */
    public List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> !isDigest(file)).sorted().toList();
        }
    }

    /** Whether it came from the leader: Ratis leaves a digest next to each file that it receives. */
    public boolean isReceived() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.anyMatch(SnapshotDirectory::isDigest);
        }
    }

    private static boolean isDigest(Path file) {
        return file.toString().endsWith(DIGEST_SUFFIX);
    }
}
