package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A saved group, or a chunk of one, that is to be restored from the trash or a backup.
 *
 * @param group the source of the timestamps and runs; its families are ignored
 * @param metrics the pushed families, sorted by name
 * @param runGauges the gauges set by pings
 * @param savedAtNanos the time of the backup or the deletion
 * @param oldestPushNanos for a backup, the push time of the oldest family in the whole group
 */
record RestorableGroup(
        Source source,
        Group group,
        List<GroupFamily> metrics,
        List<GroupFamily> runGauges,
        long savedAtNanos,
        long oldestPushNanos) {

    /** The origin of the saved group, which determines how it can overlap with the current group. */
    enum Source {
        /** A backup. The current group may be a continuation of the saved group, or may have been recreated. */
        BACKUP,
        /** A group in the trash. Any current group was created after the deletion. */
        DELETED_GROUP,
        /** Series in the trash. Their group was not deleted, and still has its timestamps and runs. */
        DELETED_SERIES
    }

    static RestorableGroup of(Source source, DeletedGroup deleted, List<GroupFamily> families) {
        boolean lacksOrigins = deleted.group().lacksOrigins();
        Map<Boolean, List<GroupFamily>> byIsRunGauge = families.stream()
                .map(family -> lacksOrigins ? LogFormat12Origins.infer(deleted.group(), family) : family)
                .collect(Collectors.partitioningBy(family -> source == Source.DELETED_GROUP
                        && !deleted.group().runs().isEmpty()
                        && PingGauges.isPingGauge(family.name())));
        return new RestorableGroup(
                source,
                deleted.group(),
                byIsRunGauge.getOrDefault(false, List.of()),
                byIsRunGauge.getOrDefault(true, List.of()),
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
