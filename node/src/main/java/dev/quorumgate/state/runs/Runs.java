package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The runs of one group. Most groups have {@link #NONE}, because a push without a problem leaves no record here.
 *
 * @param pushes the latest pushes that had a problem or ended one, the oldest one first
 * @param times when the group was pushed, if a rule judges each group by itself
 */
public record Runs(Pings pings, List<Run> pushes, Optional<PushHistory> times) {
    public static final Runs NONE = new Runs(Pings.NONE, List.of(), Optional.empty());

    /** The length of each list of runs. This belongs to the format of the log. */
    public static final int KEPT = 20;

    private static final int RUN_BYTES = 64;
    private static final int PAUSE_BYTES = 16;

    public Runs {
        pushes = List.copyOf(pushes);
    }

    @SuppressWarnings("ReferenceEquality") // a shortcut for nearly all groups
    public boolean isEmpty() {
        return this == NONE || equals(NONE);
    }

    /** Returns the last push, if it was refused or has met a condition. */
    public Optional<Run> problem() {
        return pushes.isEmpty()
                ? Optional.empty()
                : Optional.of(pushes.get(pushes.size() - 1)).filter(Run::isFailure);
    }

    public Runs with(Pings next) {
        return new Runs(next, pushes, times);
    }

    public Runs with(Run push) {
        return new Runs(pings, latest(pushes, push), times);
    }

    /** Returns the runs after one more at this time, in Unix seconds. */
    public Runs counting(long time) {
        PushHistory next =
                times.map(old -> old.with(time, true, PushHistory.Depth.FULL)).orElseGet(() -> PushHistory.of(time));
        return new Runs(pings, pushes, Optional.of(next));
    }

    public Runs withoutTimes() {
        return times.isEmpty() ? this : new Runs(pings, pushes, Optional.empty());
    }

    static List<Run> latest(List<Run> earlier, Run run) {
        return Stream.concat(
                        earlier.stream().skip(earlier.size() < KEPT ? 0 : 1).map(Run::withoutTexts), Stream.of(run))
                .toList();
    }

    /** Estimates the size in memory. That decides what the trash keeps, so the estimate belongs to the format of the log. */
    public long bytes() {
        return (long) RUN_BYTES * (pings.ended().size() + pings.open().size() + pushes.size())
                + (long) PAUSE_BYTES * times.map(PushHistory::size).orElse(0)
                + pings.log().length()
                + pings.output().length()
                + problem().map(run -> run.detail().length()).orElse(0);
    }

    public long hash() {
        return hash(times.map(history -> history.hash(pings.hash())).orElseGet(pings::hash), pushes);
    }

    static long hash(long seed, List<Run> runs) {
        long hash = seed;
        for (Run run : runs) {
            hash = Hash64.mix(hash, run.hash());
        }
        return hash;
    }
}
