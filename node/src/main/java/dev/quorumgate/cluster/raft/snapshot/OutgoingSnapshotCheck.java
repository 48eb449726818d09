package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.storage.rocks.CorruptStoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
        } catch (CorruptStoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            logger.warn("cannot verify the snapshot that another member needs: {}", e.getMessage());
        } finally {
            dueNanos = begun + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (System.nanoTime() - begun));
        }
        return Optional.empty();
    }
}
