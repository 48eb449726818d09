package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.PastRun;
import dev.quorumgate.state.runs.Runs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The last runs of a job or a check, the oldest one first. */
public record Strip(List<PastRun> runs) {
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

    public List<PastRun> latestFirst() {
        List<PastRun> reversed = new ArrayList<>(runs);
        Collections.reverse(reversed);
        return reversed;
    }

    public static String durationOf(PastRun run) {
        return run.duration().map(Units::duration).orElse("");
    }

    /** The runs, with the latest at the right end. The height of a bar is its duration. */
    public List<Bar> bars() {
        double longest =
                durations().stream().mapToDouble(Duration::toMillis).max().orElse(0);
        List<Bar> bars = new ArrayList<>();
        for (PastRun run : runs) {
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
            bars.add(new Bar(run.result().word(), 10 * (Runs.KEPT - runs.size() + bars.size()), height, title));
        }
        return bars;
    }

    /** The strip in words. */
    public String runsText() {
        String counts = Stream.of(PastRun.Result.values())
                .map(result ->
                        runs.stream().filter(run -> run.result() == result).count() + " " + result.word())
                .filter(count -> !count.startsWith("0 "))
                .collect(Collectors.joining(", "));
        return counts.isEmpty() ? "no runs" : counts;
    }

    /** How long the last successful run took, and the earlier ones if that differs much; empty if no duration is known. */
    public String durationText() {
        List<Duration> known = runs.stream()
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
        boolean isLatest = runs.get(runs.size() - 1).result() == PastRun.Result.OK;
        return (isLatest ? "took " : "last success took ")
                + Units.duration(last)
                + (differs
                        ? (last.compareTo(earlier) > 0 ? ", up from " : ", down from ") + Units.duration(earlier)
                        : "");
    }

    private List<Duration> durations() {
        return runs.stream().flatMap(run -> run.duration().stream()).toList();
    }
}
