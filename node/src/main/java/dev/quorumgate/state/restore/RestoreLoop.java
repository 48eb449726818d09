package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.view.EntryWorkMeter;
import java.util.List;
import java.util.Optional;

/** Restores the groups of a command in their order, until the command has to pause. All log formats use it. */
final class RestoreLoop {
    /** Restores one group by the rules of a log format. */
    interface Step {
        /** Returns no result if the group needs a further entry. */
        Optional<Outcome.Restored> restore(GroupingKey key, long sequence);
    }

    private RestoreLoop() {}

    /** The groups get consecutive sequence numbers. */
    static Outcome run(EntryContext entry, Caller caller, List<GroupingKey> keys, Step step) {
        long firstSequence = caller.sequence() + 1;
        Outcome.Restored total = Outcome.Restored.NOTHING;
        int done = 0;
        for (; done < keys.size() && !entry.work().hasUsed(EntryWorkMeter.SLICE_STEPS); done++) {
            GroupingKey key = keys.get(done);
            Optional<String> denial = caller.permissions().denial(Permission.DELETE, key);
            if (denial.isPresent()) {
                return Outcome.Rejected.denied(denial.get());
            }
            Optional<Outcome.Restored> result = step.restore(key, firstSequence + done);
            if (result.isEmpty()) {
                break;
            }
            total = total.plus(result.get());
        }
        entry.advanceSequence(keys.size());
        return done < keys.size() ? new Outcome.Unfinished(firstSequence, done, total) : total;
    }

    static Optional<Outcome.Restored> restored() {
        return Optional.of(new Outcome.Restored(1, 0, ""));
    }

    static Optional<Outcome.Restored> skipped(GroupingKey key, String reason) {
        return Optional.of(new Outcome.Restored(0, 1, key + ": " + reason));
    }
}
