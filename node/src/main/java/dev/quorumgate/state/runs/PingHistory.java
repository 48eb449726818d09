package dev.quorumgate.state.runs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The runs that one group has reported with pings. Runs can overlap. The limits are part of the log format.
 *
 * @param finishedRuns the most recent finished runs, oldest first
 * @param openStarts the start pings that have no matching end ping yet, oldest first
 * @param log the tail of the output logged since the last start or end ping
 * @param logRunId the ID of the run that {@code log} belongs to, or 0 if it is unknown
 * @param output the tail of the last failed run's output
 */
public record PingHistory(List<Run> finishedRuns, List<Start> openStarts, String log, long logRunId, String output) {
    public static final PingHistory NONE = new PingHistory(List.of(), List.of(), "", 0, "");

    /** The maximum number of characters kept of a run's output. */
    public static final int OUTPUT_LENGTH_MAX = 2048;

    /** The window in which a second start ping without a run ID is treated as a retry. */
    private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long END_RETRY_NANOS = Duration.ofMinutes(10).toNanos();

    /**
     * The run IDs derived from low process IDs. Later runs reuse them, because a shell has the same process ID in every
     * container.
     */
    private static final Set<Long> SMALL_IDS = IntStream.range(0, 100)
            .mapToObj(pid -> Run.hashRunId(Integer.toString(pid)))
            .collect(Collectors.toUnmodifiableSet());

    private static final long SMALL_ID_RETRY_NANOS = Duration.ofSeconds(20).toNanos();

    /** How long a start ping with a run ID can be delayed by timeouts and retries. */
    private static final long LATE_START_NANOS = Duration.ofMinutes(1).toNanos();

    /** A start ping. {@code id} is the hash of its run ID, or 0 if it has none. */
    public record Start(long timeNanos, long id, String host) {}

    public PingHistory {
        finishedRuns = List.copyOf(finishedRuns);
        openStarts = List.copyOf(openStarts);
    }

    public Optional<Run> lastFinishedRun() {
        return finishedRuns.isEmpty() ? Optional.empty() : Optional.of(finishedRuns.get(finishedRuns.size() - 1));
    }

    /**
     * Returns the oldest start ping whose run is still in progress. A start is ignored once a run that started later
     * has finished.
     */
    public Optional<Start> findRunInProgress() {
        return openStarts.stream().filter(this::isInProgress).findFirst();
    }

    /** Returns whether no run that started after an open start has finished. */
    public boolean isInProgress(Start start) {
        return countRunsAfter(start) == 0;
    }

    /** Returns the longest of the latest successful runs. A failed run may have hung until it was killed. */
    public static Optional<Duration> findLongestRecentSuccess(Stream<PingHistory> histories) {
        return histories
                .flatMap(history -> history.finishedRuns.stream())
                .filter(run -> !run.isFailure() && run.startNanos() != 0)
                .sorted(Comparator.comparingLong(Run::timeNanos).reversed())
                .limit(RunHistory.RUNS_MAX)
                .flatMap(run -> run.duration().stream())
                .max(Comparator.naturalOrder());
    }

    /** Returns whether the list of starts is full, and no run has finished since the oldest. */
    public boolean hasOnlyUnfinishedStarts() {
        return openStarts.size() == RunHistory.RUNS_MAX && isInProgress(openStarts.get(0));
    }

    /**
     * Returns whether a start ping was overtaken by the end ping of its own run. The end then either has no start, or
     * the only one with its run ID, of which this is a retry. A loop that reuses its ID has neither.
     */
    public boolean hasArrivedAfterEnd(Start start) {
        List<Run> sameId = finishedRuns.stream()
                .filter(run ->
                        (Run.isClientRunId(run.id()) ? run.id() : 0) == start.id && run.timeNanos() <= start.timeNanos)
                .toList();
        if (sameId.isEmpty()) {
            return false;
        }
        Run last = sameId.get(sameId.size() - 1);
        long delay = start.timeNanos - last.startOrEndNanos();
        return last.startNanos() == 0
                ? delay < (start.id == 0 ? RETRY_NANOS : LATE_START_NANOS)
                : start.id != 0 && sameId.size() == 1 && delay < SMALL_ID_RETRY_NANOS;
    }

    private long countRunsAfter(Start start) {
        return finishedRuns.stream()
                .filter(run -> run.startOrEndNanos() > start.timeNanos)
                .count();
    }

    /**
     * Returns whether an end ping duplicates a recent end ping. Older pings are ignored, because later runs can reuse
     * an ID such as a process ID.
     */
    public boolean isDuplicate(Run end) {
        return end.id() != 0
                && openStarts.stream().noneMatch(start -> start.id == end.id())
                && finishedRuns.stream()
                        .anyMatch(run -> run.id() == end.id()
                                && run.value() == end.value()
                                && end.timeNanos() - run.timeNanos() < END_RETRY_NANOS);
    }

    /** Returns whether a start ping duplicates the start of an unfinished run. */
    public boolean isDuplicate(Start start) {
        return openStarts.stream()
                .anyMatch(openStart -> openStart.id == start.id
                        && (start.id != 0 || start.timeNanos - openStart.timeNanos < RETRY_NANOS));
    }

    /** Returns whether a ping that looks like a duplicate actually belongs to a new run that reuses the run ID. */
    public boolean isRunIdReused(Run ping, boolean isEnd) {
        long cutoffNanos = ping.timeNanos() - (SMALL_IDS.contains(ping.id()) ? SMALL_ID_RETRY_NANOS : END_RETRY_NANOS);
        return isEnd
                ? finishedRuns.stream()
                        .filter(run -> run.id() == ping.id())
                        .reduce((earlier, later) -> later)
                        .filter(run -> run.value() == ping.value() && run.timeNanos() > cutoffNanos)
                        .isEmpty()
                : openStarts.stream().noneMatch(start -> start.id == ping.id() && start.timeNanos > cutoffNanos);
    }

    /**
     * Returns a copy in which no unfinished run has the given ID, so that later end pings cannot match an earlier
     * start.
     */
    public PingHistory releaseRunId(long id) {
        return new PingHistory(
                finishedRuns,
                openStarts.stream()
                        .map(start ->
                                id != 0 && start.id == id ? new Start(start.timeNanos, id - 1, start.host) : start)
                        .toList(),
                log,
                logRunId,
                output);
    }

    public PingHistory withStart(Start start) {
        List<Start> next = new ArrayList<>(openStarts);
        if (next.size() == RunHistory.RUNS_MAX) {
            // Keep the oldest start, which reveals a job that crashes repeatedly.
            next.remove(isInProgress(next.get(0)) ? 1 : 0);
        }
        next.add(start);
        return new PingHistory(finishedRuns, next, "", 0, output);
    }

    /** Returns a copy with text logged by the run with the given ID, or 0. It replaces the log of another run. */
    public PingHistory appendLog(String text, long runId) {
        String earlier = runId == 0 || logRunId == 0 || runId == logRunId ? log : "";
        return new PingHistory(
                finishedRuns,
                openStarts,
                Utf16.lastChars(joinLines(earlier, text), OUTPUT_LENGTH_MAX),
                runId == 0 ? logRunId : runId,
                output);
    }

    /** Returns the output of an unfinished run, or an empty string if the log may belong to another run. */
    public String logOf(Start start) {
        boolean isOwner = logRunId == 0
                ? start.equals(openStarts.get(openStarts.size() - 1)) && isInProgress(start)
                : start.id == logRunId;
        return isOwner ? log : "";
    }

    /**
     * Returns a copy with an end ping recorded, and paired with the latest open start that has the same run ID.
     * {@code end} has no start time yet. If it is a failure, the log becomes its output.
     */
    public PingHistory withEnd(Run end) {
        List<Start> stillOpen = new ArrayList<>(openStarts);
        long runId = Run.isClientRunId(end.id()) ? end.id() : 0;
        long startNanos = 0;
        String host = end.host();
        for (int i = openStarts.size() - 1; i >= 0 && startNanos == 0; i--) {
            // Without IDs, assume that a run has crashed once several later runs have finished.
            if (openStarts.get(i).id == runId && (runId != 0 || countRunsAfter(openStarts.get(i)) <= 1)) {
                startNanos = stillOpen.remove(i).timeNanos;
                host = host.isEmpty() ? openStarts.get(i).host : host;
            }
        }
        Run run = new Run(
                end.kind(), end.timeNanos(), startNanos, end.id(), end.value(), end.detail(), end.source(), host);
        return new PingHistory(
                RunHistory.appendBounded(finishedRuns, run), stillOpen, "", 0, run.isFailure() ? log : output);
    }

    private static String joinLines(String earlier, String later) {
        return earlier.isEmpty() || later.isEmpty() || earlier.endsWith("\n")
                ? earlier + later
                : earlier + "\n" + later;
    }

    long hash() {
        long hash = Hash64.mix(Hash64.of(log), Hash64.of(output));
        hash = logRunId == 0 ? hash : Hash64.mix(hash, logRunId);
        for (Start start : openStarts) {
            hash = Hash64.mix(Hash64.mix(hash, start.timeNanos), start.id);
            hash = start.host.isEmpty() ? hash : Hash64.mix(hash, Hash64.of(start.host));
        }
        return RunHistory.hash(hash, finishedRuns);
    }
}
