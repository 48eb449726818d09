package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restores groups from the trash as in log formats up to 8, which skip a group that was pushed again after its
 * deletion. Single-use.
 */
public final class Format8Restore {
    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Command.Restore command;

    public Format8Restore(EntryContext entry, Caller caller, Command.Restore command) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.command = command;
    }

    public Outcome apply() {
        return RestoreLoop.run(entry, caller, command.keys(), (key, sequence) -> {
            String obstacle = restore(key, sequence);
            return obstacle == null ? RestoreLoop.restored() : RestoreLoop.skipped(key, obstacle);
        });
    }

    /** Restores one group, and returns null on success or the reason why the group was skipped. */
    private @Nullable String restore(GroupingKey key, long sequence) {
        DeletedGroup deleted = entry.trash().group(key);
        if (deleted == null) {
            return "it is not in the trash";
        }
        GroupingKey present = delta.presentKey(key);
        GroupingKey target = wasPushed(present)
                ? present
                : entry.totals()
                        .fitKey(
                                present,
                                deleted.families().stream()
                                        .map(GroupFamily::family)
                                        .toList());
        if (wasPushed(target)) {
            return "it was pushed again after its deletion";
        }
        entry.work().excuseEarlierWork();
        delta.names().limitComparisons(true);

        Refusal refusal = store(deleted.group().toBuilder().key(target).build(), sequence);
        if (refusal != null) {
            return refusal.reason();
        }
        entry.trash().remove(deleted);
        return null;
    }

    private boolean wasPushed(GroupingKey key) {
        return delta.groupOrEmpty(key, 0).wasPushed();
    }

    /**
     * Stores a deleted group with its original timestamps, and validates it like a push. Its key may hold at most a
     * failure or expiry record.
     */
    private @Nullable Refusal store(Group old, long sequence) {
        Group present = delta.group(old.key());
        Group restored = old.toBuilder()
                .since(present == null ? sequence : present.since())
                .pushSequence(entry.format().deletesInSteps() ? sequence : 0)
                .failure(present == null ? old.failure() : present.failure())
                .families(GroupFamilies.none())
                .renewed(delta.rules().renewal())
                .build();
        entry.work().spendExcused(old.families().size(), 0);
        List<GroupFamily> families = old.families().all().stream()
                .map(held -> held.renewed(delta.renewal()))
                .toList();
        families.forEach(held -> entry.work().allowFor(held.family(), false));
        return new PushCheck(delta, command.checked(), command.limits())
                .change(old.key(), () -> delta.write(restored, families, List.of(), sequence));
    }
}
