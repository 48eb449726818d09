package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.storage.rocks.CorruptStoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the newest snapshot while another member needs it. The receiver discards a damaged one, but only the sender
 * can show whose disk is at fault. For one thread.
 */
public final class OutgoingSnapshotCheck {
    private static final Logger logger = LoggerFactory.getLogger(OutgoingSnapshotCheck.class);

    /** Ratis also keeps sending to a member that is down, so the checks get at most 1 % of the time. */
    private static final int PAUSE_FACTOR = 100;

    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /** Other I/O errors, such as a full disk or too many open files, say nothing about the snapshot. */
    private static final Pattern UNREADABLE = Pattern.compile("Input/output error|No such file or directory");

    private final Checkpoints checkpoints;
    private final SnapshotPins pins;
    private long dueNanos = System.nanoTime();

    public OutgoingSnapshotCheck(Checkpoints checkpoints, SnapshotPins pins) {
        this.checkpoints = checkpoints;
        this.pins = pins;
    }

    /** Describes the damage; empty if there is none, or no check is due. */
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
