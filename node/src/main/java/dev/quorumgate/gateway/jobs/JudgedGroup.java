package dev.quorumgate.gateway.jobs;

import dev.quorumgate.state.runs.Pings;
import dev.quorumgate.state.runs.Processes;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.view.Group;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group at one moment, stored or gone.
 *
 * @param fault why its own last run has failed; null if it has not
 */
record JudgedGroup(Group group, GroupFacts facts, @Nullable Fault fault) {
    /** Returns whether its last run has a result. */
    boolean isSettled() {
        return fault != null || (facts.running() == null && group.lastRunNanos() != 0);
    }

    /** Returns whether it has had a single run. */
    boolean isOneOff() {
        Pings pings = group.runs().pings();
        int runs = pings.ended().size() + pings.open().size();
        return runs == 0
                ? group.pushSequence() <= group.since() && group.runs().pushes().size() <= 1
                : runs == 1;
    }

    boolean hasSucceeded() {
        return results(0).stream().anyMatch(results -> results.contains(false));
    }

    /**
     * Returns for its pings, its pushes and its processes whether each has failed, the oldest one first.
     *
     * @param startedBeforeNanos an earlier start without an end has failed
     */
    List<List<Boolean>> results(long startedBeforeNanos) {
        Runs runs = group.runs();
        List<Boolean> pings = Stream.concat(
                        runs.pings().ended().stream().map(run -> Map.entry(run.timeNanos(), run.isFailure())),
                        runs.pings().open().stream()
                                .filter(start -> start.timeNanos() < startedBeforeNanos)
                                .map(start -> Map.entry(start.timeNanos(), true)))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
        return List.of(pings, results(runs.pushes()), results(runs.processes().runs()));
    }

    private List<Boolean> results(List<Run> list) {
        return list.stream()
                .filter(run -> run.kind() != Run.Kind.REFUSED
                        && !Processes.isOpen(run, fault == null ? group.pushTimeNanos() : Long.MAX_VALUE))
                .map(Run::isFailure)
                .toList();
    }
}
