package dev.quorumgate.clustertests.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * Edits the bytes of a Ratis log segment. A segment has an eight-byte header, entries, and zero padding. Each entry
 * consists of a length, a payload, and a CRC-32C of both.
 */
public final class LogSegment {
    private static final int HEADER_BYTES = 8;

    private LogSegment() {}

    /** Returns a copy of the segment with its last entry modified. The entry's serialized size must not change. */
    public static byte[] withLastEntry(byte[] segment, UnaryOperator<LogEntryProto> change) throws IOException {
        int lastOffset = -1;
        for (int offset = HEADER_BYTES;
                offset < segment.length && segment[offset] != 0;
                offset += readEntryLength(segment, offset) + Integer.BYTES) {
            lastOffset = offset;
        }
        int length = readEntryLength(segment, lastOffset);
        int size = CodedInputStream.newInstance(segment, lastOffset, length).readRawVarint32();
        LogEntryProto entry =
                change.apply(LogEntryProto.parseFrom(ByteBuffer.wrap(segment, lastOffset + length - size, size)));
        byte[] changed = segment.clone();
        CodedOutputStream out = CodedOutputStream.newInstance(changed, lastOffset, length);
        out.writeUInt32NoTag(entry.getSerializedSize());
        entry.writeTo(out);
        out.checkNoSpaceLeft();
        CRC32C checksum = new CRC32C();
        checksum.update(changed, lastOffset, length);
        ByteBuffer.wrap(changed).putInt(lastOffset + length, (int) checksum.getValue());
        return changed;
    }

    /** Returns the length of the entry at an offset, including its size prefix but not its checksum. */
    private static int readEntryLength(byte[] segment, int offset) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(segment, offset, segment.length - offset);
        int size = in.readRawVarint32();
        return in.getTotalBytesRead() + size;
    }
}
