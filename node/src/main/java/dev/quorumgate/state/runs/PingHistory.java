package dev.quorumgate.state.runs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The runs that one group has reported with pings. Runs can overlap. The limits are part of the log format.
 *
 * @param ended the most recent finished runs, oldest first
 * @param open the start pings that have no matching end ping yet, oldest first
 * @param log the tail of the output logged since the last start or end ping
 * @param output the tail of the last failed run's output
 */
public record PingHistory(List<Run> ended, List<Start> open, String log, String output) {
    public static final PingHistory NONE = new PingHistory(List.of(), List.of(), "", "");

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
            .mapToObj(pid -> Run.idOfRun(Integer.toString(pid)))
            .collect(Collectors.toUnmodifiableSet());

    private static final long SMALL_ID_RETRY_NANOS = Duration.ofSeconds(20).toNanos();

    /** A start ping. {@code id} is the hash of its run ID, or 0 if it has none. */
    public record Start(long timeNanos, long id, String host) {}

    public PingHistory {
        ended = List.copyOf(ended);
        open = List.copyOf(open);
    }

    public Optional<Run> last() {
        return ended.isEmpty() ? Optional.empty() : Optional.of(ended.get(ended.size() - 1));
    }

    /**
     * Returns the oldest start ping whose run is still in progress. A start is ignored once a run that started later
     * has finished.
     */
    public Optional<Start> running() {
        return open.stream().filter(start -> runsAfter(start) == 0).findFirst();
    }

    private long runsAfter(Start start) {
        return ended.stream().filter(run -> run.beginNanos() > start.timeNanos).count();
    }

    /**
     * Returns whether an end ping duplicates a recent end ping. Older pings are ignored, because later runs can reuse
     * an ID such as a process ID.
     */
    public boolean repeats(Run end) {
        return end.id() != 0
                && open.stream().noneMatch(start -> start.id == end.id())
                && ended.stream()
                        .anyMatch(run -> run.id() == end.id()
                                && run.value() == end.value()
                                && end.timeNanos() - run.timeNanos() < END_RETRY_NANOS);
    }

    /** Returns whether a start ping duplicates the start of an unfinished run. */
    public boolean repeats(Start start) {
        return open.stream()
                .anyMatch(known ->
                        known.id == start.id && (start.id != 0 || start.timeNanos - known.timeNanos < RETRY_NANOS));
    }

    /** Returns whether a ping that looks like a duplicate actually belongs to a new run that reuses the run ID. */
    public boolean reusesId(Run ping, boolean isEnd) {
        long since = ping.timeNanos() - (SMALL_IDS.contains(ping.id()) ? SMALL_ID_RETRY_NANOS : END_RETRY_NANOS);
        return isEnd
                ? ended.stream()
                        .filter(run -> run.id() == ping.id())
                        .reduce((earlier, later) -> later)
                        .filter(run -> run.value() == ping.value() && run.timeNanos() > since)
                        .isEmpty()
                : open.stream().noneMatch(start -> start.id == ping.id() && start.timeNanos > since);
    }

    /**
     * Returns a copy in which no unfinished run has the given ID, so that later end pings cannot match an earlier
     * start.
     */
    public PingHistory releasing(long id) {
        return new PingHistory(
                ended,
                open.stream()
                        .map(start ->
                                id != 0 && start.id == id ? new Start(start.timeNanos, id - 1, start.host) : start)
                        .toList(),
                log,
                output);
    }

    public PingHistory started(Start start) {
        List<Start> next = new ArrayList<>(open);
        if (next.size() == RunHistory.KEPT) {
            // Keep the oldest start, which reveals a job that crashes repeatedly.
            next.remove(runsAfter(next.get(0)) == 0 ? 1 : 0);
        }
        next.add(start);
        return new PingHistory(ended, next, "", output);
    }

    public PingHistory logged(String text) {
        return new PingHistory(ended, open, Utf16.tail(joined(log, text), OUTPUT_LENGTH_MAX), output);
    }

    /**
     * Returns a copy with an end ping recorded, and paired with the latest open start that has the same run ID.
     * {@code end} has no start time yet.
     */
    public PingHistory ended(Run end, String text) {
        List<Start> stillOpen = new ArrayList<>(open);
        long runId = Run.isIdOfRun(end.id()) ? end.id() : 0;
        long startNanos = 0;
        String host = end.host();
        for (int i = open.size() - 1; i >= 0 && startNanos == 0; i--) {
            // Without IDs, assume that a run has crashed once several later runs have finished.
            if (open.get(i).id == runId && (runId != 0 || runsAfter(open.get(i)) <= 1)) {
                startNanos = stillOpen.remove(i).timeNanos;
                host = host.isEmpty() ? open.get(i).host : host;
            }
        }
        Run run = new Run(end.kind(), end.timeNanos(), startNanos, end.id(), end.value(), "", end.source(), host);
        return new PingHistory(
                RunHistory.latest(ended, run), stillOpen, "", run.isFailure() ? logged(text).log : output);
    }

    private static String joined(String earlier, String later) {
        return earlier.isEmpty() || later.isEmpty() || earlier.endsWith("\n")
                ? earlier + later
                : earlier + "\n" + later;
    }

    long hash() {
        long hash = Hash64.mix(Hash64.of(log), Hash64.of(output));
        for (Start start : open) {
            hash = Hash64.mix(Hash64.mix(hash, start.timeNanos), start.id);
            hash = start.host.isEmpty() ? hash : Hash64.mix(hash, Hash64.of(start.host));
        }
        return RunHistory.hash(hash, ended);
    }
}
