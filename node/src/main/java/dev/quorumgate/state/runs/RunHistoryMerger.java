package dev.quorumgate.state.runs;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Combines the runs of a backup or of a deleted group with the present ones. */
public final class RunHistoryMerger {
    private RunHistoryMerger() {}

    /**
     * Returns the present runs with those that only the earlier state has.
     *
     * @param isPushedSince whether a later push has succeeded, which has ended any problem of the earlier pushes
     */
    public static RunHistory merge(RunHistory present, RunHistory earlier, long savedAtNanos, boolean isPushedSince) {
        return new RunHistory(
                pings(present.pings(), earlier.pings(), savedAtNanos),
                isPushedSince ? present.pushes() : around(present.pushes(), earlier.pushes()),
                times(present.times(), earlier.times()),
                isPushedSince && present.processes().runs().isEmpty()
                        ? ProcessHistory.NONE
                        : new ProcessHistory(around(
                                present.processes().runs(), earlier.processes().runs())),
                isPushedSince || !present.warnings().isEmpty() ? present.warnings() : earlier.warnings(),
                present.stated()
                        .map(own -> earlier.stated().map(own::merged).orElse(own))
                        .or(earlier::stated));
    }

    private static PingHistory pings(PingHistory present, PingHistory earlier, long savedAtNanos) {
        List<Run> ended = around(present.ended(), earlier.ended());
        boolean hasLaterFailure =
                present.ended().stream().anyMatch(run -> run.isFailure() && run.timeNanos() > savedAtNanos);
        // A later ping may have been the end of a run that was open.
        PingHistory running = present.equals(PingHistory.NONE) ? earlier : present;
        return new PingHistory(
                ended,
                running.open(),
                running.log(),
                hasLaterFailure || ended.equals(present.ended()) ? present.output() : earlier.output());
    }

    /** The earlier history is the longer one, as a deletion stays in the trash for only a day. */
    private static Optional<PushHistory> times(Optional<PushHistory> present, Optional<PushHistory> earlier) {
        if (present.isEmpty()
                || earlier.isEmpty()
                || present.get().first() <= earlier.get().last()) {
            return present.or(() -> earlier);
        }
        PushHistory joined = earlier.get().with(present.get().first(), true, PushHistory.Depth.FULL);
        for (PushHistory.Pause pause : present.get().pauses()) {
            joined = pause.end() > joined.last() ? joined.with(pause.end(), true, PushHistory.Depth.FULL) : joined;
        }
        return Optional.of(
                present.get().last() > joined.last()
                        ? joined.with(present.get().last(), true, PushHistory.Depth.FULL)
                        : joined);
    }

    private static List<Run> around(List<Run> present, List<Run> earlier) {
        List<Run> all = new ArrayList<>(present.isEmpty() ? earlier : present);
        if (!present.isEmpty()) {
            long first = present.get(0).timeNanos();
            long last = present.get(present.size() - 1).timeNanos();
            all.addAll(
                    0, earlier.stream().filter(run -> run.timeNanos() < first).toList());
            all.addAll(earlier.stream().filter(run -> run.timeNanos() > last).toList());
        }
        return all.subList(Math.max(0, all.size() - RunHistory.KEPT), all.size());
    }
}
