package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.rules.JobSettings;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The recorded runs of one group. Most groups have {@link #NONE}, because ordinary successful pushes are not recorded.
 *
 * @param pushes the most recent pushes that failed or recovered from a failure, oldest first
 * @param times the group's push times, if a rule evaluates each group separately
 * @param warnings the latest warning of each kind
 */
public record RunHistory(
        PingHistory pings,
        List<Run> pushes,
        Optional<PushHistory> times,
        ProcessHistory processes,
        List<Warned> warnings,
        Optional<PingSettings> stated) {
    public static final RunHistory NONE = new RunHistory(
            PingHistory.NONE, List.of(), Optional.empty(), ProcessHistory.NONE, List.of(), Optional.empty());

    /** The maximum length of each list of runs. Part of the log format. */
    public static final int KEPT = 20;

    private static final int RUN_BYTES = 64;
    private static final int PAUSE_BYTES = 16;

    /** A warning and the time of its last occurrence, in Unix nanoseconds. */
    public record Warned(Warning warning, long timeNanos) {
        private static final long SHOWN_NANOS = Duration.ofHours(12).toNanos();

        /** Returns whether the warning is stale, because a much later push did not raise it again. */
        public boolean isOver(long pushTimeNanos) {
            return pushTimeNanos - timeNanos > SHOWN_NANOS;
        }
    }

    public RunHistory {
        pushes = List.copyOf(pushes);
    }

    @SuppressWarnings("ReferenceEquality") // fast path for nearly all groups
    public boolean isEmpty() {
        return this == NONE || equals(NONE);
    }

    /** Returns the last push, if it was rejected or met a failure condition. */
    public Optional<Run> problem() {
        return pushes.isEmpty()
                ? Optional.empty()
                : Optional.of(pushes.get(pushes.size() - 1)).filter(Run::isFailure);
    }

    /** Returns whether the last run failed or is unfinished. */
    public boolean hasTrouble() {
        return pings.running().isPresent()
                || pings.last().filter(Run::isFailure).isPresent()
                || problem().filter(run -> run.kind() == Run.Kind.CONDITION_MET).isPresent()
                || processes.last(Long.MAX_VALUE).filter(Run::isFailure).isPresent();
    }

    public RunHistory with(PingHistory next) {
        return new RunHistory(next, pushes, times, processes, warnings, stated);
    }

    public RunHistory with(Run push) {
        return new RunHistory(pings, latest(pushes, push), times, processes, warnings, stated);
    }

    public RunHistory with(ProcessHistory next) {
        return new RunHistory(pings, pushes, times, next, warnings, stated);
    }

    public RunHistory with(Optional<PingSettings> next) {
        return new RunHistory(pings, pushes, times, processes, warnings, next);
    }

    /** Returns the total number of finished runs recorded from pings, pushes and exports. */
    public int count() {
        return pings.ended().size() + pushes.size() + processes.runs().size();
    }

    public JobSettings settings() {
        return stated.isEmpty() ? JobSettings.NONE : stated.get().settings();
    }

    public RunHistory without(Warning.Kind kind) {
        return new RunHistory(
                pings,
                pushes,
                times,
                processes,
                warnings.stream().filter(each -> each.warning.kind() != kind).toList(),
                stated);
    }

    public RunHistory warned(List<Warning> more, long timeNanos) {
        Map<Warning.Kind, Warned> latest = new EnumMap<>(Warning.Kind.class);
        more.forEach(warning -> latest.putIfAbsent(warning.kind(), new Warned(warning, timeNanos)));
        warnings.forEach(old -> latest.putIfAbsent(old.warning.kind(), old));
        return new RunHistory(pings, pushes, times, processes, List.copyOf(latest.values()), stated);
    }

    /** Returns a copy with another push time recorded, in Unix seconds. */
    public RunHistory counting(long time) {
        PushHistory next =
                times.map(old -> old.with(time, true, PushHistory.Depth.FULL)).orElseGet(() -> PushHistory.of(time));
        return new RunHistory(pings, pushes, Optional.of(next), processes, warnings, stated);
    }

    public RunHistory withoutTimes() {
        return times.isEmpty() ? this : new RunHistory(pings, pushes, Optional.empty(), processes, warnings, stated);
    }

    static List<Run> latest(List<Run> earlier, Run run) {
        return Stream.concat(
                        earlier.stream().skip(earlier.size() < KEPT ? 0 : 1).map(Run::withoutTexts), Stream.of(run))
                .toList();
    }

    /** Estimates the size in memory. The estimate determines what the trash keeps, so it is part of the log format. */
    public long bytes() {
        return (long) RUN_BYTES
                        * (pings.ended().size()
                                + pings.open().size()
                                + pushes.size()
                                + processes.runs().size()
                                + warnings.size())
                + (long) PAUSE_BYTES * times.map(PushHistory::size).orElse(0)
                + stated.map(PingSettings::bytes).orElse(0L)
                + hostBytes()
                + pings.log().length()
                + pings.output().length()
                + problem().map(run -> run.detail().length()).orElse(0);
    }

    private long hostBytes() {
        long bytes = 0;
        for (Run run : pings.ended()) {
            bytes += run.host().length();
        }
        for (Run run : processes.runs()) {
            bytes += run.host().length();
        }
        return bytes;
    }

    public long hash() {
        long hash = hash(times.map(history -> history.hash(pings.hash())).orElseGet(pings::hash), pushes);
        for (Warned each : warnings) {
            hash = Hash64.mix(
                    Hash64.mix(hash, each.timeNanos), Hash64.of(each.warning.kind() + each.warning.subject()));
        }
        return hash(stated.isEmpty() ? hash : Hash64.mix(hash, stated.get().hash()), processes.runs());
    }

    static long hash(long seed, List<Run> runs) {
        long hash = seed;
        for (Run run : runs) {
            hash = Hash64.mix(hash, run.hash());
        }
        return hash;
    }
}
