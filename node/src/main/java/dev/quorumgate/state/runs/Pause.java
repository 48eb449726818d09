package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A period in which a job or a check does not alert. It is kept after its end, because the runs that were due in it
 * stay excused.
 *
 * @param isResumed true if it was ended early. It is then over whatever a reader's clock says
 * @param user the name of the user who set it
 * @param source that client's address
 */
public record Pause(
        Target target, long sinceNanos, Duration duration, boolean isResumed, String user, String source, String note) {
    /**
     * The paused job or check.
     *
     * @param key the labels of a check, or only the job label
     * @param isWholeJob true for all checks of the job, including later ones
     */
    public record Target(GroupingKey key, boolean isWholeJob) {
        public static Target ofJob(String job) {
            return new Target(GroupingKey.ofJob(job), true);
        }

        public static Target ofCheck(GroupingKey checkKey) {
            return new Target(checkKey, false);
        }
    }

    public long untilNanos() {
        return sinceNanos + duration.toNanos();
    }

    public boolean isActiveAt(long timeNanos) {
        return !isResumed && timeNanos <= untilNanos();
    }

    public Pause resumeAt(long timeNanos) {
        Duration elapsed = Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(Math.max(0, timeNanos - sinceNanos)));
        return new Pause(target, sinceNanos, elapsed, true, user, source, note);
    }

    long hash() {
        long hash = Hash64.mix(target.key.hash64(), (target.isWholeJob ? 2 : 0) + (isResumed ? 1 : 0));
        hash = Hash64.mix(Hash64.mix(hash, sinceNanos), duration.toMillis());
        return Hash64.mix(Hash64.mix(Hash64.mix(hash, Hash64.of(user)), Hash64.of(source)), Hash64.of(note));
    }
}
