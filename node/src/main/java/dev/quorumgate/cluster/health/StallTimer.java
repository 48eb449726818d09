package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.RaftProgress;
import java.time.Duration;

/** Measures for how long a stage of the log has had work, and has finished none. For one thread. */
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

    /** The time of the step before the current one; zero once the stage is idle. */
    Duration lastStep() {
        return Duration.ofMillis(ticksOfLastStep * TickClock.MILLIS);
    }
}
