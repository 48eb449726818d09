package dev.quorumgate.storage.backup;

import dev.quorumgate.common.text.ByteCount;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An output stream that aborts a backup to the data directory's disk before the backup consumes the space reserved for
 * pushes.
 */
public final class DiskReserveGuard extends FilterOutputStream {
    /**
     * Two devices whose free space differs by less than this are assumed to share a storage pool. Subvolumes and
     * datasets in one pool are different devices, but report about the same free space.
     */
    private static final long SAME_POOL_TOLERANCE_BYTES = 1 << 20;

    private final FileStore disk;
    private final long freeBytesMin;

    private DiskReserveGuard(OutputStream out, FileStore disk, long freeBytesMin) {
        super(out);
        this.disk = disk;
        this.freeBytesMin = freeBytesMin;
    }

    /**
     * Wraps a stream to a file in {@code directory} so that twice the reserve stays free. Returns the stream unchanged
     * if {@code directory} shares no disk space with the data directory.
     */
    public static OutputStream wrapIfSameDisk(OutputStream out, Path directory, Path dataDirectory, long reserveBytes)
            throws IOException {
        FileStore disk = Files.getFileStore(dataDirectory);
        boolean isShared =
                Files.getAttribute(directory, "unix:dev").equals(Files.getAttribute(dataDirectory, "unix:dev"))
                        || Math.abs(Files.getFileStore(directory).getUsableSpace() - disk.getUsableSpace())
                                < SAME_POOL_TOLERANCE_BYTES;
        return isShared ? new DiskReserveGuard(out, disk, 2 * reserveBytes) : out;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (disk.getUsableSpace() - length < freeBytesMin) {
            throw new IOException(
                    "the directory is on the data disk, where backups must leave " + ByteCount.format(freeBytesMin)
                            + " free (twice --storage.reserve); free some space, lower --backup.keep, or use another disk");
        }
        out.write(bytes, offset, length);
    }
}
