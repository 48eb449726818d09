package dev.quorumgate.storage.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.proto.backup.Frame;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads the length-prefixed frames of a backup file sequentially, and verifies each frame's checksum.
 *
 * <p>A failed allocation for a frame is reported as corruption.
 */
final class FrameReader implements Closeable {
    private final InputStream in;
    private final Hasher hasher = Hashing.sha256().newHasher();
    private long position;
    private long frameStart;

    FrameReader(InputStream in) {
        this.in = in;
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
        if (length <= 0 || length > BackupFormat.FRAME_BYTES_MAX) {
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

    /**
     * Reads exactly {@code length} bytes. The buffer grows as data arrives, so a corrupt length cannot allocate more
     * memory than the rest of the file needs.
     */
    private byte[] readFully(int length) throws IOException {
        byte[] bytes;
        try {
            bytes = in.readNBytes(length);
        } catch (OutOfMemoryError e) {
            throw corruptFrameError("has a length of " + length + " bytes, for which there is not enough memory");
        }
        position += bytes.length;
        if (bytes.length < length) {
            throw new CorruptBackupException("the backup is damaged: it ends at byte " + position
                    + (position == frameStart ? ", without its last frame" : ", within the frame at byte " + frameStart)
                    + "; it was truncated while it was written or copied");
        }
        return bytes;
    }
}
