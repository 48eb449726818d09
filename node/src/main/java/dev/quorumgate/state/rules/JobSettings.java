package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The monitoring settings that a check sends with a ping. They mean the same as in a {@link Rule}, and rules take
 * precedence. A zero duration or count clears that setting.
 *
 * @param clearsEarlier true to clear all earlier settings except the run labels, which identify the check
 */
public record JobSettings(
        boolean clearsEarlier,
        Optional<ScheduleSpec> schedule,
        Optional<Duration> grace,
        Optional<Duration> maxDuration,
        Optional<Integer> failAfter,
        Optional<List<String>> runLabels) {
    public static final JobSettings NONE = new JobSettings(
            false, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** The run label that represents the host of an OTLP process. */
    public static final String HOST = "host_name";

    /**
     * The marker that resets the run labels to the default. An empty list instead declares that no label changes
     * between runs.
     */
    public static final List<String> DEFAULT_RUN_LABELS = List.of("");

    /**
     * Combines these settings and later settings into one equivalent update, preserving any requests to clear a
     * setting.
     */
    public JobSettings combineWithLater(JobSettings later) {
        JobSettings kept = later.clearsEarlier ? NONE : this;
        return new JobSettings(
                clearsEarlier || later.clearsEarlier,
                later.schedule.or(kept::schedule),
                later.grace.or(kept::grace),
                later.maxDuration.or(kept::maxDuration),
                later.failAfter.or(kept::failAfter),
                later.runLabels.or(this::runLabels));
    }

    /** Returns the effective settings after a later ping. Settings that the ping omits are unchanged. */
    public JobSettings with(JobSettings later) {
        JobSettings combined = combineWithLater(later);
        return new JobSettings(
                false,
                combined.schedule,
                combined.grace.filter(time -> !time.isZero()),
                combined.maxDuration.filter(time -> !time.isZero()),
                combined.failAfter.filter(count -> count > 0),
                combined.runLabels.filter(names -> !names.equals(DEFAULT_RUN_LABELS)));
    }

    public JobSettings withRunLabels(Optional<List<String>> names) {
        return new JobSettings(clearsEarlier, schedule, grace, maxDuration, failAfter, names);
    }

    public boolean expectsRuns() {
        return schedule.filter(spec -> !spec.isNever()).isPresent();
    }

    public long hash() {
        long hash = Hash64.mix(
                failAfter.orElse(0), schedule.map(spec -> spec.interval().toNanos() + spec.zone() + " " + spec.cron()));
        hash = Hash64.mix(
                Hash64.mix(hash, grace.orElse(Duration.ZERO).toNanos()),
                maxDuration.orElse(Duration.ZERO).toNanos());
        // Log format 8 stores neither field, so their defaults must not change the hash.
        hash = clearsEarlier ? Hash64.mix(hash, 1) : hash;
        return runLabels.isEmpty()
                ? hash
                : Hash64.mix(hash, Hash64.of(runLabels.get().size() + String.join(",", runLabels.get())));
    }
}
