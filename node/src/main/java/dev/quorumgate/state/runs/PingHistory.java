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
 * What the pings of one group have reported. Runs can overlap. The limits here belong to the format of the log.
 *
 * @param ended the latest runs, the oldest one first
 * @param open starts without an end, the oldest one first
 * @param log the end of the text that was logged since the last start or end
 * @param output the end of the output of the last failed run
 */
public record PingHistory(List<Run> ended, List<Start> open, String log, String output) {
    public static final PingHistory NONE = new PingHistory(List.of(), List.of(), "", "");

    /** The number of characters of output that are kept. */
    public static final int OUTPUT_LENGTH_MAX = 2048;

    /** Without an id, a start within this time is taken for a retry. */
    private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long END_RETRY_NANOS = Duration.ofMinutes(10).toNanos();

    /** A shell has the same process id in each container, so these ids come back with the next run. */
    private static final Set<Long> SMALL_IDS = IntStream.range(0, 100)
            .mapToObj(pid -> Run.idOfRun(Integer.toString(pid)))
            .collect(Collectors.toUnmodifiableSet());

    private static final long SMALL_ID_RETRY_NANOS = Duration.ofSeconds(20).toNanos();

    /** A start, with the hash of its id; 0 for none. */
    public record Start(long timeNanos, long id, String host) {}

    public PingHistory {
        ended = List.copyOf(ended);
        open = List.copyOf(open);
    }

    public Optional<Run> last() {
        return ended.isEmpty() ? Optional.empty() : Optional.of(ended.get(ended.size() - 1));
    }

    /** Returns the oldest start that still counts. Once a run that began later has ended, that one speaks for the group. */
    public Optional<Start> running() {
        return open.stream().filter(start -> runsAfter(start) == 0).findFirst();
    }

    private long runsAfter(Start start) {
        return ended.stream().filter(run -> run.beginNanos() > start.timeNanos).count();
    }

    /** Returns whether an end repeats a recent one. Ids come back in later runs, for example if they are process ids. */
    public boolean repeats(Run end) {
        return end.id() != 0
                && open.stream().noneMatch(start -> start.id == end.id())
                && ended.stream()
                        .anyMatch(run -> run.id() == end.id()
                                && run.value() == end.value()
                                && end.timeNanos() - run.timeNanos() < END_RETRY_NANOS);
    }

    /** Returns whether a start repeats one that is open. */
    public boolean repeats(Start start) {
        return open.stream()
                .anyMatch(known ->
                        known.id == start.id && (start.id != 0 || start.timeNanos - known.timeNanos < RETRY_NANOS));
    }

    /** Returns whether a ping that repeats an earlier one belongs to a new run with the same id nevertheless. */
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

    /** Takes the id from the open starts that have it, so that no later end belongs to them. */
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
            // A job that crashes again and again is noticed by its oldest start.
            next.remove(runsAfter(next.get(0)) == 0 ? 1 : 0);
        }
        next.add(start);
        return new PingHistory(ended, next, "", output);
    }

    public PingHistory logged(String text) {
        return new PingHistory(ended, open, Utf16.tail(joined(log, text), OUTPUT_LENGTH_MAX), output);
    }

    /** Ends the latest open run with this id. {@code end} has no start yet. */
    public PingHistory ended(Run end, String text) {
        List<Start> stillOpen = new ArrayList<>(open);
        long runId = Run.isIdOfRun(end.id()) ? end.id() : 0;
        long startNanos = 0;
        String host = end.host();
        for (int i = open.size() - 1; i >= 0 && startNanos == 0; i--) {
            // Without ids, a start that several runs have overtaken belongs to a run that has crashed.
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
