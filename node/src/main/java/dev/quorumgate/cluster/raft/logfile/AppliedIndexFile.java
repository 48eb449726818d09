package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in two small files what the log must contain at the next start. Ratis applies an entry only after this node has it
 * on disk. So if neither the log nor a snapshot reaches the last applied entry, the log has lost its end.
 *
 * <ul>
 *   <li>{@code
 * applied} has the index of the last applied entry. It is written without waiting for the disk: after a power failure it may
 * be too low, but never too high.
 *   <li>{@code log-may-be-empty} means that the log may have no entries, because none has been
 * applied since the file was written. From the first applied entry on, Ratis always keeps at least the last entries, except
 * right after a snapshot from the leader ({@link SnapshotDirectory#isReceived}).
 * </ul>
 */
public final class AppliedIndexFile implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(AppliedIndexFile.class);

    private static final String EMPTY_LOG = "log-may-be-empty";
    private static final String INDEX = "applied";

    /** The index, followed by its complement. After a power failure, a new file may contain anything. */
    private static final int INDEX_BYTES = 2 * Long.BYTES;

    private final Path group;
    private final Path emptyLog;
    private final Path indexFile;

    /** The last recorded index. Only the apply thread uses this and the following fields. */
    private boolean mayBeEmpty = true;

    private @Nullable RandomAccessFile open;
    private long written;

    /** @param group Ratis's directory of the cluster */
    public AppliedIndexFile(Path group) {
        this.group = group;
        this.emptyLog = group.resolve(EMPTY_LOG);
        this.indexFile = group.resolve(INDEX);
    }

    boolean allowsEmptyLog() {
        return Files.exists(emptyLog);
    }

    /** The last entry that is known to have been applied; -1 for none. */
    long index() throws IOException {
        byte[] bytes = Files.exists(indexFile) ? Files.readAllBytes(indexFile) : new byte[0];
        if (bytes.length != INDEX_BYTES) {
            return -1;
        }
        ByteBuffer values = ByteBuffer.wrap(bytes);
        long index = values.getLong();
        return values.getLong() == ~index ? index : -1;
    }

    /** Records that the log may be empty. When this method returns, the record is on disk. */
    public void allowEmptyLog() throws IOException {
        Files.write(emptyLog, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        Files.deleteIfExists(indexFile);
        DurableFile.sync(group);
    }

    /** Records that an entry was applied, so the log has it. It is harmless if a crash brings the old file back. */
    public void entryApplied(long index) {
        if (mayBeEmpty) {
            mayBeEmpty = !emptyLog.toFile().delete() && allowsEmptyLog();
        }
        try {
            write(index);
        } catch (IOException e) {
            logger.debug("cannot record that entry {} was applied; the previous record is kept", index, e);
        }
    }

    private void write(long index) throws IOException {
        RandomAccessFile file = open;
        if (file == null) {
            written = index();
            file = new RandomAccessFile(indexFile.toFile(), "rw");
            open = file;
        }
        if (index > written) { // after a start, entries that were applied before are applied again
            file.seek(0);
            file.write(ByteBuffer.allocate(INDEX_BYTES)
                    .putLong(index)
                    .putLong(~index)
                    .array());
            written = index;
        }
    }

    /** Call it when no entry will be applied any more. */
    @Override
    public void close() {
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                logger.debug("cannot close '{}'", indexFile, e);
            }
        }
    }
}
