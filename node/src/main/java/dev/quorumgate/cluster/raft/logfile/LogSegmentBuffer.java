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
final class LogSegmentBuffer {
    static final int CHECKSUM_BYTES = Integer.BYTES;

    /** An entry size that no setting can exceed, so a greater frame length indicates corruption. */
    private static final int ENTRY_BYTES_MAX = 1 << 30;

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
            for (int startOffset = 0; startOffset < size; startOffset += READ_BYTES) {
                int length = Math.min(READ_BYTES, size - startOffset);
                if (in.readNBytes(bytes, startOffset, length) < length) {
                    throw new EOFException("'" + file + "' became shorter while it was read");
                }
            }
        }
    }

    /**
     * The location of an intact log entry within the segment.
     *
     * @param startOffset the offset of the entry's first byte, after the length prefix
     * @param endOffset the exclusive end offset, where the checksum starts
     */
    record Entry(LogPosition position, int startOffset, int endOffset) {
        int nextFrameOffset() {
            return endOffset + CHECKSUM_BYTES;
        }
    }

    int size() {
        return size;
    }

    static int headerBytes() {
        return SegmentedRaftLogFormat.getHeaderLength();
    }

    boolean hasHeader() {
        return matchingHeaderBytes() == headerBytes();
    }

    /** Returns whether the segment contains only zeros after a complete or partial header. */
    boolean isEmpty() {
        return isAllZeros(matchingHeaderBytes(), size());
    }

    private int matchingHeaderBytes() {
        return SegmentedRaftLogFormat.matchHeader(bytes, 0, Math.min(size(), headerBytes()));
    }

    boolean isAllZeros(int startOffset, int endOffset) {
        for (int i = startOffset; i < endOffset; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the offset after the last non-zero byte. */
    int dataEndOffset() {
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
    long frameEndOffset(int offset) {
        long length = readVarint(offset);
        return length < 1 || length > ENTRY_BYTES_MAX ? -1 : offset + varintSize(length) + length + CHECKSUM_BYTES;
    }

    /**
     * Returns the entry whose frame starts at the given offset, or empty if the frame is invalid or fails its checksum.
     */
    Optional<Entry> entryAt(int offset) {
        long end = frameEndOffset(offset);
        if (end < 0 || end > size()) {
            return Optional.empty();
        }
        int startOffset = offset + varintSize(readVarint(offset));
        int endOffset = (int) end - CHECKSUM_BYTES;
        if (bytes[startOffset] != TERM_TAG || checksumDifference(offset, endOffset) != 0) {
            return Optional.empty();
        }
        long term = readVarint(startOffset + 1);
        int afterTerm = startOffset + 1 + varintSize(term);
        long index = bytes[afterTerm] == INDEX_TAG ? readVarint(afterTerm + 1) : 0;
        return Optional.of(new Entry(new LogPosition(term, index), startOffset, endOffset));
    }

    /** Returns the first intact entry whose frame starts after the given offset, if any. */
    Optional<Entry> findEntryAfter(int offset) {
        int dataEnd = dataEndOffset();
        for (int next = offset + 1; next < dataEnd; next++) {
            Optional<Entry> entry = entryAt(next);
            if (entry.isPresent()) {
                return entry;
            }
        }
        return Optional.empty();
    }

    /** Returns the XOR of the checksum computed over a byte range and the checksum stored right after the range. */
    int checksumDifference(int startOffset, int endOffset) {
        checksum.reset();
        checksum.update(bytes, startOffset, endOffset - startOffset);
        return (int) checksum.getValue() ^ storedChecksum(endOffset);
    }

    /**
     * Returns whether a frame would pass its checksum if its length prefix were corrected to make the frame end at
     * {@code end}.
     */
    boolean isValidFrameEndingAt(int offset, int end) {
        for (int lengthBytes = 1; lengthBytes <= varintSize(ENTRY_BYTES_MAX); lengthBytes++) {
            int length = end - CHECKSUM_BYTES - lengthBytes - offset;
            if (length > 0 && varintSize(length) == lengthBytes) {
                checksum.reset();
                for (int rest = length; rest != 0; rest >>>= 7) {
                    checksum.update(rest < 0x80 ? rest : (rest & 0x7f) | 0x80);
                }
                checksum.update(bytes, offset + lengthBytes, length);
                return (int) checksum.getValue() == storedChecksum(end - CHECKSUM_BYTES);
            }
        }
        return false;
    }

    LogEntryProto parse(Entry entry) throws IOException {
        return LogEntryProto.parser().parseFrom(bytes, entry.startOffset(), entry.endOffset() - entry.startOffset());
    }

    private int storedChecksum(int offset) {
        return ByteBuffer.wrap(bytes).getInt(offset);
    }

    /**
     * Reads a protobuf varint, or returns -1 if the varint is unterminated. Bytes beyond the end of the file count as
     * zero.
     */
    private long readVarint(int offset) {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            byte next = offset + i < size() ? bytes[offset + i] : 0;
            value |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }

    private static int varintSize(long value) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(value | 1);
        return (bits + 6) / 7;
    }
}
