package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.raft.RaftProgress;
import java.time.Duration;

/**
 * Measures how long a Raft log stage (writing or applying) has had pending entries without making progress. Not
 * thread-safe.
 */
final class StallTimer {
    private RaftProgress.Stage previous = new RaftProgress.Stage(-1, false);
    private long stallTicks;
    private long lastStallTicks;

    Duration tick(RaftProgress.Stage current) {
        if (!current.equals(previous)) {
            lastStallTicks = stallTicks;
        } else if (!current.hasPendingEntries()) {
            lastStallTicks = 0;
        }
        stallTicks = current.hasPendingEntries() && current.equals(previous) ? stallTicks + 1 : 0;
        previous = current;
        return Duration.ofMillis(stallTicks * TickClock.MILLIS);
    }

    /** Returns how long the log stage was stalled before it last made progress, or zero once the stage is idle. */
    Duration lastStallDuration() {
        return Duration.ofMillis(lastStallTicks * TickClock.MILLIS);
    }
}
