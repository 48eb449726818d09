package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.RaftProgress;
import java.time.Duration;

/** Measures for how long a stage of the log has had work, and has finished none. For one thread. */
final class Stall {
    private RaftProgress.Stage before = new RaftProgress.Stage(-1, false);
    private long ticks;

    Duration tick(RaftProgress.Stage now) {
        ticks = now.hasWork() && now.equals(before) ? ticks + 1 : 0;
        before = now;
        return Duration.ofMillis(ticks * Ticks.MILLIS);
    }
}
