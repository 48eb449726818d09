package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.RaftProgress;
import java.time.Duration;

/**
 * Measures how long a Raft log stage (writing or applying) has had pending entries without making progress. Not
 * thread-safe.
 */
final class StallTimer {
    private RaftProgress.Stage before = new RaftProgress.Stage(-1, false);
    private long ticks;
    private long ticksOfLastStep;

    Duration tick(RaftProgress.Stage now) {
        if (!now.equals(before)) {
            ticksOfLastStep = ticks;
        } else if (!now.hasWork()) {
            ticksOfLastStep = 0;
        }
        ticks = now.hasWork() && now.equals(before) ? ticks + 1 : 0;
        before = now;
        return Duration.ofMillis(ticks * TickClock.MILLIS);
    }

    /** Returns how long the log stage was stalled before it last made progress, or zero once the stage is idle. */
    Duration lastStep() {
        return Duration.ofMillis(ticksOfLastStep * TickClock.MILLIS);
    }
}
