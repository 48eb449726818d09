package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.metrics.sum.RestoredTotalsMerger;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;

/**
 * Infers the origin of a family that was stored before log format 13, which recorded only whether a group has exports.
 *
 * <p>There are two signs of an export: the family was written at the time of a recorded export, and it has a creation
 * time, as every total does. Clients can push creation times too, so one sign only protects the family from a PUT that
 * omits it. It takes both to reject a push.
 */
public final class LogFormat12Origins {
    private LogFormat12Origins() {}

    /** Returns the family with its inferred origin. */
    public static GroupFamily infer(Group group, GroupFamily family) {
        boolean isFromRecordedExport =
                group.runs().allRuns().filter(Run::isExport).anyMatch(run -> run.timeNanos() == family.pushedAtNanos());
        boolean hasCreationTime = hasCreationTime(family);
        if (isFromRecordedExport && hasCreationTime) {
            return family.with(FamilyOrigin.EXPORTED_TOTAL);
        }
        return isFromRecordedExport || hasCreationTime ? family.with(FamilyOrigin.EXPORT) : family;
    }

    private static boolean hasCreationTime(GroupFamily family) {
        try {
            return RestoredTotalsMerger.hasCreationTime(family.family());
        } catch (NotAddableException e) {
            return false; // every total can be decoded
        }
    }
}
