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
 * All groups with the same value of the label {@code job}.
 *
 * @param groups number of stored groups; 0 if all pushes were refused, or if only a rule names the job
 * @param failingGroups number of failing checks
 * @param pushTimeNanos time of the last successful push or the end of the last run, in Unix nanoseconds; 0 for never
 * @param lastSuccess that of the check that gives the job its state; for a failed one-off, that of the whole job
 * @param expectation empty if there are too few runs to judge, or if the job is not expected to run
 * @param failure the latest one of the failing groups
 * @param lastOutput the latest failed run that has output, also if the job has recovered since
 * @param runningSince the start of a run that has not ended, and still may
 * @param runs the latest runs, the oldest one first
 * @param reports the latest results of single groups, the newest one first; empty in a list of jobs
 * @param description what the job says about itself, whether a rule overrides it or not; the latest of its checks
 * @param explanation why it has its state, and what will end it
 * @param groupingNotes where automatic grouping has affected the job; empty in a list of jobs
 * @param checks the requested ones, with problems first; empty in a list of jobs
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
     * One check of a job. See {@link Job} for the fields of the same names.
     *
     * @param address has a star for each generated part
     * @param lastGroup the key of the group that has reported last
     * @param isSilent whether it has missed a run, while other groups meet the schedule of its rule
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
     * A setting that a check may need.
     *
     * @param parameter for its pings, encoded for a query, such as {@code run_labels=instance}
     * @param rule the same as an entry of the rules
     */
    public record Advice(String sentence, String parameter, String rule) {}

    /** The settings that pings have stated, with the group, the client and the time of their last change. */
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

    /** A check that is not failing now, but fails again and again. */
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
        public int rank() {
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
     * @param rule the number of the rule that has the schedule
     * @param graceOrigin empty for the default
     * @param isExplained whether a failure is the reason why the run is missing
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
     * The overdue ones among the checks that are judged by themselves.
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
        return Optional.of(RuleYamlWriter.of(
                List.of(new Label(GroupingKey.JOB, name)),
                "schedule: '" + last.getMinute() + " " + last.getHour()
                        + " * * *'  # as in its crontab; or expected_every: 1h, or never\n  timezone: UTC"));
    }
}
