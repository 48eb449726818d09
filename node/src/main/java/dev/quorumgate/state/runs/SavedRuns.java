package dev.quorumgate.state.runs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.state.command.SavedGroup;
import java.util.ArrayList;
import java.util.List;

/** Combines the runs of a backup with the present ones. */
public final class SavedRuns {
    private SavedRuns() {}

    /**
     * Returns the present runs with those that only the backup has.
     *
     * @param isPushedSince whether a later push has succeeded, which has ended any problem of the saved pushes
     */
    public static Runs merge(Runs present, SavedGroup saved, boolean isPushedSince) {
        List<Run> all = saved.runs().stream()
                .flatMap(run -> Run.Kind.of(run.kind())
                        .map(kind -> new Run(
                                kind,
                                run.timeNanos(),
                                run.startNanos(),
                                run.id(),
                                run.value(),
                                run.detail(),
                                run.source()))
                        .stream())
                .toList();
        Pings pings = present.pings();
        List<Run> ended = around(pings.ended(), all.stream().filter(Run::isPing).toList());
        boolean hasLaterFailure =
                pings.ended().stream().anyMatch(run -> run.isFailure() && run.timeNanos() > saved.savedAtNanos());
        String output = hasLaterFailure || ended.equals(pings.ended())
                ? pings.output()
                : Utf16.tail(saved.output(), Pings.OUTPUT_LENGTH_MAX);
        return new Runs(
                new Pings(ended, pings.open(), pings.log(), output),
                isPushedSince
                        ? present.pushes()
                        : around(
                                present.pushes(),
                                all.stream()
                                        .filter(run -> !run.isPing() && !run.isOfProcess())
                                        .toList()),
                present.times(),
                isPushedSince && present.processes().runs().isEmpty()
                        ? Processes.NONE
                        : new Processes(around(
                                present.processes().runs(),
                                all.stream().filter(Run::isOfProcess).toList())),
                present.warnings(),
                present.stated());
    }

    private static List<Run> around(List<Run> present, List<Run> saved) {
        List<Run> all = new ArrayList<>(present.isEmpty() ? saved : present);
        if (!present.isEmpty()) {
            long first = present.get(0).timeNanos();
            long last = present.get(present.size() - 1).timeNanos();
            all.addAll(0, saved.stream().filter(run -> run.timeNanos() < first).toList());
            all.addAll(saved.stream().filter(run -> run.timeNanos() > last).toList());
        }
        return all.subList(Math.max(0, all.size() - Runs.KEPT), all.size());
    }
}
