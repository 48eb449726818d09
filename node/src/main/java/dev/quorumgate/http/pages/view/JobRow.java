package dev.quorumgate.http.pages.view;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The view model of one row in the job list. */
public record JobRow(Job job, NextRun nextRun, List<String> teams) {
    private static final int TEAM_SAMPLE_SIZE = 20;

    private static final long SECONDS_PER_MINUTE = 60;
    private static final long SECONDS_PER_HOUR = 3600;
    private static final long SECONDS_PER_DAY = 86_400;

    /**
     * The next expected run of a job or check, evaluated at the time of rendering.
     *
     * @param isPastExpectedTime true if the schedule is regular and the expected time has passed
     * @param isLate true if the run is missing, but still within its grace period
     * @param isMissed true if the run is overdue, and no failure explains its absence
     */
    public record NextRun(
            Optional<Job.Expectation> expectation,
            Job.State state,
            boolean isPastExpectedTime,
            boolean isLate,
            boolean isMissed,
            boolean isRunning) {
        static NextRun of(
                Optional<Job.Expectation> expectation, Job.State state, Optional<Instant> runningSince, Instant now) {
            boolean isPastExpectedTime = expectation
                    .filter(expected -> expected.schedule().isRegular()
                            && now.isAfter(expected.due().expectedAt()))
                    .isPresent();
            Optional<DueTime> pendingDueTime = expectation
                    .filter(expected -> !expected.isExplainedByFailure())
                    .map(Job.Expectation::due);
            boolean isMissed = pendingDueTime.filter(due -> due.isOverdue(now)).isPresent();
            boolean isLate = isPastExpectedTime && pendingDueTime.isPresent() && !isMissed && runningSince.isEmpty();
            return new NextRun(expectation, state, isPastExpectedTime, isLate, isMissed, runningSince.isPresent());
        }

        public DueTime dueTime() {
            return expectation.orElseThrow().due();
        }

        public boolean hasRegularSchedule() {
            return expectation
                    .filter(expected -> expected.schedule().isRegular())
                    .isPresent();
        }

        /**
         * Returns true if the job or check is overdue according to an interval learned from its run history, which may
         * be wrong.
         */
        public boolean isOverdueByLearnedInterval() {
            return state == Job.State.OVERDUE
                    && expectation
                            .filter(expected -> expected.origin() == Job.Origin.HISTORY)
                            .isPresent();
        }

        public String describeSchedule() {
            return expectation
                    .map(expected -> expected.cron()
                            .map(cron -> cron.cron() + " " + cron.zone().getId())
                            .orElseGet(() -> hasRegularSchedule() ? "every " + formatInterval(expected) : "irregular"))
                    .orElse(
                            state == Job.State.NEW
                                    ? "too few runs"
                                    : state == Job.State.FAILING || state == Job.State.PAUSED
                                            ? "not known"
                                            : "no runs expected");
        }

        private static String formatInterval(Job.Expectation expected) {
            Duration interval = expected.schedule().interval();
            return expected.origin() == Job.Origin.HISTORY
                    ? formatRoundedInterval(interval.toSeconds())
                    : Quantities.formatShortDuration(interval);
        }

        public String describeScheduleSource() {
            return expectation
                    .map(expected -> expected.ruleName()
                            .map(rule -> "set by " + rule)
                            .orElse(expected.isDeclaredByPing() ? "set by a ping" : "learned from its runs"))
                    .orElse("");
        }

        /**
         * Formats the grace period. If none is configured, derives the default from the due times, which a run in
         * progress may postpone.
         */
        public String formatGracePeriod() {
            long seconds = dueTime().overdue() - dueTime().latest();
            Duration defaultGrace = seconds < 2 * SECONDS_PER_MINUTE
                    ? Duration.ofSeconds(seconds)
                    : Duration.ofMinutes((seconds + SECONDS_PER_MINUTE / 2) / SECONDS_PER_MINUTE);
            return expectation
                    .flatMap(Job.Expectation::grace)
                    .map(Quantities::formatShortDuration)
                    .orElse(Quantities.formatShortDuration(defaultGrace) + (isRunning ? " while it runs" : ""));
        }

        /**
         * Explains why the deadline is later than the expected time plus the grace period. Returns an empty string if
         * it is not later.
         */
        public String describeGraceExtension() {
            Job.Expectation expected = expectation.orElseThrow();
            long allowance =
                    hasRegularSchedule() ? dueTime().latest() - dueTime().expected() : 0;
            long runAllowance = expected.grace()
                    .map(grace -> dueTime().overdue() - dueTime().latest() - grace.toSeconds())
                    .orElse(0L);
            return formatExtraTime(
                            allowance,
                            expected.cron().isPresent() ? "for a clock change" : "for weekends and varying start times")
                    + formatExtraTime(runAllowance, "for a run that has started");
        }

        private static String formatExtraTime(long seconds, String reason) {
            return seconds < SECONDS_PER_MINUTE
                    ? ""
                    : ", plus " + Quantities.formatShortDuration(Duration.ofMinutes(seconds / SECONDS_PER_MINUTE)) + " "
                            + reason;
        }

        public String describeGraceSource() {
            return expectation
                    .flatMap(Job.Expectation::graceOrigin)
                    .map(origin -> "set by a " + origin.lowerCaseName())
                    .orElse("by default");
        }
    }

    static JobRow of(Job job, PageData data) {
        List<String> teams = data.evaluator().findAlertLabelValues(job.name(), AlertLabels.TEAM, TEAM_SAMPLE_SIZE);
        return new JobRow(job, NextRun.of(job.expectation(), job.state(), job.runningSince(), data.now()), teams);
    }

    public String formatTeams() {
        return DisplayFormat.formatLabel(String.join(", ", teams), GroupsPage.VALUE_LENGTH_MAX);
    }

    /** Returns a stable identifier of the job that is valid in an HTML attribute. */
    public String id() {
        return Long.toHexString(Hash64.of(job.name()));
    }

    public String name() {
        return DisplayFormat.formatLabel(
                job.displayName().isEmpty() ? job.name() : job.displayName(), GroupsPage.VALUE_LENGTH_MAX);
    }

    public TimelineView timeline() {
        return new TimelineView(job.runs());
    }

    public boolean hasNeverRun() {
        return job.groupCount() == 0
                && job.pushTimeNanos() == 0
                && job.runs().stream().allMatch(run -> run.result() == PastRun.Result.MISSED);
    }

    /**
     * Formats the labels that distinguish a group or check within its job.
     *
     * @param omittedLabels the labels to omit because the page shows them elsewhere
     */
    public static String formatDistinctLabels(GroupingKey key, List<Label> omittedLabels) {
        return DisplayFormat.formatLabel(
                GroupRow.visibleLabels(key).stream()
                        .skip(1)
                        .filter(label -> !omittedLabels.contains(label))
                        .map(label -> label.name() + "=" + label.value())
                        .collect(Collectors.joining(" ")),
                GroupsPage.VALUE_LENGTH_MAX);
    }

    /**
     * Formats where a run took place: the host name that the client reported, and the group's distinguishing labels.
     */
    public static String formatRunLocation(String host, Optional<GroupingKey> group, List<Label> omittedLabels) {
        String labels =
                group.map(key -> formatDistinctLabels(key, omittedLabels)).orElse("");
        return host.isEmpty() || labels.isEmpty() ? host + labels : host + " (" + labels + ")";
    }

    /**
     * Returns the labels that the row already shows, so that its details can omit them: the {@code team} label, if the
     * job has exactly one team.
     */
    public List<Label> alreadyShownLabels() {
        return teams.size() == 1 ? List.of(new Label("team", teams.get(0))) : List.of();
    }

    public String formatOverdueChecks() {
        return job.overdueChecks().oldest().stream()
                .map(check -> formatDistinctLabels(check.key(), alreadyShownLabels()))
                .collect(Collectors.joining(", "));
    }

    /**
     * Formats an interval rounded to the nearest display unit, so that a nightly job shows 24 h even if its interval is
     * a second shorter.
     */
    private static String formatRoundedInterval(long seconds) {
        long unit = seconds >= 2 * SECONDS_PER_DAY
                ? SECONDS_PER_DAY
                : seconds >= 2 * SECONDS_PER_HOUR
                        ? SECONDS_PER_HOUR
                        : seconds >= 2 * SECONDS_PER_MINUTE ? SECONDS_PER_MINUTE : 1;
        return DisplayFormat.formatDuration((seconds + unit / 2) / unit * unit);
    }
}
