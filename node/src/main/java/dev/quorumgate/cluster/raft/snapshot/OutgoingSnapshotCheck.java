package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.storage.rocks.CorruptStoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the newest snapshot while it is being sent to another member. The receiver discards a corrupt snapshot, but
 * only the sending node can show whose disk is at fault. Not thread-safe.
 */
public final class OutgoingSnapshotCheck {
    private static final Logger logger = LoggerFactory.getLogger(OutgoingSnapshotCheck.class);

    /**
     * The check interval as a multiple of the check duration. Limits checks to 1 % of the time, because Ratis keeps
     * sending even to a member that is down.
     */
    private static final int INTERVAL_FACTOR = 100;

    private static final long INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /**
     * Matches the I/O errors that indicate an unreadable snapshot, as opposed to errors such as a full disk or too many
     * open files.
     */
    private static final Pattern UNREADABLE = Pattern.compile("Input/output error|No such file or directory");

    private final SnapshotStorage snapshotStorage;
    private final PinnedSnapshots pins;
    private long nextCheckNanos = System.nanoTime();

    public OutgoingSnapshotCheck(SnapshotStorage snapshotStorage, PinnedSnapshots pins) {
        this.snapshotStorage = snapshotStorage;
        this.pins = pins;
    }

    /** Returns a description of the snapshot's corruption, or empty if none is found or no check is due. */
    public Optional<String> findCorruption() {
        long startNanos = System.nanoTime();
        if (startNanos - nextCheckNanos < 0 || !snapshotStorage.isNewestBeingSent()) {
            return Optional.empty();
        }
        try (PinnedSnapshot snapshot = pins.pinNewest()) {
            snapshot.verify();
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            if (e instanceof CorruptStoreException
                    || UNREADABLE.matcher(message).find()) {
                return Optional.of(message);
            }
            logger.warn("cannot verify the snapshot that another member needs: {}", message);
        } finally {
            nextCheckNanos =
                    startNanos + Math.max(INTERVAL_NANOS_MIN, INTERVAL_FACTOR * (System.nanoTime() - startNanos));
        }
        return Optional.empty();
    }
}
