package dev.quorumgate.storage.backup;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Constants for the writer and the reader of backup files. {@code backup.proto} describes the format. */
final class BackupFormat {
    static final int VERSION = 1;

    /** A frame of records is written when it has this size. */
    static final int FRAME_BYTES = 256 << 10;

    /** The largest frame that is read. A frame has at least one record, which may be as large as the largest push. */
    static final int FRAME_BYTES_MAX = 1 << 30;

    /** Length and checksum. */
    static final int FRAME_HEAD_BYTES = 2 * Integer.BYTES;

    private BackupFormat() {}

    static byte[] magic() {
        return "QGBACKUP".getBytes(StandardCharsets.US_ASCII);
    }

    static int checksum(byte[] message) {
        CRC32C crc = new CRC32C();
        crc.update(message);
        return (int) crc.getValue();
    }
}
