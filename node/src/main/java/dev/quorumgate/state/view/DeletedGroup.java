package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.util.List;

/**
 * A group in the {@link Trash}, or some series of a group.
 *
 * @param deletion sequence number of the command that deleted it
 * @param deletedAtNanos Unix nanoseconds
 */
public record DeletedGroup(Group group, long deletion, long deletedAtNanos) {
    private static final long GROUP_BYTES = 400;
    private static final long FAMILY_BYTES = 100;

    /** For each series of a large family, beside its labels and value. */
    public static final long SERIES_BYTES = 60;

    /** Returns the families, sorted by name. */
    public List<GroupFamily> families() {
        return group.families().all();
    }

    public GroupingKey key() {
        return group.key();
    }

    /** Returns whether the time in which the group can be restored is over. */
    public boolean isExpired(long nowNanos) {
        return nowNanos - deletedAtNanos > Trash.RETENTION.toNanos();
    }

    /** Estimates the size in memory and on disk. That decides what is kept, so the estimate belongs to the format of the log. */
    public long bytes() {
        // Not the length of the reason, whose text depends on the version.
        long bytes = GROUP_BYTES
                + group.runs().bytes()
                + 2L * key().encoded().length
                + (group.failure().timeNanos() == 0 ? 0 : Group.Failure.REASON_LENGTH_MAX);
        for (GroupFamily held : families()) {
            FamilyMetadata metadata = held.family().metadata();
            bytes += FAMILY_BYTES
                    + held.byteCount()
                    + (held.tree() == null ? 0 : SERIES_BYTES * held.metricCount())
                    + metadata.name().length()
                    + metadata.help().orElse("").length()
                    + metadata.unit().orElse("").length();
        }
        return bytes;
    }

    /** Returns the part of this group in the state hash. */
    long hash() {
        long hash = Hash64.mix(Hash64.mix(group.hash(), deletion), deletedAtNanos);
        for (GroupFamily held : families()) {
            hash = Hash64.mix(hash, held.hash(key()));
        }
        return hash;
    }
}
