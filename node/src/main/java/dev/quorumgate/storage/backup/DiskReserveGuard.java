package dev.quorumgate.storage.backup;

import dev.quorumgate.common.text.ByteCount;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Ends a backup on the disk of the data directory before it takes the space that pushes need. */
public final class DiskReserveGuard extends FilterOutputStream {
    /** Subvolumes and datasets of one pool are different devices, but report about the same free space. */
    private static final long SAME_POOL_BYTES = 1 << 20;

    private final FileStore disk;
    private final long freeBytesMin;

    private DiskReserveGuard(OutputStream out, FileStore disk, long freeBytesMin) {
        super(out);
        this.disk = disk;
        this.freeBytesMin = freeBytesMin;
    }

    /** Guards a stream to a file in {@code directory}, if that shares its space with {@code storage}. */
    public static OutputStream around(OutputStream out, Path directory, Path storage, long reserveBytes)
            throws IOException {
        FileStore disk = Files.getFileStore(storage);
        boolean isShared = Files.getAttribute(directory, "unix:dev").equals(Files.getAttribute(storage, "unix:dev"))
                || Math.abs(Files.getFileStore(directory).getUsableSpace() - disk.getUsableSpace()) < SAME_POOL_BYTES;
        return isShared ? new DiskReserveGuard(out, disk, 2 * reserveBytes) : out;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (disk.getUsableSpace() - length < freeBytesMin) {
            throw new IOException(
                    "the directory is on the data disk, where backups must leave " + ByteCount.text(freeBytesMin)
                            + " free (twice --storage.reserve); free some space, lower --backup.keep, or use another disk");
        }
        out.write(bytes, offset, length);
    }
}
