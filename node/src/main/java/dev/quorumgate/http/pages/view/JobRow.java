package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.PastRun;
import dev.quorumgate.gateway.rules.RuleKey;
import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.runs.Runs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A job in a list. */
public record JobRow(Job job) {
    private static final long MINUTE = 60;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;

    /** The height of a bar in the strip, in its own units. */
    private static final int BAR_MAX = 20;

    private static final int BAR_MIN = 5;
    private static final int BAR_WITHOUT_DURATION = 12;

    /** A run in the strip. */
    public record Bar(String result, int x, int height, String title) {
        public int y() {
            return BAR_MAX - height;
        }
    }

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

    /** The labels that distinguish a group from the others of its job. */
    public static List<Label> ownLabels(GroupingKey key) {
        return GroupRow.firstLabels(key).stream().skip(1).toList();
    }

    /** When the run was expected that is overdue, unless a failure says why. */
    public Optional<Instant> missed(Instant now) {
        return awaited().filter(due -> due.isOverdue(now)).map(Due::expectedAt);
    }

    /** The run that should have come, and is within its grace. */
    public Optional<Due> late(Instant now) {
        return awaited()
                .filter(due -> isPast(due, now)
                        && !due.isOverdue(now)
                        && job.runningSince().isEmpty());
    }

    /** Whether the next run should have come already. */
    public boolean isPast(Due due, Instant now) {
        return now.isAfter(due.expectedAt())
                && job.expectation().orElseThrow().schedule().isRegular();
    }

    private Optional<Due> awaited() {
        return job.expectation().filter(known -> !known.isExplained()).map(Job.Expectation::due);
    }

    public List<PastRun> latestFirst() {
        List<PastRun> runs = new ArrayList<>(job.runs());
        Collections.reverse(runs);
        return runs;
    }

    public static String durationOf(PastRun run) {
        return run.duration().map(Units::duration).orElse("");
    }

    public String settings() {
        return String.join(
                ", ", RuleKey.describe(job.description().orElseThrow().settings()));
    }

    public String schedule() {
        return job.expectation()
                .map(known -> known.cron()
                        .map(cron -> cron.cron() + " " + cron.zone().getId())
                        .orElseGet(() -> known.schedule().isRegular()
                                ? "every " + rounded(known.schedule().interval().toSeconds())
                                : "irregular"))
                .orElse(
                        job.suggestedRule().isPresent()
                                ? "too few runs"
                                : job.state() == Job.State.FAILING ? "not known" : "never expected");
    }

    public String dueText() {
        return job.expectation()
                .map(known -> (known.source().equals("learned")
                                ? "Learned from its runs"
                                : "Set by a " + known.origin().word())
                        + ". Overdue after " + Format.second(known.due().overdueAt()))
                .orElse("It takes five runs to learn the interval");
    }

    /** A nightly job pauses for 24 h, even if that was a second less. */
    private static String rounded(long seconds) {
        long unit = seconds >= 2 * DAY ? DAY : seconds >= 2 * HOUR ? HOUR : seconds >= 2 * MINUTE ? MINUTE : 1;
        return Format.span((seconds + unit / 2) / unit * unit);
    }

    /** The runs, with the latest at the right end. The height of a bar is its duration. */
    public List<Bar> bars() {
        double longest =
                durations().stream().mapToDouble(Duration::toMillis).max().orElse(0);
        List<Bar> bars = new ArrayList<>();
        for (PastRun run : job.runs()) {
            int height = run.duration()
                    .filter(any -> longest > 0)
                    .map(duration ->
                            (int) Math.max(BAR_MIN, Math.round(BAR_MAX * (double) duration.toMillis() / longest)))
                    .orElse(BAR_WITHOUT_DURATION);
            String title = Format.second(run.time()) + ": " + run.result().word()
                    + run.duration()
                            .map(duration -> " after " + Units.duration(duration))
                            .orElse("")
                    + (run.reason().isEmpty() ? "" : ", " + Format.cut(run.reason(), 100));
            bars.add(new Bar(run.result().word(), 10 * (Runs.KEPT - job.runs().size() + bars.size()), height, title));
        }
        return bars;
    }

    /** The strip in words. */
    public String runsText() {
        String counts = Stream.of(PastRun.Result.values())
                .map(result -> job.runs().stream()
                                .filter(run -> run.result() == result)
                                .count() + " " + result.word())
                .filter(count -> !count.startsWith("0 "))
                .collect(Collectors.joining(", "));
        return counts.isEmpty() ? "no runs" : counts;
    }

    /** How long the last successful run took, and the earlier ones if that differs much; empty if no duration is known. */
    public String durationText() {
        List<Duration> known = job.runs().stream()
                .filter(run -> run.result() == PastRun.Result.OK)
                .flatMap(run -> run.duration().stream())
                .toList();
        if (known.isEmpty()) {
            return "";
        }
        Duration last = known.get(known.size() - 1);
        Duration earlier =
                known.stream().limit((known.size() + 1) / 2).sorted().toList().get((known.size() - 1) / 4);
        boolean differs = known.size() > 2
                && last.minus(earlier)
                                .abs()
                                .compareTo(Collections.max(List.of(earlier.dividedBy(3), Duration.ofSeconds(1))))
                        > 0;
        boolean isLatest = job.runs().get(job.runs().size() - 1).result() == PastRun.Result.OK;
        return (isLatest ? "took " : "last success took ")
                + Units.duration(last)
                + (differs
                        ? (last.compareTo(earlier) > 0 ? ", up from " : ", down from ") + Units.duration(earlier)
                        : "");
    }

    private List<Duration> durations() {
        return job.runs().stream().flatMap(run -> run.duration().stream()).toList();
    }
}
