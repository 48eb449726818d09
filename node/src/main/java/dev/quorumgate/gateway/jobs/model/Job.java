package dev.quorumgate.gateway.jobs.model;

import dev.quorumgate.gateway.address.RuleYamlWriter;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.runs.RunHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The monitoring status of a job, which consists of all groups with the same {@code job} label.
 *
 * @param groups the number of stored groups; 0 if all pushes were rejected, or if only a rule names the job
 * @param failingGroups the number of failing checks
 * @param pushTimeNanos the time of the last successful push or the end of the last run, in Unix nanoseconds; 0 for
 *     never
 * @param lastSuccess the last success of the check that determines the job's state, or of the whole job if that check
 *     is a failed one-off
 * @param expectation the next expected run, or empty if there are too few runs to learn an interval, or no run is
 *     expected
 * @param failure the latest unresolved failure
 * @param lastOutput the latest failed run that has output, even if the job has since recovered
 * @param runningSince the start of a run that is in progress and within its time limit
 * @param runs the latest runs, oldest first
 * @param reports the latest results of individual groups, newest first; empty in a job list
 * @param description the most recently changed ping settings among the checks, even if a rule overrides them
 * @param explanation why the job is in its state, and what will change the state
 * @param groupingNotes hints on how automatic grouping has affected the job; empty in a job list
 * @param checks the requested checks, worst state first; empty in a job list
 */
public record Job(
        String name,
        State state,
        int groups,
        int failingGroups,
        long pushTimeNanos,
        Optional<Instant> lastSuccess,
        Optional<Expectation> expectation,
        SilentGroups silent,
        Optional<FailureCause> failure,
        Optional<FailureCause> lastOutput,
        Optional<Instant> runningSince,
        List<PastRun> runs,
        List<PastRun> reports,
        List<RunHistory.Warned> warnings,
        List<Flaky> flaky,
        Optional<Description> description,
        String explanation,
        List<String> groupingNotes,
        int checkCount,
        List<CheckState> checks) {
    /**
     * The monitoring status of one check. Components with the same name as in {@link Job} have the same meaning.
     *
     * @param address the check's labels, with a wildcard for each generated value
     * @param lastGroup the key of the group that reported last
     * @param isSilent true if the check has missed a run while other groups satisfy its rule's schedule
     */
    public record CheckState(
            GroupingKey address,
            GroupingKey lastGroup,
            State state,
            String explanation,
            long lastRunNanos,
            Optional<Instant> lastSuccess,
            Optional<Expectation> expectation,
            Optional<FailureCause> failure,
            Optional<Flaky> flaky,
            boolean isSilent,
            Optional<Instant> runningSince,
            List<PastRun> runs,
            List<PastRun> reports,
            Optional<Description> description,
            List<Advice> advice) {}

    /**
     * A suggested setting for a check.
     *
     * @param parameter the setting as a URL-encoded ping parameter, such as {@code run_labels=instance}
     * @param rule the setting as a YAML rule
     */
    public record Advice(String sentence, String parameter, String rule) {}

    /** The settings declared in pings, with the group, client address and time of their last change. */
    public record Description(JobSettings settings, GroupingKey key, String source, long sinceNanos) {}

    /** Where a setting comes from. */
    public enum Origin {
        RULE,
        PING,
        HISTORY;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A flapping check, which is not currently failing but has failed repeatedly in recent runs. */
    public record Flaky(GroupingKey key, int failures, int runs) {
        public String reason() {
            return failures + " of the last " + runs + " runs have failed";
        }
    }

    /** The state of a job or check. The first constant that applies is used. */
    public enum State {
        FAILING(0),
        OVERDUE(1),
        NEW(2),
        OK(2);

        private final int rank;

        State(int rank) {
            this.rank = rank;
        }

        /** Returns the sort rank, which is lower for worse states. */
        public int rank() {
            return rank;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The expected run with the earliest deadline, and the schedule that requires it.
     *
     * @param since when the schedule took effect, in Unix seconds, or 0 if it has always applied
     * @param rule the number of the rule that sets the schedule, if any
     * @param graceOrigin where the grace period was set, or empty for the default
     * @param isExplained true if a failure explains why the run is missing
     */
    public record Expectation(
            Schedule schedule,
            DueTime due,
            Optional<Duration> grace,
            long since,
            Origin origin,
            Optional<Integer> rule,
            Optional<Origin> graceOrigin,
            boolean isExplained) {
        /** Returns where the schedule comes from: {@code learned}, {@code expected_every} or {@code schedule}. */
        public String source() {
            return origin == Origin.HISTORY
                    ? "learned"
                    : schedule instanceof CronSchedule ? "schedule" : "expected_every";
        }

        public boolean isOfPing() {
            return origin == Origin.PING;
        }

        public Optional<CronSchedule> cron() {
            return schedule instanceof CronSchedule cron ? Optional.of(cron) : Optional.empty();
        }
    }

    /**
     * A summary of the overdue checks among a job's separately evaluated checks.
     *
     * @param judged the number of checks that are expected to run
     * @param first the overdue checks whose last run is oldest
     */
    public record SilentGroups(int count, int judged, List<Silent> first) {}

    /** An overdue check and the end of its last run, in Unix nanoseconds, or 0 if it has never run. */
    public record Silent(GroupingKey key, long lastRunNanos) {}

    /**
     * Returns a YAML rule that would give the job a schedule, or empty if the job already has a schedule or a regular
     * learned interval.
     */
    public Optional<String> suggestedRule() {
        boolean isUncertain =
                expectation.map(known -> !known.schedule().isRegular()).orElse(state == State.NEW);
        if (!isUncertain) {
            return Optional.empty();
        }
        OffsetDateTime last = Instant.ofEpochSecond(0, pushTimeNanos).atOffset(ZoneOffset.UTC);
        return Optional.of(RuleYamlWriter.of(
                List.of(new Label(GroupingKey.JOB, name)),
                "schedule: '" + last.getMinute() + " " + last.getHour()
                        + " * * *'  # as in its crontab; or expected_every: 1h, or never\n  timezone: UTC"));
    }
}
