package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.RunHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The view model of a job's or check's recent runs, shown as a bar chart (the timeline) and as the runs table. The
 * table combines the timeline with the stored run reports, because missed runs and successful pushes leave no report.
 *
 * @param runs the runs of the timeline, oldest first
 */
public record TimelineView(List<PastRun> runs) {
    /** The maximum height of a bar, in SVG units. */
    private static final int BAR_HEIGHT_MAX = 20;

    private static final int BAR_HEIGHT_MIN = 5;
    private static final int DEFAULT_BAR_HEIGHT = 12;

    /** The maximum number of rows in the runs table, which equals a job's maximum number of run reports. */
    public static final int LOG_ROWS_MAX = 100;

    /**
     * A row of the runs table: one run, or a streak of consecutive missed runs.
     *
     * @param run the run, or the latest run of the streak
     * @param isCountLowerBound true if the streak may include more runs than the timeline shows
     */
    public record RunRow(PastRun run, int count, Instant since, boolean isCountLowerBound) {
        static RunRow of(PastRun run) {
            return new RunRow(run, 1, run.time(), /* isCountLowerBound= */ false);
        }
    }

    /** The bar that represents one run in the timeline. */
    public record Bar(String result, int x, int height, String title) {
        public int y() {
            return BAR_HEIGHT_MAX - height;
        }
    }

    /** Builds the runs table from the stored run reports and the timeline's runs that have no report, newest first. */
    List<RunRow> buildRunRows(List<PastRun> reports) {
        Stream<PastRun> reported = reports.stream().filter(report -> !isSupersededByFailure(report, reports));
        Stream<PastRun> unreported = runs.stream().filter(run -> hasNoReport(run, reports));
        List<RunRow> rows = Stream.concat(
                        findMissedRunStreaks(reports).stream(),
                        Stream.concat(reported, unreported).map(RunRow::of))
                .sorted(Comparator.comparing((RunRow row) -> row.run.time()).reversed())
                .collect(Collectors.toCollection(ArrayList::new));
        // Drop successes first, because in a large fleet they would crowd out all problems.
        for (int i = rows.size() - 1; i >= LOG_ROWS_MAX / 2 && rows.size() > LOG_ROWS_MAX; i--) {
            if (rows.get(i).run.result() == PastRun.Result.OK) {
                rows.remove(i);
            }
        }
        return rows.stream().limit(LOG_ROWS_MAX).toList();
    }

    /**
     * Returns true if a success report has a failure report with the same group and time. A push with an outdated
     * {@code last_success} produces both, because the push is accepted but its run failed.
     */
    private static boolean isSupersededByFailure(PastRun report, List<PastRun> reports) {
        return report.result() == PastRun.Result.OK
                && reports.stream()
                        .anyMatch(other -> other.result() == PastRun.Result.FAILED
                                && other.time().equals(report.time())
                                && other.group().equals(report.group()));
    }

    /**
     * Returns true if a run took place but has no stored report. Only the time is stored for a successful push, and for
     * a push with an outdated {@code last_success} unless it is the latest push.
     */
    private static boolean hasNoReport(PastRun run, List<PastRun> reports) {
        long second = run.time().getEpochSecond();
        return switch (run.result()) {
            case OK -> run.group().isEmpty();
            case FAILED ->
                reports.stream()
                        .noneMatch(report -> report.time().getEpochSecond() == second
                                || (report.time().isBefore(run.time())
                                        && report.reason().equals(run.reason())));
            case MISSED -> false;
        };
    }

    private List<RunRow> findMissedRunStreaks(List<PastRun> reports) {
        List<RunRow> streaks = new ArrayList<>();
        for (PastRun run : runs) {
            if (run.result() != PastRun.Result.MISSED) {
                continue;
            }
            int lastIndex = streaks.size() - 1;
            if (lastIndex >= 0 && isSameMissedStreak(streaks.get(lastIndex).run, run, reports)) {
                RunRow earlier = streaks.get(lastIndex);
                streaks.set(lastIndex, new RunRow(run, earlier.count + 1, earlier.since, earlier.isCountLowerBound));
            } else {
                streaks.add(new RunRow(run, 1, run.time(), isStreakPossiblyLonger(run)));
            }
        }
        return streaks;
    }

    /**
     * Returns true if the streak of missed runs that starts at {@code firstMissed} may be longer than the timeline
     * shows. The streak may predate the timeline, and a failed run in the timeline hides which other checks missed that
     * run.
     */
    private boolean isStreakPossiblyLonger(PastRun firstMissed) {
        int position = runs.indexOf(firstMissed);
        return (position == 0 && runs.size() == RunHistory.RUNS_MAX)
                || (firstMissed.group().isPresent()
                        && runs.stream()
                                .skip(Math.max(0, position - 1))
                                .anyMatch(run -> run.result() == PastRun.Result.FAILED));
    }

    /**
     * Returns true if two missed runs belong to the same streak, which only a run of the affected check ends. A
     * successful run in the timeline counts as a run of all checks.
     */
    private boolean isSameMissedStreak(PastRun earlier, PastRun missed, List<PastRun> reports) {
        Predicate<PastRun> isBetween =
                run -> run.time().isAfter(earlier.time()) && run.time().isBefore(missed.time());
        return earlier.group().equals(missed.group())
                && earlier.reason().equals(missed.reason())
                && runs.stream()
                        .filter(isBetween)
                        .noneMatch(run -> run.result() == PastRun.Result.OK
                                || missed.group().isEmpty())
                && reports.stream()
                        .filter(isBetween)
                        .flatMap(report -> report.group().stream())
                        .noneMatch(group -> missed.group()
                                .filter(checkKey -> isGroupOfCheck(checkKey, group))
                                .isPresent());
    }

    private static boolean isGroupOfCheck(GroupingKey checkKey, GroupingKey group) {
        return checkKey.labels().stream().allMatch(label -> {
            String value = group.asMap().getOrDefault(label.name(), "");
            int wildcardIndex = label.value().indexOf('*');
            return wildcardIndex < 0
                    ? value.equals(label.value())
                    : value.startsWith(label.value().substring(0, wildcardIndex));
        });
    }

    public static String formatDuration(PastRun run) {
        return run.duration().map(Units::formatDuration).orElse("");
    }

    /** Builds one bar per run, with the latest run on the right. A bar's height represents the run's duration. */
    public List<Bar> buildBars() {
        double longestMillis =
                runDurations().stream().mapToDouble(Duration::toMillis).max().orElse(0);
        List<Bar> bars = new ArrayList<>();
        for (PastRun run : runs) {
            int height = run.duration()
                    .filter(unused -> longestMillis > 0)
                    .map(duration -> (int) Math.max(
                            BAR_HEIGHT_MIN, Math.round(BAR_HEIGHT_MAX * (double) duration.toMillis() / longestMillis)))
                    .orElse(DEFAULT_BAR_HEIGHT);
            String title = DisplayFormat.formatTimeToSecond(run.time()) + ": "
                    + run.result().lowerCaseName()
                    + run.duration()
                            .map(duration -> " after " + Units.formatDuration(duration))
                            .orElse("")
                    + (run.reason().isEmpty() ? "" : ", " + DisplayFormat.truncate(run.reason(), 100));
            bars.add(new Bar(
                    run.result().lowerCaseName(),
                    10 * (RunHistory.RUNS_MAX - runs.size() + bars.size()),
                    height,
                    title));
        }
        return bars;
    }

    /** Summarizes the timeline as the number of runs with each result. */
    public String summarizeRuns() {
        return summarizeResults(runs.stream().map(RunRow::of).toList());
    }

    public static String summarizeResults(List<RunRow> rows) {
        Map<PastRun.Result, Integer> byResult = new EnumMap<>(PastRun.Result.class);
        rows.forEach(row -> byResult.merge(row.run.result(), row.count(), Integer::sum));
        String counts = byResult.entrySet().stream()
                .filter(count -> count.getValue() != 0)
                .map(count -> count.getValue() + " " + count.getKey().lowerCaseName())
                .collect(Collectors.joining(", "));
        return counts.isEmpty() ? "no runs" : counts;
    }

    /**
     * Describes the duration of the last successful run, and the typical earlier duration if the two differ
     * significantly. Returns an empty string if no duration is known.
     */
    public String describeLastDuration() {
        List<Duration> successDurations = runs.stream()
                .filter(run -> run.result() == PastRun.Result.OK)
                .flatMap(run -> run.duration().stream())
                .toList();
        if (successDurations.isEmpty()) {
            return "";
        }
        Duration last = successDurations.get(successDurations.size() - 1);
        Duration earlierMedian = successDurations.stream()
                .limit((successDurations.size() + 1) / 2)
                .sorted()
                .toList()
                .get((successDurations.size() - 1) / 4);
        boolean hasChanged = successDurations.size() > 2
                && last.minus(earlierMedian)
                                .abs()
                                .compareTo(Collections.max(List.of(earlierMedian.dividedBy(3), Duration.ofSeconds(1))))
                        > 0;
        boolean isLastRunOk = runs.get(runs.size() - 1).result() == PastRun.Result.OK;
        return (isLastRunOk ? "took " : "last success took ")
                + Units.formatDuration(last)
                + (hasChanged
                        ? (last.compareTo(earlierMedian) > 0 ? ", up from " : ", down from ")
                                + Units.formatDuration(earlierMedian)
                        : "");
    }

    private List<Duration> runDurations() {
        return runs.stream().flatMap(run -> run.duration().stream()).toList();
    }
}
