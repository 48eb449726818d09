package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.runs.Pause;
import dev.quorumgate.state.runs.Pauses;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Applies a command that pauses or resumes a job or its checks. */
record PauseExecutor(EntryContext entry, Command.SetPauses command) {
    private static final long PAUSE_STEPS = 10;

    private static final Outcome FULL = new Outcome.Rejected(
            Outcome.Cause.LIMIT,
            Reason.of(
                    "at most %s jobs and checks can be paused at a time; pause whole jobs instead of their checks",
                    Pauses.ENTRIES_MAX),
            0);

    Outcome apply() {
        Pauses pauses = entry.history().pauses();
        entry.workMeter()
                .spend(pauses.byTarget().size() + PAUSE_STEPS * command.checks().size(), 0);
        Pauses next = command.duration().isZero() ? resume(pauses) : pause(pauses);
        if (next.byTarget().size() > Pauses.ENTRIES_MAX) {
            return FULL;
        }
        entry.history().setPauses(next);
        return Outcome.ACCEPTED;
    }

    private List<Pause.Target> targets() {
        return command.checks().isEmpty()
                ? List.of(Pause.Target.ofJob(command.job()))
                : command.checks().stream()
                        .map(check -> Pause.Target.ofCheck(check.key()))
                        .toList();
    }

    private Pauses resume(Pauses pauses) {
        Set<Pause.Target> targets = Set.copyOf(targets());
        Pauses next = pauses;
        for (Pause pause : pauses.filterByJob(command.job()).toList()) {
            if (pause.isActiveAt(entry.timeNanos())
                    && (command.checks().isEmpty() || targets.contains(pause.target()))) {
                next = next.with(pause.resumeAt(entry.timeNanos()));
            }
        }
        return next;
    }

    /** Adds the pauses, and makes room by dropping those that ended first. */
    private Pauses pause(Pauses pauses) {
        Pauses next = pauses;
        for (Pause.Target target : targets()) {
            next = next.with(new Pause(
                    target,
                    entry.timeNanos(),
                    command.duration(),
                    false,
                    command.user(),
                    command.source(),
                    command.note()));
        }
        List<Pause> dropped = next.toList().stream()
                .filter(pause -> !pause.isActiveAt(entry.timeNanos()))
                .sorted(Comparator.comparingLong(Pause::untilNanos))
                .limit(Math.max(0, next.byTarget().size() - Pauses.ENTRIES_MAX))
                .toList();
        for (Pause pause : dropped) {
            next = next.without(pause.target());
        }
        return next;
    }
}
