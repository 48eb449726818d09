package dev.quorumgate.http.pages.view;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.PastRun;
import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;

/** A job in a list. */
public record JobRow(Job job, NextRun next) {
    private static final long MINUTE = 60;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;

    /**
     * The next run of a job or a check, as of now.
     *
     * @param isPast whether it should have come already
     * @param isLate whether it is missing, but within its grace
     * @param isMissed whether it is overdue, and no failure says why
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
            Optional<Due> awaited =
                    expectation.filter(known -> !known.isExplained()).map(Job.Expectation::due);
            boolean isMissed = awaited.filter(due -> due.isOverdue(now)).isPresent();
            boolean isLate = isPast && awaited.isPresent() && !isMissed && runningSince.isEmpty();
            return new NextRun(expectation, state, isPast, isLate, isMissed, runningSince.isPresent());
        }

        public Due due() {
            return expectation.orElseThrow().due();
        }

        public boolean isRegular() {
            return expectation.filter(known -> known.schedule().isRegular()).isPresent();
        }

        /** Whether the state rests on a learned interval, which may be wrong. */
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
                                    : state == Job.State.FAILING ? "not known" : "never expected");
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

        /** The default follows from the due times, which an open run may postpone. */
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

        public String graceOrigin() {
            return expectation
                    .flatMap(Job.Expectation::graceOrigin)
                    .map(origin -> "set by a " + origin.word())
                    .orElse("by default");
        }
    }

    static JobRow of(Job job, Instant now) {
        return new JobRow(job, NextRun.of(job.expectation(), job.state(), job.runningSince(), now));
    }

    /** Stable for the same job, and valid as an HTML attribute. */
    public String id() {
        return Long.toHexString(Hash64.of(job.name()));
    }

    public String name() {
        return Format.label(job.name(), GroupsPage.VALUE_LENGTH_MAX);
    }

    public Strip strip() {
        return new Strip(job.runs());
    }

    public boolean hasNeverRun() {
        return job.groups() == 0
                && job.pushTimeNanos() == 0
                && job.runs().stream().allMatch(run -> run.result() == PastRun.Result.MISSED);
    }

    /** The labels that distinguish a group or a check from the others of its job. */
    public static String ownLabels(GroupingKey key) {
        return Format.label(
                GroupRow.firstLabels(key).stream()
                        .skip(1)
                        .map(label -> label.name() + "=" + label.value())
                        .collect(Collectors.joining(" ")),
                GroupsPage.VALUE_LENGTH_MAX);
    }

    /** The host that the client has named, with the labels of its group. */
    public static String where(String host, Optional<GroupingKey> group) {
        String labels = group.map(JobRow::ownLabels).orElse("");
        return host.isEmpty() || labels.isEmpty() ? host + labels : host + " (" + labels + ")";
    }

    public String silentChecks() {
        return job.silent().first().stream()
                .map(silent -> ownLabels(silent.key()))
                .collect(Collectors.joining(", "));
    }

    /** A nightly job pauses for 24 h, even if that was a second less. */
    private static String rounded(long seconds) {
        long unit = seconds >= 2 * DAY ? DAY : seconds >= 2 * HOUR ? HOUR : seconds >= 2 * MINUTE ? MINUTE : 1;
        return Format.span((seconds + unit / 2) / unit * unit);
    }
}
