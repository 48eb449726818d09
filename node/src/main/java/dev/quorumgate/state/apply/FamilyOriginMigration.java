package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.exports.ExportedGauges;
import dev.quorumgate.state.restore.LogFormat12Origins;
import dev.quorumgate.state.view.GroupFamily;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives an origin to the families that were exported before log format 13. The migration runs once in a cluster's
 * lifetime and visits every group, so its work is not limited.
 */
final class FamilyOriginMigration {
    private FamilyOriginMigration() {}

    static void run(EntryContext entry) {
        ExportedGauges gauges = new ExportedGauges(entry.history().senders());
        entry.groups().byKey().forEachEntry((key, group) -> {
            if (group.hasExports()) {
                List<GroupFamily> families = new ArrayList<>();
                for (GroupFamily family : group.families().toList()) {
                    families.add(
                            gauges.isTotalOfDeltas(key, family.name())
                                    ? family.with(FamilyOrigin.EXPORTED_TOTAL)
                                    : LogFormat12Origins.infer(group, family));
                }
                entry.groups().setOrigins(group, families);
            }
        });
    }
}
