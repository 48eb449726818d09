package dev.quorumgate.cluster.raft.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Ratis log segment file, with the index range parsed from its name.
 *
 * @param firstIndex the index of the first entry
 * @param lastIndex the index of the last entry, or {@link Long#MAX_VALUE} if the segment is open (still being written)
 */
public record LogSegmentFile(Path path, long firstIndex, long lastIndex) implements Comparable<LogSegmentFile> {
    private static final Pattern CLOSED_NAME = Pattern.compile("log_(\\d+)-(\\d+)");

    /** Matches the file name of an open segment. Like Ratis, it accepts any file extension. */
    private static final Pattern OPEN_NAME = Pattern.compile("log_inprogress_(\\d+)(\\..*)?");

    private static final Comparator<LogSegmentFile> ORDER =
            Comparator.comparingLong(LogSegmentFile::firstIndex).thenComparingLong(LogSegmentFile::lastIndex);

    /** Parses a segment file name, or returns empty if the file is not a log segment. */
    static Optional<LogSegmentFile> of(Path path) {
        String name = path.getFileName().toString();
        Matcher closed = CLOSED_NAME.matcher(name);
        if (closed.matches()) {
            return Optional.of(
                    new LogSegmentFile(path, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
        }
        Matcher open = OPEN_NAME.matcher(name);
        return open.matches()
                ? Optional.of(new LogSegmentFile(path, Long.parseLong(open.group(1)), Long.MAX_VALUE))
                : Optional.empty();
    }

    /** Returns the log segments in a directory, oldest first. */
    public static List<LogSegmentFile> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> of(file).stream()).sorted().toList();
        }
    }

    /** Returns the path that this segment would have if it were closed at the given log index. */
    public Path pathWithLastIndex(long endIndex) {
        return path.resolveSibling("log_" + firstIndex + "-" + endIndex);
    }

    public boolean isOpen() {
        return lastIndex == Long.MAX_VALUE;
    }

    @Override
    public int compareTo(LogSegmentFile other) {
        return ORDER.compare(this, other);
    }
}
