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
 * Records what the Raft log must contain at the next startup. Ratis applies an entry only after it is on the local
 * disk, so if neither the log nor a snapshot reaches the last applied entry, the log has lost its tail. Two small files
 * are used:
 *
 * <ul>
 *   <li>{@code applied} holds the index of the last applied entry. The file is not synced, so after a power failure the
 *       index may be too low, but never too high.
 *   <li>{@code log-may-be-empty} permits an empty log, because no entry has been applied since the file was written.
 *       Once an entry is applied, Ratis always retains at least the latest entries, except right after installing a
 *       snapshot from the leader ({@link SnapshotDirectory#isFromLeader}).
 * </ul>
 */
public final class AppliedIndexFile implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(AppliedIndexFile.class);

    private static final String EMPTY_LOG_MARKER = "log-may-be-empty";
    private static final String INDEX_FILE = "applied";

    /**
     * The file size: the index followed by its bitwise complement, which detects the garbage that a power failure can
     * leave in a new file.
     */
    private static final int INDEX_BYTES = 2 * Long.BYTES;

    private final Path groupDirectory;
    private final Path emptyLogMarker;
    private final Path indexFile;

    /**
     * True until the {@code log-may-be-empty} file is known to be deleted. This and the following fields are confined
     * to the apply thread.
     */
    private boolean mayBeEmpty = true;

    private @Nullable RandomAccessFile openFile;
    private long writtenIndex;

    public AppliedIndexFile(Path groupDirectory) {
        this.groupDirectory = groupDirectory;
        this.emptyLogMarker = groupDirectory.resolve(EMPTY_LOG_MARKER);
        this.indexFile = groupDirectory.resolve(INDEX_FILE);
    }

    boolean isEmptyLogAllowed() {
        return Files.exists(emptyLogMarker);
    }

    /** Returns the index of the last entry known to have been applied, or -1 if no valid index is recorded. */
    long readIndex() throws IOException {
        byte[] bytes = Files.exists(indexFile) ? Files.readAllBytes(indexFile) : new byte[0];
        if (bytes.length != INDEX_BYTES) {
            return -1;
        }
        ByteBuffer values = ByteBuffer.wrap(bytes);
        long index = values.getLong();
        return values.getLong() == ~index ? index : -1;
    }

    /** Durably records that the Raft log may be empty. */
    public void allowEmptyLog() throws IOException {
        Files.write(emptyLogMarker, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        Files.deleteIfExists(indexFile);
        DurableFile.sync(groupDirectory);
    }

    /**
     * Records that an entry was applied, and must therefore be in the log. Losing this update in a crash is harmless.
     */
    public void recordApplied(long index) {
        if (mayBeEmpty) {
            mayBeEmpty = !emptyLogMarker.toFile().delete() && isEmptyLogAllowed();
        }
        try {
            write(index);
        } catch (IOException e) {
            logger.debug("cannot record that entry {} was applied; the previous record is kept", index, e);
        }
    }

    private void write(long index) throws IOException {
        RandomAccessFile file = openFile;
        if (file == null) {
            writtenIndex = readIndex();
            file = new RandomAccessFile(indexFile.toFile(), "rw");
            openFile = file;
        }
        if (index > writtenIndex) { // a restart reapplies earlier entries
            file.seek(0);
            file.write(ByteBuffer.allocate(INDEX_BYTES)
                    .putLong(index)
                    .putLong(~index)
                    .array());
            writtenIndex = index;
        }
    }

    /** Closes the index file. Call only after the last entry has been applied. */
    @Override
    public void close() {
        if (openFile != null) {
            try {
                openFile.close();
            } catch (IOException e) {
                logger.debug("cannot close '{}'", indexFile, e);
            }
        }
    }
}
