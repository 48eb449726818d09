package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.Optional;

/**
 * What a job says about itself in a ping. The settings mean the same as in a {@link Rule}, which wins. Zero withdraws a duration or a number.
 *
 * @param withdraws whether all earlier settings end
 */
public record JobSettings(
        boolean withdraws,
        Optional<Timing> timing,
        Optional<Duration> grace,
        Optional<Duration> maxDuration,
        Optional<Integer> failAfter) {
    public static final JobSettings NONE =
            new JobSettings(false, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Returns the settings after another ping. Those that it does not name stay. */
    public JobSettings with(JobSettings later) {
        JobSettings kept = later.withdraws ? NONE : this;
        return new JobSettings(
                false,
                later.timing.or(kept::timing),
                later.grace.or(kept::grace).filter(time -> !time.isZero()),
                later.maxDuration.or(kept::maxDuration).filter(time -> !time.isZero()),
                later.failAfter.or(kept::failAfter).filter(count -> count > 0));
    }

    public long hash() {
        long hash = Hash64.mix(
                failAfter.orElse(0),
                timing.map(known -> known.interval().toNanos() + known.zone() + " " + known.cron()));
        return Hash64.mix(
                Hash64.mix(hash, grace.orElse(Duration.ZERO).toNanos()),
                maxDuration.orElse(Duration.ZERO).toNanos());
    }
}
