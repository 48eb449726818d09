package dev.quorumgate.gateway.jobs.model;

import dev.quorumgate.gateway.checks.RuleYamlWriter;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.rules.JobSettings;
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
 * @param displayName the name to show instead, or an empty string
 * @param groupCount the number of stored groups; 0 if all pushes were rejected, or if only a rule names the job
 * @param failingCheckCount the number of failing checks
 * @param pause the pause of the check that determines the job's state, if all checks are paused
 * @param pushTimeNanos the time of the last successful push or the end of the last run, in Unix nanoseconds; 0 for
 *     never
 * @param lastSuccess the last success of the check that determines the job's state
 * @param expectation the next expected run, or empty if there are too few runs to learn an interval, or no run is
 *     expected
 * @param failure the latest unresolved failure
 * @param lastOutput the latest failed run that has output, even if the job has since recovered
 * @param runningSince the start of a run that is in progress and within its time limit
 * @param runs the latest runs, oldest first
 * @param reports the latest results of individual groups, newest first; empty in a job list
 * @param pingSettings the most recently changed ping settings among the checks, even if a rule overrides them
 * @param explanation why the job is in its state, and what will change the state
 * @param groupingHints hints on which groups are or should be one check; empty in a job list
 * @param commonLabels the labels that all checks have, including {@code job}; empty in a job list
 * @param checks the requested checks, worst state first; empty in a job list
 */
public record Job(
        String name,
        String displayName,
        State state,
        int groupCount,
        int failingCheckCount,
        int pausedCheckCount,
        Optional<ActivePause> pause,
        long pushTimeNanos,
        Optional<Instant> lastSuccess,
        Optional<Expectation> expectation,
        OverdueChecks overdueChecks,
        Optional<FailureCause> failure,
        Optional<FailureCause> lastOutput,
        Optional<Instant> runningSince,
        List<PastRun> runs,
        List<PastRun> reports,
        List<TimedWarning> warnings,
        List<FlappingCheck> flapping,
        Optional<DeclaredSettings> pingSettings,
        String explanation,
        List<String> groupingHints,
        int checkCount,
        List<Label> commonLabels,
        List<CheckState> checks) {
    /**
     * The monitoring status of one check. Components with the same name as in {@link Job} have the same meaning.
     *
     * @param checkKey the check's labels, with a wildcard for each generated value
     * @param lastGroup the key of the group that reported last
     * @param usualDuration the median duration of the latest successful runs
     * @param failures the latest failed runs, newest first
     */
    public record CheckState(
            GroupingKey checkKey,
            GroupingKey lastGroup,
            State state,
            String explanation,
            long lastRunNanos,
            Optional<Instant> lastSuccess,
            Optional<Expectation> expectation,
            Optional<FailureCause> failure,
            Optional<FlappingCheck> flapping,
            Optional<Instant> runningSince,
            List<PastRun> runs,
            List<PastRun> reports,
            Optional<DeclaredSettings> pingSettings,
            Optional<Advice> advice,
            Optional<ActivePause> pause,
            Optional<Duration> usualDuration,
            List<PastRun> failures) {}

    /**
     * A suggested setting. A job has at most one, which each check that it concerns repeats.
     *
     * @param parameter the setting as a URL-encoded ping parameter, such as {@code run_labels=instance}; empty if the
     *     job sends no pings, or a rule would override it
     * @param rule the setting as YAML rules; empty if only a ping can make it
     */
    public record Advice(String message, String parameter, String rule) {}

    /** The settings declared in pings, with the group, client address and time of their last change. */
    public record DeclaredSettings(JobSettings settings, GroupingKey key, String source, long sinceNanos) {}

    /** An active pause, and the user who set it. The address is empty if it is hidden. */
    public record ActivePause(
            Instant since, Instant until, boolean isWholeJob, String user, String source, String note) {}

    /** A warning as the client may see it, and the time of its last occurrence, in Unix nanoseconds. */
    public record TimedWarning(Warning warning, long timeNanos) {}

    /** Where a setting comes from. */
    public enum Origin {
        RULE,
        PING,
        HISTORY;

        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A flapping check, which is not currently failing but has failed repeatedly in recent runs. */
    public record FlappingCheck(GroupingKey key, int failures, int runs) {
        public String reason() {
            return failures + " of the last " + runs + " runs have failed";
        }
    }

    /** The state of a job or check. A pause hides the others, of which the first that applies is used. */
    public enum State {
        FAILING(0),
        OVERDUE(1),
        NEW(2),
        OK(2),
        PAUSED(2);

        private final int rank;

        State(int rank) {
            this.rank = rank;
        }

        public boolean isProblem() {
            return this == FAILING || this == OVERDUE;
        }

        /** Returns the sort rank, which is lower for worse states. */
        public int rank() {
            return rank;
        }

        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The expected run with the earliest deadline, and the schedule that requires it.
     *
     * @param sinceSeconds when the schedule took effect, in Unix seconds, or 0 if it has always applied
     * @param ruleNumber the number of the rule that sets the schedule, if any
     * @param ruleName that rule's name for people
     * @param graceOrigin where the grace period was set, or empty for the default
     * @param isExplainedByFailure true if a failure explains why the run is missing
     */
    public record Expectation(
            Schedule schedule,
            DueTime due,
            Optional<Duration> grace,
            long sinceSeconds,
            Origin origin,
            Optional<Integer> ruleNumber,
            Optional<String> ruleName,
            Optional<Origin> graceOrigin,
            boolean isExplainedByFailure) {
        /** Returns where the schedule comes from: {@code learned}, {@code expected_every} or {@code schedule}. */
        public String scheduleSource() {
            return origin == Origin.HISTORY
                    ? "learned"
                    : schedule instanceof CronSchedule ? "schedule" : "expected_every";
        }

        public boolean isDeclaredByPing() {
            return origin == Origin.PING;
        }

        public Optional<CronSchedule> cron() {
            return schedule instanceof CronSchedule cron ? Optional.of(cron) : Optional.empty();
        }
    }

    /**
     * A summary of the overdue checks among a job's separately evaluated checks.
     *
     * @param evaluatedCount the number of checks that are expected to run
     * @param oldest the overdue checks whose last run is oldest
     */
    public record OverdueChecks(int count, int evaluatedCount, List<OverdueCheck> oldest) {}

    /** An overdue check and the end of its last run, in Unix nanoseconds, or 0 if it has never run. */
    public record OverdueCheck(GroupingKey key, long lastRunNanos) {}

    /**
     * Returns a YAML rule that would give the job a schedule, or empty if the job already has a schedule, a regular
     * learned interval or other advice.
     */
    public Optional<String> suggestedRule() {
        boolean isUncertain =
                expectation.map(expected -> !expected.schedule().isRegular()).orElse(state == State.NEW);
        if (!isUncertain || checks.stream().anyMatch(check -> check.advice.isPresent())) {
            return Optional.empty();
        }
        OffsetDateTime lastPush = Instant.ofEpochSecond(0, pushTimeNanos).atOffset(ZoneOffset.UTC);
        return Optional.of(RuleYamlWriter.formatRule(
                List.of(new Label(GroupingKey.JOB, name)),
                "schedule: '" + lastPush.getMinute() + " " + lastPush.getHour()
                        + " * * *'  # as in its crontab; or expected_every: 1h, or never\n  timezone: UTC"));
    }
}
