package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.model.LogPosition;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;

/**
 * Holds one Ratis log segment in memory, and parses its frames. A segment consists of a header, one frame per entry
 * (the length, the entry, and a checksum of both), and zero padding. A segment holds only a few MiB or one large entry,
 * so it is read whole. The buffer is reused for the next segment, which is much faster.
 */
final class SegmentBytes {
    static final int CHECKSUM_BYTES = Integer.BYTES;

    /** An entry size that no setting can exceed, so a greater frame length indicates corruption. */
    private static final int ENTRY_MAX = 1 << 30;

    private static final int VARINT_BYTES_MAX = 10;

    /**
     * The protobuf tags of an entry's first two fields. The term is at least 1 and thus always present; an index of 0
     * is omitted.
     */
    private static final int TERM_TAG = 1 << 3;

    private static final int INDEX_TAG = 2 << 3;

    private static final int READ_BYTES = 1 << 16;

    private final CRC32C checksum = new CRC32C();
    private byte[] bytes = {};
    private int size;

    /** Loads a segment file, replacing the buffer's previous content. */
    void read(Path file) throws IOException {
        size = Math.toIntExact(Files.size(file));
        if (size > bytes.length) {
            bytes = new byte[size];
        }
        try (InputStream in = Files.newInputStream(file)) {
            for (int from = 0; from < size; from += READ_BYTES) {
                int length = Math.min(READ_BYTES, size - from);
                if (in.readNBytes(bytes, from, length) < length) {
                    throw new EOFException("'" + file + "' became shorter while it was read");
                }
            }
        }
    }

    /**
     * The location of an intact log entry within the segment.
     *
     * @param from the offset of the entry's first byte, after the length prefix
     * @param to the exclusive end offset, where the checksum starts
     */
    record Entry(LogPosition place, int from, int to) {
        int next() {
            return to + CHECKSUM_BYTES;
        }
    }

    int size() {
        return size;
    }

    static int headerBytes() {
        return SegmentedRaftLogFormat.getHeaderLength();
    }

    boolean hasHeader() {
        return headerMatch() == headerBytes();
    }

    /** Returns whether the segment contains only zeros after a complete or partial header. */
    boolean isUnused() {
        return isZero(headerMatch(), size());
    }

    private int headerMatch() {
        return SegmentedRaftLogFormat.matchHeader(bytes, 0, Math.min(size(), headerBytes()));
    }

    boolean isZero(int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the offset after the last non-zero byte. */
    int endOfWritten() {
        int end = size();
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /**
     * Returns a frame's end offset according to its length prefix, or -1 if the length is invalid. The result may lie
     * beyond the end of the file.
     */
    long endOfFrame(int at) {
        long length = varint(at);
        return length < 1 || length > ENTRY_MAX ? -1 : at + bytesOf(length) + length + CHECKSUM_BYTES;
    }

    /**
     * Returns the entry whose frame starts at the given offset, or empty if the frame is invalid or fails its checksum.
     */
    Optional<Entry> entryAt(int at) {
        long end = endOfFrame(at);
        if (end < 0 || end > size()) {
            return Optional.empty();
        }
        int from = at + bytesOf(varint(at));
        int to = (int) end - CHECKSUM_BYTES;
        if (bytes[from] != TERM_TAG || checksumDifference(at, to) != 0) {
            return Optional.empty();
        }
        long term = varint(from + 1);
        int afterTerm = from + 1 + bytesOf(term);
        long index = bytes[afterTerm] == INDEX_TAG ? varint(afterTerm + 1) : 0;
        return Optional.of(new Entry(new LogPosition(term, index), from, to));
    }

    /** Returns the first intact entry whose frame starts after the given offset, if any. */
    Optional<Entry> entryBehind(int at) {
        int written = endOfWritten();
        for (int next = at + 1; next < written; next++) {
            Optional<Entry> entry = entryAt(next);
            if (entry.isPresent()) {
                return entry;
            }
        }
        return Optional.empty();
    }

    /** Returns the XOR of the checksum computed over a byte range and the checksum stored right after the range. */
    int checksumDifference(int from, int to) {
        checksum.reset();
        checksum.update(bytes, from, to - from);
        return (int) checksum.getValue() ^ storedChecksum(to);
    }

    /**
     * Returns whether a frame would pass its checksum if its length prefix were corrected to make the frame end at
     * {@code end}.
     */
    boolean isWholeWithEnd(int at, int end) {
        for (int lengthBytes = 1; lengthBytes <= bytesOf(ENTRY_MAX); lengthBytes++) {
            int length = end - CHECKSUM_BYTES - lengthBytes - at;
            if (length > 0 && bytesOf(length) == lengthBytes) {
                checksum.reset();
                for (int rest = length; rest != 0; rest >>>= 7) {
                    checksum.update(rest < 0x80 ? rest : (rest & 0x7f) | 0x80);
                }
                checksum.update(bytes, at + lengthBytes, length);
                return (int) checksum.getValue() == storedChecksum(end - CHECKSUM_BYTES);
            }
        }
        return false;
    }

    LogEntryProto parse(Entry entry) throws IOException {
        return LogEntryProto.parser().parseFrom(bytes, entry.from(), entry.to() - entry.from());
    }

    private int storedChecksum(int at) {
        return ByteBuffer.wrap(bytes).getInt(at);
    }

    /**
     * Reads a protobuf varint, or returns -1 if the varint is unterminated. Bytes beyond the end of the file count as
     * zero.
     */
    private long varint(int at) {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            byte next = at + i < size() ? bytes[at + i] : 0;
            value |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }

    private static int bytesOf(long varint) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(varint | 1);
        return (bits + 6) / 7;
    }
}
