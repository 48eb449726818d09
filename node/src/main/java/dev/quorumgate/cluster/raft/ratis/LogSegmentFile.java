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
 * A file of Ratis's log, parsed from its name.
 *
 * @param first index of its first entry
 * @param last index of its last entry; the largest possible number while the segment is open, which means that it is still
 *     written
 */
public record LogSegmentFile(Path path, long first, long last) implements Comparable<LogSegmentFile> {
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");

    /** Ratis also reads files with any suffix after that. */
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)(\\..*)?");

    private static final Comparator<LogSegmentFile> ORDER =
            Comparator.comparingLong(LogSegmentFile::first).thenComparingLong(LogSegmentFile::last);

    /** Empty for other files. */
    static Optional<LogSegmentFile> of(Path path) {
        String name = path.getFileName().toString();
        Matcher closed = CLOSED.matcher(name);
        if (closed.matches()) {
            return Optional.of(
                    new LogSegmentFile(path, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
        }
        Matcher open = OPEN.matcher(name);
        return open.matches()
                ? Optional.of(new LogSegmentFile(path, Long.parseLong(open.group(1)), Long.MAX_VALUE))
                : Optional.empty();
    }

    /** Returns the segments in a directory, the oldest one first. */
    public static List<LogSegmentFile> in(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> of(file).stream()).sorted().toList();
        }
    }

    /** The path of a closed segment that ends with the entry {@code end}. */
    public Path endingWith(long end) {
        return path.resolveSibling("log_" + first + "-" + end);
    }

    public boolean isOpen() {
        return last == Long.MAX_VALUE;
    }

    @Override
    public int compareTo(LogSegmentFile other) {
        return ORDER.compare(this, other);
    }
}
