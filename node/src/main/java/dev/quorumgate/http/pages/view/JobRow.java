package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.Schedule;
import dev.quorumgate.metrics.model.Hash64;
import java.time.Instant;
import java.util.Optional;

/** A job in a list. */
public record JobRow(Job job) {
    private static final long MINUTE = 60;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;

    /** Stable for the same job, and valid as an HTML attribute. */
    public String id() {
        return Long.toHexString(Hash64.of(job.name()));
    }

    public String name() {
        return Format.label(job.name(), GroupsPage.VALUE_LENGTH_MAX);
    }

    public Optional<Instant> pushed() {
        return Format.instantOrNever(job.pushTimeNanos());
    }

    public Optional<GroupRow.Failure> failure() {
        return job.failure().map(GroupRow.Failure::of);
    }

    /** When the job became overdue. */
    public Optional<Instant> missed() {
        return job.schedule().filter(any -> job.state() == Job.State.OVERDUE).map(Schedule::due);
    }

    public String interval() {
        return job.schedule()
                .map(known ->
                        known.isRegular() ? "every " + rounded(known.interval().toSeconds()) : "irregular")
                .orElse("too few runs");
    }

    public String dueText() {
        return job.schedule()
                .map(known -> "Overdue after " + Format.second(known.due()))
                .orElse("It takes five runs to learn the interval");
    }

    /** A nightly job pauses for 24 h, even if that was a second less. */
    private static String rounded(long seconds) {
        long unit = seconds >= 2 * DAY ? DAY : seconds >= 2 * HOUR ? HOUR : seconds >= 2 * MINUTE ? MINUTE : 1;
        return Format.span((seconds + unit / 2) / unit * unit);
    }
}
