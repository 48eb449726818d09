package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.view.EntryWorkLimiter;
import java.util.List;
import java.util.Optional;

/**
 * Restores a command's groups in order, and pauses when the command has used its work budget. Shared by all log
 * formats.
 */
final class RestoreLoop {
    /** Restores one group, as a particular log format defines it. */
    interface GroupRestorer {
        /** Restores a group, and returns the outcome, or empty if the restore must continue in another log entry. */
        Optional<Outcome.Restored> restore(GroupingKey key, long sequence);
    }

    private RestoreLoop() {}

    /** Restores the groups with the given keys, assigning them consecutive sequence numbers. */
    static Outcome run(EntryContext entry, Caller caller, List<GroupingKey> keys, GroupRestorer restorer) {
        long firstSequence = caller.sequence() + 1;
        Outcome.Restored total = Outcome.Restored.NOTHING;
        int done = 0;
        for (; done < keys.size() && !entry.workMeter().hasUsedUnits(EntryWorkLimiter.SLICE_UNITS); done++) {
            GroupingKey key = keys.get(done);
            Optional<String> denial = caller.permissions().checkForGroup(Permission.DELETE, key);
            if (denial.isPresent()) {
                return Outcome.Rejected.permissionDenied(denial.get());
            }
            Optional<Outcome.Restored> result = restorer.restore(key, firstSequence + done);
            if (result.isEmpty()) {
                break;
            }
            total = total.plus(result.get());
        }
        entry.advanceSequence(keys.size());
        return done < keys.size() ? new Outcome.Unfinished(firstSequence, done, total) : total;
    }

    static Optional<Outcome.Restored> restoredOutcome() {
        return Optional.of(new Outcome.Restored(1, 0, Reason.NONE));
    }

    static Optional<Outcome.Restored> skippedOutcome(GroupingKey key, Reason reason) {
        return Optional.of(new Outcome.Restored(0, 1, Reason.of("%s: %s", key, reason)));
    }
}
