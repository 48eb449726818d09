package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * An earlier state of a group, or a part of one, that is to come back.
 *
 * @param group has the times and the runs; its own families do not count
 * @param metrics the pushed families, sorted by name
 * @param runGauges the families that pings have set
 * @param savedAtNanos when the backup was taken, or the group was deleted
 * @param oldestPushNanos for a backup, the time of the oldest pushed family of the whole group
 */
record RestorableGroup(
        Source source,
        Group group,
        List<GroupFamily> metrics,
        List<GroupFamily> runGauges,
        long savedAtNanos,
        long oldestPushNanos) {

    /** The source determines how the present group and the earlier one can overlap. */
    enum Source {
        /** The present group may be the same one, or have begun again. */
        BACKUP,
        /** The present group has begun after the deletion. */
        DELETED_GROUP,
        /** The group has stayed, and so have its times and runs. */
        DELETED_SERIES
    }

    static RestorableGroup of(Source source, DeletedGroup deleted, List<GroupFamily> families) {
        Map<Boolean, List<GroupFamily>> byPings = families.stream()
                .collect(Collectors.partitioningBy(family -> source == Source.DELETED_GROUP
                        && !deleted.group().runs().isEmpty()
                        && RunFamilies.has(family.name())));
        return new RestorableGroup(
                source,
                deleted.group(),
                byPings.getOrDefault(false, List.of()),
                byPings.getOrDefault(true, List.of()),
                deleted.deletedAtNanos(),
                0);
    }

    boolean isBackup() {
        return source == Source.BACKUP;
    }

    List<MetricFamily> families() {
        return metrics.stream().map(GroupFamily::family).toList();
    }
}
