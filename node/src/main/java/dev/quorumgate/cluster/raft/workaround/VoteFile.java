package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the Ratis writer for {@code raft-meta}, the file that stores the term and vote. Ratis 3.3.0 renames its
 * temporary file even after a failed write, so a full disk empties the file. Ratis also does not recover from a failed
 * write: it never retries the election, and a follower accepts entries in a term that it has not persisted.
 *
 * <p>This class therefore retries a write until it succeeds, and blocks the server in the meantime. To Raft, this is
 * equivalent to a paused process.
 */
public final class VoteFile implements RaftStorageMetadataFile {
    public static final String FILE_NAME = "raft-meta";

    private static final Logger logger = LoggerFactory.getLogger(VoteFile.class);

    /**
     * The free disk space required for a new term, sufficient for three nodes on one disk. Each term starts a 1 MiB log
     * segment, and a node that cannot create the segment must stop.
     */
    private static final long FREE_BYTES_MIN = 4 << 20;

    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path file;
    private final BooleanSupplier isClosed;
    private volatile RaftStorageMetadata stored;
    private volatile boolean isRetrying;
    private volatile boolean isWriting;
    private volatile Consumer<Duration> writeListener = duration -> {};

    VoteFile(Path file, RaftStorageMetadata stored, BooleanSupplier isClosed) {
        this.file = file;
        this.stored = stored;
        this.isClosed = isClosed;
    }

    /**
     * Installs a new instance as the metadata file of a starting server. Uses private fields, because Ratis has no
     * setting for this purpose.
     *
     * @param isClosed true once the server permanently rejects all requests, so that a write may stop retrying
     */
    @SuppressWarnings("unchecked") // Ratis uses the referenced object only through its interface
    public static VoteFile install(RaftStorage storage, BooleanSupplier isClosed) throws IOException {
        VoteFile voteFile = new VoteFile(
                storage.getStorageDir().getCurrentDir().toPath().resolve(FILE_NAME),
                storage.getMetadataFile().getMetadata(),
                isClosed);
        ((AtomicReference<Object>) PrivateField.get(PrivateField.get(storage, "metaFile"), "ref")).set(voteFile);
        return voteFile;
    }

    /** Durably writes a term and vote in the Ratis file format. */
    static void write(Path file, RaftStorageMetadata vote) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(vote.getTerm()));
        properties.setProperty("votedFor", vote.getVotedFor().toString());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        properties.store(bytes, null);
        DurableFile.replace(file, bytes.toByteArray());
    }

    /** Returns whether a failed write is being retried. Requests to Ratis would block in the meantime. */
    public boolean isRetryingWrite() {
        return isRetrying;
    }

    boolean isWriting() {
        return isWriting;
    }

    /** Sets a listener that receives the duration of each successful write attempt. */
    void setWriteListener(Consumer<Duration> listener) {
        writeListener = listener;
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return stored;
    }

    /**
     * Persists a term and vote if they are newer than the stored values. A candidate votes for itself without the
     * server lock, so its write can race with a vote in a later term. The later term must win, whichever call comes
     * last.
     */
    @Override
    public synchronized void persist(RaftStorageMetadata vote) throws IOException {
        boolean wasInterrupted = false;
        while (isNewerThanStored(vote)) {
            wasInterrupted |= Thread.interrupted(); // an interrupt would fail every attempt
            try {
                isWriting = true;
                long startNanos = System.nanoTime();
                requireDiskSpace();
                write(file, vote);
                stored = vote;
                writeListener.accept(Duration.ofNanos(System.nanoTime() - startNanos));
            } catch (IOException e) {
                waitBeforeRetry(e, vote);
            } finally {
                isWriting = false;
            }
        }
        if (isRetrying) {
            isRetrying = false;
            logger.info("term {} is on disk now; this node is back in service", vote.getTerm());
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the given term and vote supersede the stored values. Within a term, a vote is final. */
    private boolean isNewerThanStored(RaftStorageMetadata vote) {
        return vote.getTerm() == stored.getTerm()
                ? stored.getVotedFor().toString().isEmpty() && !vote.equals(stored)
                : vote.getTerm() > stored.getTerm();
    }

    private void requireDiskSpace() throws IOException {
        long freeBytes = Files.getFileStore(file).getUsableSpace();
        if (freeBytes < FREE_BYTES_MIN) {
            throw new IOException(ByteCount.format(freeBytes) + " are free, and a new term needs "
                    + ByteCount.format(FREE_BYTES_MIN));
        }
    }

    private void waitBeforeRetry(IOException failure, RaftStorageMetadata vote) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw failure;
        }
        if (!isRetrying) {
            isRetrying = true;
            logger.error(
                    "cannot write term {} to '{}': {}; this node neither votes nor follows a leader until it can",
                    vote.getTerm(),
                    file,
                    FileFailure.describe(failure));
        }
        LockSupport.parkNanos(RETRY_DELAY_NANOS);
    }
}
