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
 * Writes the term and the vote ({@code raft-meta}) in place of Ratis. Ratis 3.3.0 renames its temporary file even after the
 * write has failed, so a full disk empties the file. It does not survive a failed write either: it never repeats the
 * election, and a follower accepts entries in a term that is not on its disk.
 *
 * <p>So a write here does not fail. It waits until it succeeds, and blocks the server meanwhile. For Raft, that
 * is the same as a paused process.
 */
public final class VoteFile implements RaftStorageMetadataFile {
    public static final String NAME = "raft-meta";

    private static final Logger logger = LoggerFactory.getLogger(VoteFile.class);

    /**
     * Each term begins a log segment of a megabyte, and a node that cannot create it has to stop. This is enough for three
     * nodes on one disk.
     */
    private static final long TERM_BYTES = 4 << 20;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path file;
    private final BooleanSupplier isClosed;
    private volatile RaftStorageMetadata stored;
    private volatile boolean isWaiting;
    private volatile boolean isWriting;
    private volatile Consumer<Duration> afterWrite = took -> {};

    VoteFile(Path file, RaftStorageMetadata stored, BooleanSupplier isClosed) {
        this.file = file;
        this.stored = stored;
        this.isClosed = isClosed;
    }

    /**
     * Takes over the file of a server that is starting. Ratis has no setting for that, so this uses its private fields.
     *
     * @param isClosed whether the server refuses all requests for good, so that a write may give up
     */
    @SuppressWarnings("unchecked") // Ratis uses only the interface of what the reference holds
    public static VoteFile takeOver(RaftStorage storage, BooleanSupplier isClosed) throws IOException {
        VoteFile own = new VoteFile(
                storage.getStorageDir().getCurrentDir().toPath().resolve(NAME),
                storage.getMetadataFile().getMetadata(),
                isClosed);
        ((AtomicReference<Object>) PrivateField.of(PrivateField.of(storage, "metaFile"), "ref")).set(own);
        return own;
    }

    /** Writes a file in the format of Ratis. */
    static void write(Path file, RaftStorageMetadata vote) throws IOException {
        Properties lines = new Properties();
        lines.setProperty("term", Long.toString(vote.getTerm()));
        lines.setProperty("votedFor", vote.getVotedFor().toString());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        lines.store(bytes, null);
        DurableFile.replace(file, bytes.toByteArray());
    }

    /** Whether a write has failed and is being repeated. Requests for Ratis would wait as well. */
    public boolean isWaiting() {
        return isWaiting;
    }

    boolean isWriting() {
        return isWriting;
    }

    /** @param listener gets the duration of the successful attempt */
    void afterEachWrite(Consumer<Duration> listener) {
        afterWrite = listener;
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return stored;
    }

    /**
     * A candidate votes for itself without the lock of the server, so that write can overlap a vote in a later term. The
     * later term must remain, whichever call comes last.
     */
    @Override
    public synchronized void persist(RaftStorageMetadata vote) throws IOException {
        boolean wasInterrupted = false;
        while (isNewer(vote)) {
            wasInterrupted |= Thread.interrupted(); // it would make each attempt fail
            try {
                isWriting = true;
                long begun = System.nanoTime();
                requireRoom();
                write(file, vote);
                stored = vote;
                afterWrite.accept(Duration.ofNanos(System.nanoTime() - begun));
            } catch (IOException e) {
                pauseAfter(e, vote);
            } finally {
                isWriting = false;
            }
        }
        if (isWaiting) {
            isWaiting = false;
            logger.info("term {} is on disk now; this node is back in service", vote.getTerm());
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Within a term, a vote is final. */
    private boolean isNewer(RaftStorageMetadata vote) {
        return vote.getTerm() == stored.getTerm()
                ? stored.getVotedFor().toString().isEmpty() && !vote.equals(stored)
                : vote.getTerm() > stored.getTerm();
    }

    private void requireRoom() throws IOException {
        long free = Files.getFileStore(file).getUsableSpace();
        if (free < TERM_BYTES) {
            throw new IOException(
                    ByteCount.text(free) + " are free, and a new term needs " + ByteCount.text(TERM_BYTES));
        }
    }

    private void pauseAfter(IOException failure, RaftStorageMetadata vote) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw failure;
        }
        if (!isWaiting) {
            isWaiting = true;
            logger.error(
                    "cannot write term {} to '{}': {}; this node neither votes nor follows a leader until it can",
                    vote.getTerm(),
                    file,
                    FileFailure.describe(failure));
        }
        LockSupport.parkNanos(PAUSE_NANOS);
    }
}
