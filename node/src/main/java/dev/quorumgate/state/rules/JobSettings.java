package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a check says about itself in a ping. The settings mean the same as in a {@link Rule}, which wins. Zero withdraws a duration or a number.
 *
 * @param withdraws whether all earlier settings end, except the run labels, which say what the check is
 */
public record JobSettings(
        boolean withdraws,
        Optional<ScheduleSpec> timing,
        Optional<Duration> grace,
        Optional<Duration> maxDuration,
        Optional<Integer> failAfter,
        Optional<List<String>> runLabels) {
    public static final JobSettings NONE = new JobSettings(
            false, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** The run label that stands for the host of an OTLP process. */
    public static final String HOST = "host_name";

    /** Withdraws the run labels. An empty list does not: it says that no label changes. */
    public static final List<String> DEFAULT_RUN_LABELS = List.of("");

    /** Returns what one ping would have to state for the effect of both. */
    public JobSettings followedBy(JobSettings later) {
        JobSettings kept = later.withdraws ? NONE : this;
        return new JobSettings(
                withdraws || later.withdraws,
                later.timing.or(kept::timing),
                later.grace.or(kept::grace),
                later.maxDuration.or(kept::maxDuration),
                later.failAfter.or(kept::failAfter),
                later.runLabels.or(this::runLabels));
    }

    /** Returns the settings that are in force after another ping. Those that it does not name stay. */
    public JobSettings with(JobSettings later) {
        JobSettings both = followedBy(later);
        return new JobSettings(
                false,
                both.timing,
                both.grace.filter(time -> !time.isZero()),
                both.maxDuration.filter(time -> !time.isZero()),
                both.failAfter.filter(count -> count > 0),
                both.runLabels.filter(names -> !names.equals(DEFAULT_RUN_LABELS)));
    }

    public JobSettings withRunLabels(Optional<List<String>> names) {
        return new JobSettings(withdraws, timing, grace, maxDuration, failAfter, names);
    }

    public boolean expectsRuns() {
        return timing.filter(known -> !known.isNever()).isPresent();
    }

    public long hash() {
        long hash = Hash64.mix(
                failAfter.orElse(0),
                timing.map(known -> known.interval().toNanos() + known.zone() + " " + known.cron()));
        hash = Hash64.mix(
                Hash64.mix(hash, grace.orElse(Duration.ZERO).toNanos()),
                maxDuration.orElse(Duration.ZERO).toNanos());
        // Format 8 has neither of these in its state.
        hash = withdraws ? Hash64.mix(hash, 1) : hash;
        return runLabels.isEmpty()
                ? hash
                : Hash64.mix(hash, Hash64.of(runLabels.get().size() + String.join(",", runLabels.get())));
    }
}
