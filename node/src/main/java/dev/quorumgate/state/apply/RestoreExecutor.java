package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWork;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Refusal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Takes groups out of the trash, until the command has to pause. */
final class RestoreExecutor {
    private final GroupsDelta delta;
    private final HistoryDelta history;

    RestoreExecutor(GroupsDelta delta, HistoryDelta history) {
        this.delta = delta;
        this.history = history;
    }

    /** The groups get consecutive sequence numbers. */
    Outcome apply(Command.Restore command, Permissions client, long firstSequence) {
        Outcome.Restored total = Outcome.Restored.NOTHING;
        int done = 0;
        for (; done < command.keys().size() && !delta.work().hasUsed(EntryWork.SLICE_STEPS); done++) {
            GroupingKey key = command.keys().get(done);
            Optional<String> denial = client.denial(Right.DELETE, key);
            if (denial.isPresent()) {
                return Outcome.Rejected.denied(denial.get());
            }
            String obstacle = restore(key, command, firstSequence + done);
            total = total.plus(
                    obstacle == null
                            ? new Outcome.Restored(1, 0, "")
                            : new Outcome.Restored(0, 1, key + ": " + obstacle));
        }
        return done < command.keys().size() ? new Outcome.Unfinished(firstSequence, done, total) : total;
    }

    /** Returns why the group was not restored; null if it was. */
    private @Nullable String restore(GroupingKey key, Command.Restore command, long sequence) {
        DeletedGroup deleted = history.deleted(key);
        if (deleted == null) {
            return "it is not in the trash";
        }
        Group present = delta.group(key);
        if (present != null && present.wasPushed()) {
            return "it was pushed again after its deletion";
        }
        delta.work().excuseEarlierWork();
        delta.names().limitComparisons(true);
        Refusal refusal = PushTransaction.restore(delta, deleted, command, sequence);
        if (refusal != null) {
            return refusal.reason();
        }
        history.removeFromTrash(key);
        return null;
    }
}
