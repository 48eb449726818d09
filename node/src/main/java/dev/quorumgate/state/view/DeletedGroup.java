package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.RefusedGroups;
import java.util.List;
import java.util.Optional;

/**
 * A group in the {@link Trash}, or some series of a group.
 *
 * @param deletion sequence number of the command that deleted it
 * @param deletedAtNanos Unix nanoseconds
 */
public record DeletedGroup(Group group, long deletion, long deletedAtNanos, Remains remains) {
    private static final long GROUP_BYTES = 400;
    private static final long FAMILY_BYTES = 100;

    /** For each series of a large family, beside its labels and value. */
    public static final long SERIES_BYTES = 60;

    /** Where the runs of a group were. The store has these names. */
    public enum Place {
        STORED,
        EXPIRED,
        DELETED,
        NOWHERE
    }

    /**
     * What an undo has to know besides the group, from format 9 on.
     *
     * @param settingsOfJob those that format 8 has stored for the whole job
     */
    public record Remains(
            Place place, Optional<RefusedGroups.Entry> refusal, Optional<JobRunCounters.Description> settingsOfJob) {
        public static final Remains NONE = new Remains(Place.STORED, Optional.empty(), Optional.empty());

        private long bytes() {
            return (refusal.isPresent() ? Group.Failure.REASON_LENGTH_MAX : 0)
                    + settingsOfJob.map(JobRunCounters.Description::bytes).orElse(0L);
        }

        private long hash() {
            return Hash64.mix(
                    Hash64.mix(
                            Hash64.of(place.name()),
                            refusal.map(RefusedGroups.Entry::hash).orElse(0L)),
                    settingsOfJob.map(JobRunCounters.Description::hash).orElse(0L));
        }
    }

    public DeletedGroup(Group group, long deletion, long deletedAtNanos) {
        this(group, deletion, deletedAtNanos, Remains.NONE);
    }

    /** Returns the families, sorted by name. */
    public List<GroupFamily> families() {
        return group.families().all();
    }

    public GroupingKey key() {
        return group.key();
    }

    /** Returns the same deletion with only these families left. */
    public DeletedGroup with(GroupFamilies left) {
        return new DeletedGroup(group.with(left), deletion, deletedAtNanos, remains);
    }

    /**
     * Returns whether later pushes have replaced all that an undo would bring back.
     *
     * @param isSum whether the present group has totals
     */
    public boolean isReplacedBy(Group present, boolean isSum) {
        return present.wasPushed()
                && present.pushTimeNanos() > group.pushTimeNanos()
                && !isSum
                && group.runs().isEmpty()
                && remains.settingsOfJob().isEmpty()
                && (!present.sources().last().isEmpty()
                        || group.familyNames().stream()
                                .allMatch(name -> present.families().get(name) != null));
    }

    /** Returns whether the time in which the group can be restored is over. */
    public boolean isExpired(long nowNanos) {
        return nowNanos - deletedAtNanos > Trash.RETENTION.toNanos();
    }

    /** Estimates the size in memory and on disk. That decides what is kept, so the estimate belongs to the format of the log. */
    public long bytes() {
        // Not the length of the reason, whose text depends on the version.
        long bytes = GROUP_BYTES
                + remains.bytes()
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
        return remains.equals(Remains.NONE) ? hash : Hash64.mix(hash, remains.hash());
    }
}
