package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.Reason;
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
public final class LogFormat8GroupRestorer {
    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Command.Restore command;

    public LogFormat8GroupRestorer(EntryContext entry, Caller caller, Command.Restore command) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.command = command;
    }

    public Outcome apply() {
        return RestoreLoop.run(entry, caller, command.keys(), (key, sequence) -> {
            Reason skipReason = tryRestoreGroup(key, sequence);
            return skipReason == null ? RestoreLoop.restoredOutcome() : RestoreLoop.skippedOutcome(key, skipReason);
        });
    }

    /** Restores one group, and returns null on success or the reason why the group was skipped. */
    private @Nullable Reason tryRestoreGroup(GroupingKey key, long sequence) {
        DeletedGroup deleted = entry.trash().findGroup(key);
        if (deleted == null) {
            return Reason.of("it is not in the trash");
        }
        GroupingKey current = delta.resolveKey(key);
        GroupingKey target = wasPushed(current)
                ? current
                : entry.totals()
                        .adjustKeyToSeries(
                                current,
                                deleted.families().stream()
                                        .map(GroupFamily::family)
                                        .toList());
        if (wasPushed(target)) {
            return Reason.of("it was pushed again after its deletion");
        }
        entry.workMeter().exemptEarlierWork();
        delta.nameIndex().limitComparisons(true);

        Refusal refusal = storeGroup(deleted.group().toBuilder().key(target).build(), sequence);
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
    private @Nullable Refusal storeGroup(Group old, long sequence) {
        Group current = delta.group(old.key());
        Group restored = old.toBuilder()
                .createdSequence(current == null ? sequence : current.createdSequence())
                .pushSequence(entry.format().recordsPushSequence() ? sequence : 0)
                .failure(current == null ? old.failure() : current.failure())
                .families(GroupFamilies.empty())
                .renewedNanos(delta.rules().renewalTimeNanos())
                .build();
        entry.workMeter().spendExempt(old.families().size(), 0);
        List<GroupFamily> families = old.families().toList().stream()
                .map(family -> family.withRenewedNanos(delta.renewalNanos()))
                .toList();
        families.forEach(family -> entry.workMeter().raiseLimitFor(family.family(), false));
        return new PushCheck(delta, command.checked(), command.limits())
                .applyOrRollBack(old.key(), () -> delta.write(restored, families, List.of(), sequence));
    }
}
