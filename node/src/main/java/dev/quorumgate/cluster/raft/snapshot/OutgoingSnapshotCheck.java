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
    private static final int PAUSE_FACTOR = 100;

    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /**
     * Matches the I/O errors that indicate an unreadable snapshot, as opposed to errors such as a full disk or too many
     * open files.
     */
    private static final Pattern UNREADABLE = Pattern.compile("Input/output error|No such file or directory");

    private final Checkpoints checkpoints;
    private final SnapshotPins pins;
    private long dueNanos = System.nanoTime();

    public OutgoingSnapshotCheck(Checkpoints checkpoints, SnapshotPins pins) {
        this.checkpoints = checkpoints;
        this.pins = pins;
    }

    /** Returns a description of the snapshot's corruption, or empty if none is found or no check is due. */
    public Optional<String> findDamage() {
        long begun = System.nanoTime();
        if (begun - dueNanos < 0 || !checkpoints.isNewestBeingSent()) {
            return Optional.empty();
        }
        try (PinnedSnapshot snapshot = pins.pin()) {
            snapshot.verify();
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            if (e instanceof CorruptStoreException
                    || UNREADABLE.matcher(message).find()) {
                return Optional.of(message);
            }
            logger.warn("cannot verify the snapshot that another member needs: {}", message);
        } finally {
            dueNanos = begun + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (System.nanoTime() - begun));
        }
        return Optional.empty();
    }
}
