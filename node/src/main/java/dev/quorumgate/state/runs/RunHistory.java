package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.DeletionKind;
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
 * @param pushTimes the group's push times, which {@code each_group} recorded before log format 13
 * @param warnings the latest warning of each kind
 * @param deletion how the group was deleted, if these are the runs of a group tombstone
 */
public record RunHistory(
        PingHistory pings,
        List<Run> pushes,
        Optional<PushHistory> pushTimes,
        ProcessHistory processes,
        List<RecordedWarning> warnings,
        Optional<PingSettings> pingSettings,
        DeletionKind deletion) {
    public static final RunHistory NONE = new RunHistory(
            PingHistory.NONE,
            List.of(),
            Optional.empty(),
            ProcessHistory.NONE,
            List.of(),
            Optional.empty(),
            DeletionKind.NONE);

    /** The maximum length of each list of runs. Part of the log format. */
    public static final int RUNS_MAX = 20;

    private static final int RUN_BYTES = 64;
    private static final int GAP_BYTES = 16;

    /** A warning and the time of its last occurrence, in Unix nanoseconds. */
    public record RecordedWarning(Warning warning, long timeNanos) {
        private static final long STALE_AFTER_NANOS = Duration.ofHours(12).toNanos();

        /** Returns whether the warning is stale, because a much later push did not raise it again. */
        public boolean isStale(long pushTimeNanos) {
            return pushTimeNanos - timeNanos > STALE_AFTER_NANOS;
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
    public Optional<Run> lastPushFailure() {
        return pushes.isEmpty()
                ? Optional.empty()
                : Optional.of(pushes.get(pushes.size() - 1)).filter(Run::isFailure);
    }

    /** Returns whether the last run failed or is unfinished. */
    public boolean isFailedOrUnfinished() {
        return pings.findRunInProgress().isPresent()
                || pings.lastFinishedRun().filter(Run::isFailure).isPresent()
                || lastPushFailure()
                        .filter(run -> run.kind() == Run.Kind.CONDITION_MET)
                        .isPresent()
                || processes
                        .lastDecidedRun(Long.MAX_VALUE)
                        .filter(Run::isFailure)
                        .isPresent();
    }

    public RunHistory with(PingHistory next) {
        return new RunHistory(next, pushes, pushTimes, processes, warnings, pingSettings, deletion);
    }

    public RunHistory with(Run push) {
        return withPushes(appendBounded(pushes, push));
    }

    RunHistory withPushes(List<Run> next) {
        return new RunHistory(pings, next, pushTimes, processes, warnings, pingSettings, deletion);
    }

    public RunHistory with(DeletionKind next) {
        return new RunHistory(pings, pushes, pushTimes, processes, warnings, pingSettings, next);
    }

    /**
     * Returns a copy without the rejected pushes since the last accepted one. They stay if that push met a failure
     * condition, because they have replaced its details.
     */
    public RunHistory withoutLatestRefusals() {
        int end = pushes.size();
        while (end > 0 && pushes.get(end - 1).kind() == Run.Kind.REFUSED) {
            end--;
        }
        return end > 0 && pushes.get(end - 1).isFailure() ? this : withPushes(pushes.subList(0, end));
    }

    public RunHistory with(ProcessHistory next) {
        return new RunHistory(pings, pushes, pushTimes, next, warnings, pingSettings, deletion);
    }

    public RunHistory with(Optional<PingSettings> next) {
        return new RunHistory(pings, pushes, pushTimes, processes, warnings, next, deletion);
    }

    /** Returns the finished runs recorded from pings, pushes and exports, in that order. */
    public Stream<Run> allRuns() {
        return Stream.of(pings.finishedRuns(), pushes, processes.runs()).flatMap(List::stream);
    }

    /** Returns the total number of finished runs recorded from pings, pushes and exports. */
    public int runCount() {
        return pings.finishedRuns().size() + pushes.size() + processes.runs().size();
    }

    public JobSettings settings() {
        return pingSettings.isEmpty() ? JobSettings.NONE : pingSettings.get().settings();
    }

    public RunHistory without(Warning.Kind kind) {
        return new RunHistory(
                pings,
                pushes,
                pushTimes,
                processes,
                warnings.stream().filter(each -> each.warning.kind() != kind).toList(),
                pingSettings,
                deletion);
    }

    public RunHistory withWarnings(List<Warning> newWarnings, long timeNanos) {
        Map<Warning.Kind, RecordedWarning> latest = new EnumMap<>(Warning.Kind.class);
        newWarnings.forEach(warning -> latest.putIfAbsent(warning.kind(), new RecordedWarning(warning, timeNanos)));
        warnings.forEach(old -> latest.putIfAbsent(old.warning.kind(), old));
        return new RunHistory(
                pings, pushes, pushTimes, processes, List.copyOf(latest.values()), pingSettings, deletion);
    }

    /** Returns a copy with another push time recorded, in Unix seconds. */
    public RunHistory withPushTime(long time) {
        PushHistory next = pushTimes
                .map(old -> old.with(time, true, PushHistory.Retention.FULL))
                .orElseGet(() -> PushHistory.of(time));
        return new RunHistory(pings, pushes, Optional.of(next), processes, warnings, pingSettings, deletion);
    }

    public RunHistory withoutPushTimes() {
        return pushTimes.isEmpty()
                ? this
                : new RunHistory(pings, pushes, Optional.empty(), processes, warnings, pingSettings, deletion);
    }

    static List<Run> appendBounded(List<Run> earlier, Run run) {
        return Stream.concat(
                        earlier.stream().skip(earlier.size() < RUNS_MAX ? 0 : 1).map(Run::withoutDetails),
                        Stream.of(run))
                .toList();
    }

    /** Estimates the size in memory. The estimate determines what the trash keeps, so it is part of the log format. */
    public long bytes() {
        return (long) RUN_BYTES
                        * (pings.finishedRuns().size()
                                + pings.openStarts().size()
                                + pushes.size()
                                + processes.runs().size()
                                + warnings.size())
                + (long) GAP_BYTES * pushTimes.map(PushHistory::size).orElse(0)
                + pingSettings.map(PingSettings::bytes).orElse(0L)
                + hostBytes()
                + pings.log().length()
                + pings.output().length()
                + lastPushFailure().map(run -> run.detail().length()).orElse(0);
    }

    private long hostBytes() {
        long bytes = 0;
        for (Run run : pings.finishedRuns()) {
            bytes += run.host().length();
        }
        for (Run run : processes.runs()) {
            bytes += run.host().length();
        }
        return bytes;
    }

    public long hash() {
        long hash = hash(pushTimes.map(history -> history.hash(pings.hash())).orElseGet(pings::hash), pushes);
        hash = deletion == DeletionKind.NONE ? hash : Hash64.mix(hash, Hash64.of(deletion.name()));
        for (RecordedWarning recorded : warnings) {
            hash = Hash64.mix(
                    Hash64.mix(hash, recorded.timeNanos),
                    Hash64.of(
                            recorded.warning.kind() + recorded.warning.detail().stored()));
        }
        return hash(
                pingSettings.isEmpty()
                        ? hash
                        : Hash64.mix(hash, pingSettings.get().hash()),
                processes.runs());
    }

    static long hash(long seed, List<Run> runs) {
        long hash = seed;
        for (Run run : runs) {
            hash = Hash64.mix(hash, run.hash());
        }
        return hash;
    }
}
