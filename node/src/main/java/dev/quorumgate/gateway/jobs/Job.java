package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.gateway.schedule.IntervalSchedule;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.Ledger;
import dev.quorumgate.state.runs.Runs;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * All groups with the same value of the label {@code job}.
 *
 * @param groups number of stored groups; 0 if all pushes were refused, or if only a rule names the job
 * @param failingGroups number of failing groups, stored or not
 * @param pushTimeNanos time of the last successful push or the end of the last run, in Unix nanoseconds; 0 for never
 * @param expectation empty if there are too few runs to judge, or if the job is not expected to run
 * @param failure the latest one of the failing groups
 * @param lastOutput the latest failed run that has output, also if the job has recovered since
 * @param runningSince the start of a run that has not ended, and still may
 * @param runs the latest runs, the oldest one first
 * @param description what the job says about itself, whether a rule overrides it or not
 */
public record Job(
        String name,
        State state,
        int groups,
        int failingGroups,
        long pushTimeNanos,
        Optional<Expectation> expectation,
        SilentGroups silent,
        Optional<Fault> failure,
        Optional<Fault> lastOutput,
        Optional<Instant> runningSince,
        List<PastRun> runs,
        List<Runs.Warned> warnings,
        List<Flaky> flaky,
        Optional<Ledger.Description> description) {
    /** A group that is not failing now, but fails again and again. */
    public record Flaky(GroupingKey key, int failures, int runs) {
        public String reason() {
            return failures + " of the last " + runs + " runs have failed";
        }
    }

    /** The first of these that applies. */
    public enum State {
        FAILING(0),
        OVERDUE(1),
        NEW(2),
        OK(2);

        private final int rank;

        State(int rank) {
            this.rank = rank;
        }

        /** Returns the place in a list, which has problems first. */
        int rank() {
            return rank;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The run that will be overdue first.
     *
     * @param since when the schedule began to apply, in Unix seconds; 0 if it always did
     * @param isOfPing whether the job itself has stated the schedule
     * @param isExplained whether a failure is the reason why the run is missing
     */
    public record Expectation(
            Schedule schedule, Due due, Optional<Duration> grace, long since, boolean isOfPing, boolean isExplained) {
        /** Returns where the schedule comes from: {@code learned}, {@code expected_every} or {@code schedule}. */
        public String source() {
            return schedule instanceof CronSchedule
                    ? "schedule"
                    : schedule instanceof IntervalSchedule ? "expected_every" : "learned";
        }

        /** Returns {@code history}, {@code rule} or {@code ping}. */
        public String origin() {
            return isOfPing ? "ping" : schedule instanceof LearnedSchedule ? "history" : "rule";
        }

        public Optional<CronSchedule> cron() {
            return schedule instanceof CronSchedule cron ? Optional.of(cron) : Optional.empty();
        }
    }

    /**
     * The overdue ones among the groups that are judged by themselves.
     *
     * @param judged number of all such groups
     * @param first those that have been silent for longest
     */
    public record SilentGroups(int count, int judged, List<Silent> first) {}

    /** An overdue group, with the end of its last run in Unix nanoseconds; 0 for never. */
    public record Silent(GroupingKey key, long lastRunNanos) {}

    /** Returns a rule that would let the job be judged; empty if its history or a rule is enough. */
    public Optional<String> suggestedRule() {
        boolean isUncertain =
                expectation.map(known -> !known.schedule().isRegular()).orElse(state == State.NEW);
        if (!isUncertain) {
            return Optional.empty();
        }
        OffsetDateTime last = Instant.ofEpochSecond(0, pushTimeNanos).atOffset(ZoneOffset.UTC);
        // Only ASCII, because YAML does not take all characters.
        StringBuilder escaped = new StringBuilder();
        name.codePoints()
                .forEach(c -> escaped.append(
                        c < ' ' || c > '~' || c == '"' || c == '\\' || c == '\''
                                ? String.format(Locale.ROOT, c > 0xFFFF ? "\\U%08x" : "\\u%04x", c)
                                : Character.toString(c)));
        return Optional.of("- match: '{job=\"" + escaped + "\"}'\n  schedule: '" + last.getMinute() + " "
                + last.getHour() + " * * *'  # as in its crontab; or expected_every: 1h, or never\n  timezone: UTC\n");
    }
}
