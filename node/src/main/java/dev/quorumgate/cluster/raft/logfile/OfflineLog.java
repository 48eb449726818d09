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
    public interface EntryVisitor {
        void onBatch(LogPosition position, PartiallyDecodedEntry entry) throws IOException;

        void onConfiguration(LogPosition position, ClusterConfiguration members) throws IOException;

        /** Receives an internal Ratis entry, which has neither commands nor a configuration. */
        void onInternalEntry(LogPosition position) throws IOException;
    }

    /**
     * The result of scanning the log up to its end or the first corruption.
     *
     * @param lastIntact the position of the last intact entry
     * @param corruption a description of the corruption that stopped the scan, if any
     * @param tornWrite the partially written entry after the last intact entry, if any
     * @param misnamedSegment the last segment, if it ends at the last intact entry but its file name claims a later
     *     index
     * @param largestEntryBytes the size of the largest entry
     */
    record ScanResult(
            LogPosition lastIntact,
            Optional<String> corruption,
            Optional<TornWrite> tornWrite,
            Optional<LogSegmentFile> misnamedSegment,
            int largestEntryBytes) {}

    /**
     * A partially written log entry, of which {@code file} contains {@code bytes} bytes starting at {@code position}.
     */
    record TornWrite(Path file, long index, int position, int bytes) {}

    static OfflineLog of(Path logDirectory) throws IOException {
        if (!Files.isDirectory(logDirectory)) {
            return new OfflineLog(List.of());
        }
        return new OfflineLog(LogSegmentFile.list(logDirectory));
    }

    /** Scans the whole log for corruption. */
    ScanResult scan() throws IOException {
        LogScanner scanner = new LogScanner(LogPosition.START, (segment, entry) -> {});
        scanner.readAll(segments);
        return scanner.toResult();
    }

    /** Returns the last configuration entry at or before {@code indexMax}, if any. */
    Optional<LogEntryProto> findLastConfiguration(long indexMax) throws IOException {
        List<LogEntryProto> configurations = new ArrayList<>();
        LogScanner scanner = new LogScanner(LogPosition.START, (segment, entry) -> {
            LogEntryProto parsed = segment.parse(entry);
            if (parsed.hasConfigurationEntry() && parsed.getIndex() <= indexMax) {
                configurations.add(parsed);
            }
        });
        scanner.readAll(segments);
        return configurations.stream().reduce((earlier, later) -> later);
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
    public Optional<String> read(LogPosition startAfter, EntryVisitor visitor) throws IOException {
        List<LogSegmentFile> laterSegments = segments.stream()
                .filter(each -> each.lastIndex() > startAfter.index())
                .toList();
        if (!laterSegments.isEmpty() && laterSegments.get(0).firstIndex() > startAfter.index() + 1) {
            return Optional.of(missingEntryMessage(startAfter.index() + 1, laterSegments.get(0)));
        }
        LogScanner scanner = new LogScanner(
                startAfter, (segment, entry) -> dispatchEntry(entry.position(), segment.parse(entry), visitor));
        scanner.readAll(laterSegments);
        return scanner.toResult().corruption();
    }

    private static void dispatchEntry(LogPosition position, LogEntryProto entry, EntryVisitor visitor)
            throws IOException {
        switch (entry.getLogEntryBodyCase()) {
            case STATEMACHINELOGENTRY -> visitor.onBatch(position, PartiallyDecodedEntry.of(entry));
            case CONFIGURATIONENTRY -> visitor.onConfiguration(position, OfflineRaftStorage.toConfiguration(entry));
            case METADATAENTRY, LOGENTRYBODY_NOT_SET -> visitor.onInternalEntry(position);
        }
    }

    private static String missingEntryMessage(long index, LogSegmentFile next) {
        return "entry " + index + " of the log is missing: the next log segment is '" + next.path() + "'";
    }

    private interface EntryConsumer {
        void accept(LogSegmentBuffer segment, LogSegmentBuffer.Entry entry) throws IOException;
    }

    /**
     * A single pass over the log that validates each entry, and hands the entries after a given position to a consumer.
     */
    private static final class LogScanner {
        private final LogPosition startAfter;
        private final EntryConsumer consumer;
        private final LogSegmentBuffer bytes = new LogSegmentBuffer();
        private LogPosition lastIntact = LogPosition.START;
        private Optional<String> corruption = Optional.empty();
        private Optional<TornWrite> tornWrite = Optional.empty();
        private Optional<LogSegmentFile> misnamedSegment = Optional.empty();
        private int largestEntryBytes;

        LogScanner(LogPosition startAfter, EntryConsumer consumer) {
            this.startAfter = startAfter;
            this.consumer = consumer;
        }

        ScanResult toResult() {
            return new ScanResult(lastIntact, corruption, tornWrite, misnamedSegment, largestEntryBytes);
        }

        void readAll(List<LogSegmentFile> segments) throws IOException {
            for (LogSegmentFile segment : segments) {
                if (segment.equals(segments.get(0))) {
                    lastIntact = new LogPosition(lastIntact.term(), segment.firstIndex() - 1);
                }
                if (tornWrite.isPresent() || segment.firstIndex() > lastIntact.index() + 1) {
                    corruption = Optional.of(missingEntryMessage(lastIntact.index() + 1, segment));
                } else if (segment.firstIndex() <= lastIntact.index()) {
                    corruption = Optional.of("log segment '" + segment.path() + "' starts with entry "
                            + segment.firstIndex() + ", which another segment has as well");
                } else {
                    readSegment(segment, segment.equals(segments.get(segments.size() - 1)));
                }
                if (corruption.isPresent()) {
                    return;
                }
            }
        }

        private void readSegment(LogSegmentFile segment, boolean isLast) throws IOException {
            loadSegment(segment);
            if (segment.isOpen() && bytes.isEmpty()) {
                return; // the node stopped right after creating the file
            }
            if (!bytes.hasHeader()) {
                recordCorruption(segment, 0, "it has an invalid segment header");
                return;
            }
            int offset = LogSegmentBuffer.headerBytes();
            while (corruption.isEmpty()
                    && lastIntact.index() < segment.lastIndex()
                    && !bytes.isAllZeros(offset, bytes.size())) {
                Optional<LogSegmentBuffer.Entry> entry = readEntry(offset);
                if (entry.isPresent()) {
                    processEntry(segment, offset, entry.get());
                    offset = entry.get().nextFrameOffset();
                } else if (segment.isOpen() && TornEntryDetector.isTornEntry(bytes, offset)) {
                    tornWrite = Optional.of(new TornWrite(
                            segment.path(), lastIntact.index() + 1, offset, bytes.dataEndOffset() - offset));
                    return;
                } else {
                    recordCorruption(
                            segment,
                            offset,
                            "entry " + (lastIntact.index() + 1) + " does not match its length and checksum");
                }
            }
            if (corruption.isEmpty() && !segment.isOpen() && lastIntact.index() < segment.lastIndex()) {
                if (isLast && offset == bytes.size() && lastIntact.index() >= segment.firstIndex()) {
                    // To drop uncommitted entries, Ratis deletes later segments, shortens this one, and then renames
                    // it. The node was killed before the last step.
                    misnamedSegment = Optional.of(segment);
                } else {
                    recordCorruption(segment, offset, "it ends there, without entry " + (lastIntact.index() + 1));
                }
            }
        }

        /**
         * Reads the entry at the given offset. Skips corrupt entries up to the scan's start position, because the
         * snapshot covers them.
         */
        private Optional<LogSegmentBuffer.Entry> readEntry(int offset) {
            Optional<LogSegmentBuffer.Entry> entry = bytes.entryAt(offset);
            if (entry.isPresent() || lastIntact.index() >= startAfter.index()) {
                return entry;
            }
            Optional<LogSegmentBuffer.Entry> later = bytes.findEntryAfter(offset)
                    .filter(each -> each.position().index() > lastIntact.index()
                            && each.position().index() <= startAfter.index() + 1);
            later.ifPresent(each -> lastIntact =
                    new LogPosition(lastIntact.term(), each.position().index() - 1));
            return later;
        }

        private void loadSegment(LogSegmentFile segment) throws IOException {
            try {
                bytes.read(segment.path());
            } catch (IOException e) {
                throw new IOException(
                        "cannot read log segment '" + segment.path() + "': " + FileFailure.describe(e), e);
            }
        }

        private void processEntry(LogSegmentFile segment, int offset, LogSegmentBuffer.Entry entry) throws IOException {
            LogPosition position = entry.position();
            boolean isInRange = position.index() > startAfter.index();
            long previousTerm = isInRange ? Math.max(lastIntact.term(), startAfter.term()) : lastIntact.term();
            if (position.index() != lastIntact.index() + 1) {
                recordCorruption(
                        segment,
                        offset,
                        "found entry " + position.index() + " where entry " + (lastIntact.index() + 1)
                                + " was expected");
            } else if (position.term() < previousTerm) {
                recordCorruption(
                        segment,
                        offset,
                        "entry " + position.index() + " has term " + position.term()
                                + ", but the previous entry has term " + previousTerm);
            } else {
                lastIntact = position;
                largestEntryBytes = Math.max(largestEntryBytes, entry.endOffset() - entry.startOffset());
                if (isInRange) {
                    consumer.accept(bytes, entry);
                }
            }
        }

        private void recordCorruption(LogSegmentFile segment, int offset, String detail) {
            corruption =
                    Optional.of("log segment '" + segment.path() + "' is damaged at byte " + offset + ": " + detail);
        }
    }
}
