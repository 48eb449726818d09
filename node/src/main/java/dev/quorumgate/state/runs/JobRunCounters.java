package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.SelectorMatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Counts a job's runs by result, across all its groups. The constants are part of the log format.
 *
 * <p>The counters outlive the job's groups. A counter decreases in only one case: from 1 to 0, when the job's first
 * ping corrects the result of its first run.
 *
 * @param counts the number of runs for each {@link Result}
 * @param pendingRuns the pending runs, which are counted at their deadline unless they report again. A counter can
 *     therefore increase without a log entry, and need not decrease later
 * @param longestSeconds the approximate longest recent run duration plus one, or 0 if unknown
 * @param failedAtNanos the last time a run was counted as failed or unfinished
 * @param hasPinged true if the job has sent a ping, after which only pings are counted
 * @param jobWideSettings the job-wide settings stored by log format 8
 */
public record JobRunCounters(
        List<Long> counts,
        List<PendingRun> pendingRuns,
        long longestSeconds,
        long failedAtNanos,
        boolean hasPinged,
        Optional<JobWideSettings> jobWideSettings) {
    public static final JobRunCounters EMPTY =
            new JobRunCounters(List.of(0L, 0L, 0L), List.of(), 0, 0, false, Optional.empty());

    private static final int PENDING_MAX = 1000;
    private static final Duration RUN_LIMIT_MIN = Duration.ofHours(1);
    public static final Duration FIRST_RUN_LIMIT = Duration.ofHours(12);

    /** The outcome under which a run is counted. */
    public enum Result {
        OK(0),
        FAILED(1),
        UNFINISHED(2);

        private final int position;

        Result(int position) {
            this.position = position;
        }

        public int position() {
            return position;
        }
    }

    /** A pending run, which is counted with {@code result} once {@code dueNanos} (Unix nanoseconds) has passed. */
    public record PendingRun(long id, long dueNanos, Result result) {}

    /** Job-wide settings, with the grouping key, client and time of the ping that last changed them. */
    public record JobWideSettings(JobSettings settings, GroupingKey key, String source, long sinceNanos) {
        private static final int OVERHEAD_BYTES = 400;

        public long hash() {
            return Hash64.mix(Hash64.mix(settings.hash(), key.hash64()), sinceNanos + Hash64.of(source));
        }

        public long bytes() {
            return OVERHEAD_BYTES
                    + 2L * key.encoded().length
                    + settings.schedule()
                            .map(schedule -> schedule.cron().length())
                            .orElse(0);
        }
    }

    public JobSettings settings() {
        return jobWideSettings.map(JobWideSettings::settings).orElse(JobSettings.NONE);
    }

    /** Returns the number of runs with the given result, including pending runs whose deadline has passed. */
    public long count(Result result, long nowNanos) {
        return counts.get(result.position)
                + pendingRuns.stream()
                        .filter(run -> run.result == result && run.dueNanos < nowNanos)
                        .count();
    }

    /** Returns a copy in which all pending runs past their deadline have been counted. */
    public JobRunCounters advanceTo(long nowNanos) {
        JobRunCounters next = this;
        boolean hasDue = false;
        for (PendingRun run : pendingRuns) {
            if (run.dueNanos < nowNanos) {
                next = next.increment(run.result, run.dueNanos);
                hasDue = true;
            }
        }
        return hasDue
                ? next.withPendingRuns(pendingRuns.stream()
                        .filter(run -> run.dueNanos >= nowNanos)
                        .toList())
                : this;
    }

    public JobRunCounters increment(Result result, long timeNanos) {
        List<Long> next = new ArrayList<>(counts);
        next.set(result.position, counts.get(result.position) + 1);
        return new JobRunCounters(
                List.copyOf(next),
                pendingRuns,
                longestSeconds,
                result == Result.OK ? failedAtNanos : Math.max(failedAtNanos, timeNanos),
                hasPinged,
                jobWideSettings);
    }

    public boolean isPending(long id) {
        return pendingRuns.stream().anyMatch(run -> run.id == id);
    }

    /**
     * Returns a copy with a pending run added. If too many runs are pending, an unfinished run is not tracked, and any
     * other result is counted immediately.
     */
    public JobRunCounters withPendingRun(PendingRun run) {
        JobRunCounters rest = withoutPendingRun(run.id);
        if (rest.pendingRuns.size() >= PENDING_MAX) {
            return run.result == Result.UNFINISHED ? this : increment(run.result, run.dueNanos);
        }
        return withPendingRuns(
                Stream.concat(rest.pendingRuns.stream(), Stream.of(run)).toList());
    }

    public JobRunCounters withoutPendingRun(long id) {
        return isPending(id)
                ? withPendingRuns(
                        pendingRuns.stream().filter(run -> run.id != id).toList())
                : this;
    }

    private JobRunCounters withPendingRuns(List<PendingRun> next) {
        return new JobRunCounters(counts, next, longestSeconds, failedAtNanos, hasPinged, jobWideSettings);
    }

    /**
     * Returns a copy that includes a run's duration in the longest recent duration. The previous maximum decays by 2%
     * per run.
     */
    public JobRunCounters withRunDuration(Duration duration) {
        return new JobRunCounters(
                counts,
                pendingRuns,
                Math.max(duration.toSeconds() + 1, longestSeconds - longestSeconds / 50),
                failedAtNanos,
                hasPinged,
                jobWideSettings);
    }

    public JobRunCounters with(Optional<JobWideSettings> next) {
        return new JobRunCounters(counts, pendingRuns, longestSeconds, failedAtNanos, hasPinged, next);
    }

    public JobRunCounters markPinged() {
        return new JobRunCounters(counts, pendingRuns, longestSeconds, failedAtNanos, true, jobWideSettings);
    }

    /** Returns how long a run of the group may take according to the rules and its pings, if they set a limit. */
    public static Optional<Duration> findConfiguredLimit(
            GroupingKey key, JobSettings pingSettings, Rules rules, SelectorMatcher matcher) {
        return rules.findSetting(key, Rule::maxDuration, matcher)
                .or(pingSettings::maxDuration)
                .or(() -> rules.findSetting(key, Rule::grace, matcher))
                .or(pingSettings::grace);
    }

    /** Returns the default time limit, given the longest comparable run. Without one, uses the job's longest run. */
    public Duration learnLimit(Optional<Duration> longestRun) {
        return longestRun
                .or(() -> Optional.of(Duration.ofSeconds(longestSeconds)).filter(duration -> !duration.isZero()))
                .map(longest -> Collections.max(List.of(RUN_LIMIT_MIN, Duration.ofMinutes(2 * longest.toMinutes()))))
                .orElse(FIRST_RUN_LIMIT);
    }

    long hash(String job) {
        long hash = Hash64.mix(Hash64.mix(Hash64.of(job), longestSeconds), failedAtNanos);
        hash = hasPinged ? Hash64.mix(hash, 1) : hash;
        for (long count : counts) {
            hash = Hash64.mix(hash, count);
        }
        for (PendingRun run : pendingRuns) {
            hash = Hash64.mix(Hash64.mix(hash, run.id), run.dueNanos + run.result.position);
        }
        return Hash64.mix(hash, jobWideSettings.map(JobWideSettings::hash).orElse(0L));
    }
}
