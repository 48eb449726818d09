package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.raft.ratis.LogSegmentFile;
import dev.quorumgate.common.text.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads the Raft log of a stopped node. Startup and cluster recovery both rely on this class alone to distinguish
 * corruption from incomplete writes.
 */
public final class OfflineLog {
    private final List<LogSegmentFile> segments;

    private OfflineLog(List<LogSegmentFile> segments) {
        this.segments = segments;
    }

    /** Receives the entries of a Raft log in log order. */
    public interface Entries {
        void batch(LogPosition at, PartialEntry entry) throws IOException;

        void configuration(LogPosition at, ClusterConfiguration members) throws IOException;

        /** Receives an internal Ratis entry, which has neither commands nor a configuration. */
        void other(LogPosition at) throws IOException;
    }

    /**
     * The result of scanning the log up to its end or the first corruption.
     *
     * @param last the position of the last intact entry
     * @param damage a description of the corruption that stopped the scan, if any
     * @param torn the partially written entry after the last intact entry, if any
     * @param misnamed the last segment, if it ends at the last intact entry but its file name claims a later index
     * @param largestBytes the size of the largest entry
     */
    record End(
            LogPosition last,
            Optional<String> damage,
            Optional<Torn> torn,
            Optional<LogSegmentFile> misnamed,
            int largestBytes) {}

    /**
     * A partially written log entry, of which {@code file} contains {@code bytes} bytes starting at {@code position}.
     */
    record Torn(Path file, long index, int position, int bytes) {}

    static OfflineLog in(Path current) throws IOException {
        if (!Files.isDirectory(current)) {
            return new OfflineLog(List.of());
        }
        return new OfflineLog(LogSegmentFile.in(current));
    }

    /** Scans the whole log for corruption. */
    End check() throws IOException {
        Run run = new Run(LogPosition.START, (segment, entry) -> {});
        run.readAll(segments);
        return run.end();
    }

    /** Returns the last configuration entry at or before {@code indexMax}, if any. */
    Optional<LogEntryProto> lastConfiguration(long indexMax) throws IOException {
        List<LogEntryProto> found = new ArrayList<>();
        Run run = new Run(LogPosition.START, (segment, entry) -> {
            LogEntryProto parsed = segment.parse(entry);
            if (parsed.hasConfigurationEntry() && parsed.getIndex() <= indexMax) {
                found.add(parsed);
            }
        });
        run.readAll(segments);
        return found.stream().reduce((earlier, later) -> later);
    }

    /** Returns whether all log segment files are empty. */
    boolean isEmpty() {
        return segments.stream().allMatch(segment -> segment.path().toFile().length() == 0);
    }

    /**
     * Visits the entries that follow the given position, up to the end of the log or the first corruption. An entry
     * with a lower term than its predecessor is invalid: it is a stale entry that was never overwritten.
     *
     * @return a description of the corruption or gap in the requested range, or empty if the range is intact
     * @throws IOException if an entry has a newer format, the visitor fails, or a file is unreadable
     */
    public Optional<String> read(LogPosition after, Entries entries) throws IOException {
        List<LogSegmentFile> behind =
                segments.stream().filter(each -> each.last() > after.index()).toList();
        if (!behind.isEmpty() && behind.get(0).first() > after.index() + 1) {
            return Optional.of(missing(after.index() + 1, behind.get(0)));
        }
        Run run = new Run(after, (segment, entry) -> pass(entry.place(), segment.parse(entry), entries));
        run.readAll(behind);
        return run.end().damage();
    }

    private static void pass(LogPosition at, LogEntryProto entry, Entries entries) throws IOException {
        switch (entry.getLogEntryBodyCase()) {
            case STATEMACHINELOGENTRY -> entries.batch(at, PartialEntry.of(entry));
            case CONFIGURATIONENTRY -> entries.configuration(at, OfflineRaftStorage.configuration(entry));
            case METADATAENTRY, LOGENTRYBODY_NOT_SET -> entries.other(at);
        }
    }

    private static String missing(long index, LogSegmentFile next) {
        return "entry " + index + " of the log is missing: the next log segment is '" + next.path() + "'";
    }

    private interface Taker {
        void take(SegmentBytes segment, SegmentBytes.Entry entry) throws IOException;
    }

    /**
     * A single pass over the log that validates each entry, and hands the entries after a given position to a consumer.
     */
    private static final class Run {
        private final LogPosition after;
        private final Taker taker;
        private final SegmentBytes bytes = new SegmentBytes();
        private LogPosition last = LogPosition.START;
        private Optional<String> damage = Optional.empty();
        private Optional<Torn> torn = Optional.empty();
        private Optional<LogSegmentFile> misnamed = Optional.empty();
        private int largestBytes;

        Run(LogPosition after, Taker taker) {
            this.after = after;
            this.taker = taker;
        }

        End end() {
            return new End(last, damage, torn, misnamed, largestBytes);
        }

        void readAll(List<LogSegmentFile> segments) throws IOException {
            for (LogSegmentFile segment : segments) {
                if (segment.equals(segments.get(0))) {
                    last = new LogPosition(last.term(), segment.first() - 1);
                }
                if (torn.isPresent() || segment.first() > last.index() + 1) {
                    damage = Optional.of(missing(last.index() + 1, segment));
                } else if (segment.first() <= last.index()) {
                    damage = Optional.of("log segment '" + segment.path() + "' starts with entry " + segment.first()
                            + ", which another segment has as well");
                } else {
                    read(segment, segment.equals(segments.get(segments.size() - 1)));
                }
                if (damage.isPresent()) {
                    return;
                }
            }
        }

        private void read(LogSegmentFile segment, boolean isLast) throws IOException {
            load(segment);
            if (segment.isOpen() && bytes.isUnused()) {
                return; // the node stopped right after creating the file
            }
            if (!bytes.hasHeader()) {
                note(segment, 0, "it has an invalid segment header");
                return;
            }
            int at = SegmentBytes.headerBytes();
            while (damage.isEmpty() && last.index() < segment.last() && !bytes.isZero(at, bytes.size())) {
                Optional<SegmentBytes.Entry> entry = next(at);
                if (entry.isPresent()) {
                    take(segment, at, entry.get());
                    at = entry.get().next();
                } else if (segment.isOpen() && TornEntry.isAt(bytes, at)) {
                    torn = Optional.of(new Torn(segment.path(), last.index() + 1, at, bytes.endOfWritten() - at));
                    return;
                } else {
                    note(segment, at, "entry " + (last.index() + 1) + " does not match its length and checksum");
                }
            }
            if (damage.isEmpty() && !segment.isOpen() && last.index() < segment.last()) {
                if (isLast && at == bytes.size() && last.index() >= segment.first()) {
                    // To drop uncommitted entries, Ratis deletes later segments, shortens this one, and then renames
                    // it. The node was killed before the last step.
                    misnamed = Optional.of(segment);
                } else {
                    note(segment, at, "it ends there, without entry " + (last.index() + 1));
                }
            }
        }

        /**
         * Reads the entry at the given offset. Skips corrupt entries up to the scan's start position, because the
         * snapshot covers them.
         */
        private Optional<SegmentBytes.Entry> next(int at) {
            Optional<SegmentBytes.Entry> entry = bytes.entryAt(at);
            if (entry.isPresent() || last.index() >= after.index()) {
                return entry;
            }
            Optional<SegmentBytes.Entry> later = bytes.entryBehind(at)
                    .filter(each ->
                            each.place().index() > last.index() && each.place().index() <= after.index() + 1);
            later.ifPresent(
                    each -> last = new LogPosition(last.term(), each.place().index() - 1));
            return later;
        }

        private void load(LogSegmentFile segment) throws IOException {
            try {
                bytes.read(segment.path());
            } catch (IOException e) {
                throw new IOException(
                        "cannot read log segment '" + segment.path() + "': " + FileFailure.describe(e), e);
            }
        }

        private void take(LogSegmentFile segment, int at, SegmentBytes.Entry entry) throws IOException {
            LogPosition place = entry.place();
            boolean isWanted = place.index() > after.index();
            long termBefore = isWanted ? Math.max(last.term(), after.term()) : last.term();
            if (place.index() != last.index() + 1) {
                note(
                        segment,
                        at,
                        "found entry " + place.index() + " where entry " + (last.index() + 1) + " was expected");
            } else if (place.term() < termBefore) {
                note(
                        segment,
                        at,
                        "entry " + place.index() + " has term " + place.term() + ", but the previous entry has term "
                                + termBefore);
            } else {
                last = place;
                largestBytes = Math.max(largestBytes, entry.to() - entry.from());
                if (isWanted) {
                    taker.take(bytes, entry);
                }
            }
        }

        private void note(LogSegmentFile segment, int at, String what) {
            damage = Optional.of("log segment '" + segment.path() + "' is damaged at byte " + at + ": " + what);
        }
    }
}
