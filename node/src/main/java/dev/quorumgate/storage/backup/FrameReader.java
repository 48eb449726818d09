package dev.quorumgate.storage.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.proto.backup.Frame;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Reads the length-prefixed frames of a backup file sequentially, and verifies each frame's checksum. */
final class FrameReader implements Closeable {
    /** The maximum size of a protobuf field's tag and length. */
    private static final int FIELD_PREFIX_BYTES = 10;

    private final BufferedInputStream in;
    private final Hasher hasher = Hashing.sha256().newHasher();
    private long position;
    private long frameStart;

    FrameReader(InputStream in) {
        this.in = new BufferedInputStream(in, BackupFormat.FRAME_BYTES);
    }

    /** Returns the number of bytes read so far. */
    long position() {
        return position;
    }

    void readMagic() throws IOException {
        byte[] magic = BackupFormat.magicBytes();
        byte[] actual = in.readNBytes(magic.length);
        if (!Arrays.equals(actual, magic)) {
            throw new CorruptBackupException("this is not a Quorumgate backup: the file signature does not match");
        }
        hasher.putBytes(actual);
        position += actual.length;
    }

    /** Returns the SHA-256 of all bytes before the final frame. Call it only once, after that frame. */
    byte[] digest() {
        return hasher.hash().asBytes();
    }

    Frame readFrame() throws IOException {
        frameStart = position;
        ByteBuffer header = ByteBuffer.wrap(readFully(BackupFormat.FRAME_HEADER_BYTES));
        int length = header.getInt();
        int checksum = header.getInt();
        if (length <= 0
                || length > BackupFormat.FRAME_BYTES_MAX
                || (length > BackupFormat.FRAME_BYTES && contradictsMessage(length))) {
            throw corruptFrameError("has a wrong length of " + Integer.toUnsignedString(length) + " bytes");
        }
        byte[] message = readFully(length);
        if (BackupFormat.computeChecksum(message) != checksum) {
            throw corruptFrameError("has a wrong checksum");
        }
        try {
            Frame frame = Frame.parseFrom(message);
            if (!frame.hasEnd()) {
                hasher.putBytes(header.array()).putBytes(message);
            }
            return frame;
        } catch (InvalidProtocolBufferException e) {
            throw corruptFrameError("cannot be read: " + e.getMessage());
        }
    }

    /**
     * Returns whether the next message has another length than its frame header states. A message consists of one
     * field, so its first bytes repeat the length. The checksum could reveal a corrupt length only after up to a
     * gigabyte had been read into memory.
     */
    private boolean contradictsMessage(int length) throws IOException {
        in.mark(FIELD_PREFIX_BYTES);
        byte[] prefix = in.readNBytes(FIELD_PREFIX_BYTES);
        in.reset();
        if (prefix.length < FIELD_PREFIX_BYTES) {
            return false; // reading the frame reports the truncation
        }
        CodedInputStream field = CodedInputStream.newInstance(prefix);
        try {
            field.readTag();
            return field.readRawVarint32() != length - field.getTotalBytesRead();
        } catch (InvalidProtocolBufferException e) {
            return true;
        }
    }

    void requireEndOfFile() throws IOException {
        if (in.read() >= 0) {
            throw new CorruptBackupException(
                    "the backup is damaged: there are more bytes after its end, at byte " + position);
        }
    }

    /** Creates an exception that reports corruption in the most recently read frame. */
    CorruptBackupException corruptFrameError(String problem) {
        return new CorruptBackupException("the backup is damaged: the frame at byte " + frameStart + " " + problem
                + "; use another copy of the file");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private byte[] readFully(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        position += bytes.length;
        if (bytes.length < length) {
            throw new CorruptBackupException("the backup is damaged: it ends at byte " + position
                    + (position == frameStart ? ", without its last frame" : ", within the frame at byte " + frameStart)
                    + "; it was truncated while it was written or copied");
        }
        return bytes;
    }
}
