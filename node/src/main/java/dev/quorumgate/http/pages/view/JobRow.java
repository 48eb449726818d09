package dev.quorumgate.http.pages.view;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The view model of one row in the job list. */
public record JobRow(Job job, NextRun next, List<String> teams) {
    /**
     * The number of groups sampled to find a job's teams. A job may have 100,000 groups, but they nearly always belong
     * to one team.
     */
    private static final int TEAM_SAMPLE = 20;

    private static final long MINUTE = 60;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;

    /**
     * The next expected run of a job or check, evaluated at the time of rendering.
     *
     * @param isPast true if the schedule is regular and the expected time has passed
     * @param isLate true if the run is missing, but still within its grace period
     * @param isMissed true if the run is overdue, and no failure explains its absence
     */
    public record NextRun(
            Optional<Job.Expectation> expectation,
            Job.State state,
            boolean isPast,
            boolean isLate,
            boolean isMissed,
            boolean isRunning) {
        static NextRun of(
                Optional<Job.Expectation> expectation, Job.State state, Optional<Instant> runningSince, Instant now) {
            boolean isPast = expectation
                    .filter(known -> known.schedule().isRegular()
                            && now.isAfter(known.due().expectedAt()))
                    .isPresent();
            Optional<DueTime> awaited =
                    expectation.filter(known -> !known.isExplained()).map(Job.Expectation::due);
            boolean isMissed = awaited.filter(due -> due.isOverdue(now)).isPresent();
            boolean isLate = isPast && awaited.isPresent() && !isMissed && runningSince.isEmpty();
            return new NextRun(expectation, state, isPast, isLate, isMissed, runningSince.isPresent());
        }

        public DueTime due() {
            return expectation.orElseThrow().due();
        }

        public boolean isRegular() {
            return expectation.filter(known -> known.schedule().isRegular()).isPresent();
        }

        /**
         * Returns true if the job or check is overdue according to an interval learned from its run history, which may
         * be wrong.
         */
        public boolean isGuess() {
            return state == Job.State.OVERDUE
                    && expectation
                            .filter(known -> known.origin() == Job.Origin.HISTORY)
                            .isPresent();
        }

        public String schedule() {
            return expectation
                    .map(known -> known.cron()
                            .map(cron -> cron.cron() + " " + cron.zone().getId())
                            .orElseGet(() -> isRegular() ? "every " + interval(known) : "irregular"))
                    .orElse(
                            state == Job.State.NEW
                                    ? "too few runs"
                                    : state == Job.State.FAILING ? "not known" : "no runs expected");
        }

        private static String interval(Job.Expectation known) {
            Duration interval = known.schedule().interval();
            return known.origin() == Job.Origin.HISTORY
                    ? rounded(interval.toSeconds())
                    : Quantities.shortText(interval);
        }

        public String origin() {
            return expectation
                    .map(known -> known.rule()
                            .map(number -> "set by rule " + number)
                            .orElse(known.isOfPing() ? "set by a ping" : "learned from its runs"))
                    .orElse("");
        }

        /**
         * Formats the grace period. If none is configured, derives the default from the due times, which a run in
         * progress may postpone.
         */
        public String grace() {
            long seconds = due().overdue() - due().latest();
            Duration usual = seconds < 2 * MINUTE
                    ? Duration.ofSeconds(seconds)
                    : Duration.ofMinutes((seconds + MINUTE / 2) / MINUTE);
            return expectation
                    .flatMap(Job.Expectation::grace)
                    .map(Quantities::shortText)
                    .orElse(Quantities.shortText(usual) + (isRunning ? " while it runs" : ""));
        }

        /**
         * Explains why the deadline is later than the expected time plus the grace period. Returns an empty string if
         * it is not later.
         */
        public String graceExtension() {
            Job.Expectation known = expectation.orElseThrow();
            long allowance = isRegular() ? due().latest() - due().expected() : 0;
            long forRun = known.grace()
                    .map(grace -> due().overdue() - due().latest() - grace.toSeconds())
                    .orElse(0L);
            return plus(
                            allowance,
                            known.cron().isPresent() ? "for a clock change" : "for weekends and varying start times")
                    + plus(forRun, "for a run that has started");
        }

        private static String plus(long seconds, String reason) {
            return seconds < MINUTE
                    ? ""
                    : ", plus " + Quantities.shortText(Duration.ofMinutes(seconds / MINUTE)) + " " + reason;
        }

        public String graceOrigin() {
            return expectation
                    .flatMap(Job.Expectation::graceOrigin)
                    .map(origin -> "set by a " + origin.word())
                    .orElse("by default");
        }
    }

    static JobRow of(Job job, PageData data) {
        Rules rules = data.groups().rules().document();
        List<String> teams = sampleKeys(job, data.groups())
                .filter(data.judge()::maySee)
                .limit(TEAM_SAMPLE)
                .map(key -> teamOf(key, rules))
                .filter(team -> !team.isEmpty())
                .distinct()
                .sorted()
                .toList();
        return new JobRow(job, NextRun.of(job.expectation(), job.state(), job.runningSince(), data.now()), teams);
    }

    /**
     * Returns a sample of the job's grouping keys. For a job without stored groups, the keys come from a refused push,
     * group tombstones or rules.
     */
    private static Stream<GroupingKey> sampleKeys(Job job, StateView view) {
        List<GroupingKey> keys = new ArrayList<>();
        job.failure().map(FailureCause::key).ifPresent(keys::add);
        (job.groups() > 0 ? view.byKey() : view.history().gone().byKey())
                .visitFrom(
                        GroupingKey.ofJob(job.name()),
                        (key, group) -> key.job().equals(job.name()) && keys.add(key) && keys.size() < TEAM_SAMPLE);
        return keys.isEmpty()
                ? view.rules().document().list().stream()
                        .filter(rule -> rule.expectedJob().equals(Optional.of(job.name())))
                        .map(rule -> rule.selector().commonKey())
                : keys.stream();
    }

    /**
     * Returns a group's {@code team} label, or an empty string. As in alerts, a label set by a rule overrides the
     * grouping label.
     */
    private static String teamOf(GroupingKey key, Rules rules) {
        return Stream.concat(
                        rules.first(key, Rule::labels, SelectorMatcher.DIRECT).orElse(List.of()).stream(),
                        key.labels().stream())
                .filter(label -> label.name().equals("team"))
                .map(Label::value)
                .findFirst()
                .orElse("");
    }

    public String teamsText() {
        return DisplayFormat.label(String.join(", ", teams), GroupsPage.VALUE_LENGTH_MAX);
    }

    /** Returns a stable identifier of the job that is valid in an HTML attribute. */
    public String id() {
        return Long.toHexString(Hash64.of(job.name()));
    }

    public String name() {
        return DisplayFormat.label(job.name(), GroupsPage.VALUE_LENGTH_MAX);
    }

    public TimelineView strip() {
        return new TimelineView(job.runs());
    }

    public boolean hasNeverRun() {
        return job.groups() == 0
                && job.pushTimeNanos() == 0
                && job.runs().stream().allMatch(run -> run.result() == PastRun.Result.MISSED);
    }

    /**
     * Formats the labels that distinguish a group or check within its job.
     *
     * @param known the labels to omit because the page shows them elsewhere
     */
    public static String ownLabels(GroupingKey key, List<Label> known) {
        return DisplayFormat.label(
                GroupRow.firstLabels(key).stream()
                        .skip(1)
                        .filter(label -> !known.contains(label))
                        .map(label -> label.name() + "=" + label.value())
                        .collect(Collectors.joining(" ")),
                GroupsPage.VALUE_LENGTH_MAX);
    }

    /**
     * Formats where a run took place: the host name that the client reported, and the group's distinguishing labels.
     */
    public static String where(String host, Optional<GroupingKey> group, List<Label> known) {
        String labels = group.map(key -> ownLabels(key, known)).orElse("");
        return host.isEmpty() || labels.isEmpty() ? host + labels : host + " (" + labels + ")";
    }

    /**
     * Returns the labels that the row already shows, so that its details can omit them: the {@code team} label, if the
     * job has exactly one team.
     */
    public List<Label> knownLabels() {
        return teams.size() == 1 ? List.of(new Label("team", teams.get(0))) : List.of();
    }

    public String silentChecks() {
        return job.silent().first().stream()
                .map(silent -> ownLabels(silent.key(), knownLabels()))
                .collect(Collectors.joining(", "));
    }

    /**
     * Formats an interval rounded to the nearest display unit, so that a nightly job shows 24 h even if its interval is
     * a second shorter.
     */
    private static String rounded(long seconds) {
        long unit = seconds >= 2 * DAY ? DAY : seconds >= 2 * HOUR ? HOUR : seconds >= 2 * MINUTE ? MINUTE : 1;
        return DisplayFormat.span((seconds + unit / 2) / unit * unit);
    }
}
