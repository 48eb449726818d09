package dev.quorumgate.state.runs;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Merges the runs from a backup or a deleted group into a group's current runs. */
public final class RunHistoryMerger {
    private RunHistoryMerger() {}

    /**
     * Returns the current runs, plus the runs that only the earlier history contains.
     *
     * @param isPushedSince true if a later push has succeeded, which resolves any earlier push failure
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
        // A later ping may have finished a run that was still in progress in the earlier history.
        PingHistory running = present.equals(PingHistory.NONE) ? earlier : present;
        return new PingHistory(
                ended,
                running.open(),
                running.log(),
                hasLaterFailure || ended.equals(present.ended()) ? present.output() : earlier.output());
    }

    /**
     * Appends the current push times to the earlier history, which is the longer one because the trash keeps a deletion
     * for only a day.
     */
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
