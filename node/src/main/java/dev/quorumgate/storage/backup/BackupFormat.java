package dev.quorumgate.storage.backup;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Constants shared by the backup writer and reader. {@code backup.proto} describes the file format. */
final class BackupFormat {
    static final int VERSION = 1;

    /** The size at which buffered records are written as a frame. */
    static final int FRAME_BYTES = 256 << 10;

    /**
     * The maximum frame size that the reader accepts. A frame contains at least one record, which may be as large as
     * the largest push.
     */
    static final int FRAME_BYTES_MAX = 1 << 30;

    /** The size of a frame header, which consists of the length and the checksum. */
    static final int FRAME_HEADER_BYTES = 2 * Integer.BYTES;

    private BackupFormat() {}

    static byte[] magicBytes() {
        return "QGBACKUP".getBytes(StandardCharsets.US_ASCII);
    }

    static int computeChecksum(byte[] message) {
        CRC32C crc = new CRC32C();
        crc.update(message);
        return (int) crc.getValue();
    }
}
