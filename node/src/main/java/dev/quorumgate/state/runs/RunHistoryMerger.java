package dev.quorumgate.state.runs;

import dev.quorumgate.state.command.DeletionKind;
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
    public static RunHistory merge(RunHistory current, RunHistory earlier, long savedAtNanos, boolean isPushedSince) {
        return new RunHistory(
                mergePings(current.pings(), earlier.pings(), savedAtNanos),
                isPushedSince ? current.pushes() : mergeRuns(current.pushes(), earlier.pushes()),
                mergePushTimes(current.pushTimes(), earlier.pushTimes()),
                isPushedSince && current.processes().runs().isEmpty()
                        ? ProcessHistory.NONE
                        : new ProcessHistory(mergeRuns(
                                current.processes().runs(), earlier.processes().runs())),
                isPushedSince || !current.warnings().isEmpty() ? current.warnings() : earlier.warnings(),
                current.pingSettings()
                        .map(settings ->
                                earlier.pingSettings().map(settings::merge).orElse(settings))
                        .or(earlier::pingSettings),
                DeletionKind.NONE);
    }

    /** Returns the current runs with the earlier history's pushes, whose failures a push at the given time resolved. */
    public static RunHistory addResolvedPushes(RunHistory current, RunHistory earlier, long pushTimeNanos) {
        RunHistory merged = current.withPushes(mergeRuns(current.pushes(), earlier.pushes()));
        return merged.lastPushFailure()
                        .filter(run -> !current.pushes().contains(run))
                        .isPresent()
                ? merged.with(Run.ofPush(Run.Kind.RECOVERED, pushTimeNanos, 0, "", ""))
                : merged;
    }

    private static PingHistory mergePings(PingHistory current, PingHistory earlier, long savedAtNanos) {
        List<Run> finishedRuns = mergeRuns(current.finishedRuns(), earlier.finishedRuns());
        boolean hasLaterFailure =
                current.finishedRuns().stream().anyMatch(run -> run.isFailure() && run.timeNanos() > savedAtNanos);
        // A later ping may have finished a run that was still in progress in the earlier history.
        PingHistory running = current.equals(PingHistory.NONE) ? earlier : current;
        return new PingHistory(
                finishedRuns,
                running.openStarts(),
                running.log(),
                running.logRunId(),
                hasLaterFailure || finishedRuns.equals(current.finishedRuns()) ? current.output() : earlier.output());
    }

    /**
     * Appends the current push times to the earlier history, which is the longer one because the trash keeps a deletion
     * for only a day.
     */
    private static Optional<PushHistory> mergePushTimes(Optional<PushHistory> current, Optional<PushHistory> earlier) {
        if (current.isEmpty()
                || earlier.isEmpty()
                || current.get().firstPushSeconds() <= earlier.get().lastPushSeconds()) {
            return current.or(() -> earlier);
        }
        PushHistory joined = earlier.get().with(current.get().firstPushSeconds(), true, PushHistory.Retention.FULL);
        for (PushHistory.Gap gap : current.get().gaps()) {
            joined = gap.end() > joined.lastPushSeconds()
                    ? joined.with(gap.end(), true, PushHistory.Retention.FULL)
                    : joined;
        }
        return Optional.of(
                current.get().lastPushSeconds() > joined.lastPushSeconds()
                        ? joined.with(current.get().lastPushSeconds(), true, PushHistory.Retention.FULL)
                        : joined);
    }

    private static List<Run> mergeRuns(List<Run> current, List<Run> earlier) {
        List<Run> merged = new ArrayList<>(current.isEmpty() ? earlier : current);
        if (!current.isEmpty()) {
            long first = current.get(0).timeNanos();
            long last = current.get(current.size() - 1).timeNanos();
            merged.addAll(
                    0, earlier.stream().filter(run -> run.timeNanos() < first).toList());
            merged.addAll(earlier.stream().filter(run -> run.timeNanos() > last).toList());
        }
        return merged.subList(Math.max(0, merged.size() - RunHistory.RUNS_MAX), merged.size());
    }
}
