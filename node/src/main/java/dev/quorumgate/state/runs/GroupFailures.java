package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The latest failed runs of one group, however many successes have followed. The limit is part of the log format.
 *
 * @param runs the failures, oldest first
 * @param trashedUntilNanos the failures up to this time belong to a version of the group that is only in the trash.
 *     They are hidden until an undo, so that a check that returns after its retirement starts without them
 */
public record GroupFailures(GroupingKey key, List<FailedRun> runs, long trashedUntilNanos) {
    public static final int RUNS_MAX = 10;

    private static final long OVERHEAD_BYTES = 250;

    public GroupFailures {
        runs = List.copyOf(runs);
    }

    public static GroupFailures none(GroupingKey key) {
        return new GroupFailures(key, List.of(), 0);
    }

    public List<FailedRun> visibleRuns() {
        return runs.stream()
                .filter(each -> each.run().timeNanos() > trashedUntilNanos)
                .toList();
    }

    /**
     * Returns a copy with a failure added, unless it is already there. Earlier rejections make room first, because a
     * sender that retries produces many.
     */
    public GroupFailures with(FailedRun failure) {
        List<FailedRun> all = Stream.concat(runs.stream(), Stream.of(failure))
                .distinct()
                .sorted(Comparator.comparingLong(each -> each.run().timeNanos()))
                .collect(Collectors.toCollection(ArrayList::new));
        if (all.size() > RUNS_MAX) {
            all.remove(IntStream.range(0, RUNS_MAX)
                    .filter(i -> all.get(i).run().kind() == Run.Kind.REFUSED)
                    .findFirst()
                    .orElse(0));
        }
        return new GroupFailures(key, all, trashedUntilNanos);
    }

    public GroupFailures withoutOldest() {
        return new GroupFailures(key, runs.subList(1, runs.size()), trashedUntilNanos);
    }

    public GroupFailures trashUntil(long timeNanos) {
        return new GroupFailures(key, runs, timeNanos);
    }

    public GroupFailures withoutTrashed() {
        return new GroupFailures(key, visibleRuns(), 0);
    }

    public long bytes() {
        return OVERHEAD_BYTES
                + key.encoded().length
                + runs.stream().mapToLong(FailedRun::bytes).sum();
    }

    public long hash() {
        return runs.stream()
                .mapToLong(FailedRun::hash)
                .reduce(Hash64.mix(key.hash64(), trashedUntilNanos), Hash64::mix);
    }
}
