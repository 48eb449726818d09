package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.RefusedGroups;
import java.util.List;
import java.util.Optional;

/**
 * An entry in the {@link Trash}: a deleted group, or the series deleted from a group.
 *
 * @param deletion the sequence number of the deleting command
 * @param deletedAtNanos the deletion time in Unix nanoseconds
 */
public record DeletedGroup(Group group, long deletion, long deletedAtNanos, UndoState undoState) {
    private static final long GROUP_BYTES = 400;
    private static final long FAMILY_BYTES = 100;

    /** The estimated overhead of each series in a large family, excluding its labels and value. */
    public static final long SERIES_BYTES = 60;

    /**
     * Where a group's runs were kept before the deletion: in a stored group, in the tombstone of an expired or deleted
     * group, or nowhere. The constant names are persisted.
     */
    public enum RunLocation {
        STORED,
        EXPIRED,
        DELETED,
        NOWHERE
    }

    /**
     * The state besides the group that is needed to undo a deletion. Recorded since log format 9.
     *
     * @param jobWideSettings the job-wide settings stored by log format 8
     */
    public record UndoState(
            RunLocation runLocation,
            Optional<RefusedGroups.Entry> refusal,
            Optional<JobRunCounters.JobWideSettings> jobWideSettings) {
        public static final UndoState NONE = new UndoState(RunLocation.STORED, Optional.empty(), Optional.empty());

        private long bytes() {
            return (refusal.isPresent() ? Group.Failure.REASON_LENGTH_MAX : 0)
                    + jobWideSettings.map(JobRunCounters.JobWideSettings::bytes).orElse(0L);
        }

        private long hash() {
            return Hash64.mix(
                    Hash64.mix(
                            Hash64.of(runLocation.name()),
                            refusal.map(RefusedGroups.Entry::hash).orElse(0L)),
                    jobWideSettings.map(JobRunCounters.JobWideSettings::hash).orElse(0L));
        }
    }

    public DeletedGroup(Group group, long deletion, long deletedAtNanos) {
        this(group, deletion, deletedAtNanos, UndoState.NONE);
    }

    /** Returns the families, sorted by name. */
    public List<GroupFamily> families() {
        return group.families().toList();
    }

    public GroupingKey key() {
        return group.key();
    }

    /** Returns a copy that contains only the given families. */
    public DeletedGroup with(GroupFamilies remaining) {
        return new DeletedGroup(group.with(remaining), deletion, deletedAtNanos, undoState);
    }

    /**
     * Returns whether later pushes have replaced everything that undoing the deletion would restore.
     *
     * @param isAggregated true if the current group holds totals
     */
    public boolean isReplacedBy(Group current, boolean isAggregated) {
        return current.wasPushed()
                && current.pushTimeNanos() > group.pushTimeNanos()
                && !isAggregated
                && group.runs().isEmpty()
                && undoState.jobWideSettings().isEmpty()
                && (!current.sources().lastHost().isEmpty()
                        || group.familyNames().stream()
                                .allMatch(name -> current.families().get(name) != null));
    }

    /** Returns whether the trash retention period has passed, so the group can no longer be restored. */
    public boolean isExpired(long nowNanos) {
        return nowNanos - deletedAtNanos > Trash.RETENTION.toNanos();
    }

    /**
     * Estimates the size in memory and on disk. The estimate determines what the trash keeps, so it is part of the log
     * format.
     */
    public long bytes() {
        // Use the maximum reason length, because the actual message differs between versions.
        long bytes = GROUP_BYTES
                + undoState.bytes()
                + group.runs().bytes()
                + 2L * key().encoded().length
                + (group.failure().timeNanos() == 0 ? 0 : Group.Failure.REASON_LENGTH_MAX);
        for (GroupFamily family : families()) {
            FamilyMetadata metadata = family.family().metadata();
            bytes += FAMILY_BYTES
                    + family.byteCount()
                    + (family.tree() == null ? 0 : SERIES_BYTES * family.metricCount())
                    + metadata.name().length()
                    + metadata.help().orElse("").length()
                    + metadata.unit().orElse("").length();
        }
        return bytes;
    }

    /** Returns this entry's contribution to the state hash. */
    long hash() {
        long hash = Hash64.mix(Hash64.mix(group.hash(), deletion), deletedAtNanos);
        for (GroupFamily family : families()) {
            hash = Hash64.mix(hash, family.hash(key()));
        }
        return undoState.equals(UndoState.NONE) ? hash : Hash64.mix(hash, undoState.hash());
    }
}
