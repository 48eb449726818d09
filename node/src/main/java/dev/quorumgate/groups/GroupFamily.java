package dev.quorumgate.groups;

import dev.quorumgate.model.FamilyMetadata;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.Hash64;
import dev.quorumgate.model.MetricCursor;
import dev.quorumgate.model.MetricFamily;
import java.util.Objects;

/**
 * A metric family of one group. Immutable. It has the fields of the family instead of a {@link MetricFamily}, because there are millions of
 * them, and each further object costs memory and time of the garbage collector.
 */
public final class GroupFamily {
    private final FamilyMetadata metadata;
    private final byte[] metrics;
    private final int metricCount;
    private final long heldSince;
    private final long pushedAtNanos;
    private final int earlierRivals;

    public GroupFamily(MetricFamily family, long heldSince, long pushedAtNanos, int earlierRivals) {
        this(family.metadata(), family, heldSince, pushedAtNanos, earlierRivals);
    }

    /** @param shared equals the metadata of the family */
    GroupFamily(FamilyMetadata shared, MetricFamily family, long heldSince, long pushedAtNanos, int earlierRivals) {
        this.metadata = shared;
        this.metrics = family.metrics();
        this.metricCount = family.metricCount();
        this.heldSince = heldSince;
        this.pushedAtNanos = pushedAtNanos;
        this.earlierRivals = earlierRivals;
    }

    public MetricFamily family() {
        return MetricFamily.ofCanonical(metadata, metrics, metricCount);
    }

    FamilyMetadata metadata() {
        return metadata;
    }

    /** Returns the sequence number of the command since which the group has the family with this type. */
    public long heldSince() {
        return heldSince;
    }

    /** Returns the time of the push that wrote the family, in Unix nanoseconds. */
    public long pushedAtNanos() {
        return pushedAtNanos;
    }

    /**
     * Returns the number of other groups that have had one of its series for longer, which is above 0 only after unchecked pushes. This is
     * derived data: neither stored nor part of the hash.
     */
    public int earlierRivals() {
        return earlierRivals;
    }

    /** Returns whether the family is not exposed, because another group has equal series. */
    public boolean isWithheld() {
        return earlierRivals > 0;
    }

    GroupFamily withRivals(int change) {
        return change == 0 ? this : new GroupFamily(family(), heldSince, pushedAtNanos, earlierRivals + change);
    }

    /** Returns the same entry with another instance of equal metadata. */
    GroupFamily with(FamilyMetadata shared) {
        return new GroupFamily(shared, family(), heldSince, pushedAtNanos, earlierRivals);
    }

    /** Returns whether both have the same type and the same series, whatever their values are. */
    boolean hasSeriesOf(GroupFamily other) {
        return metadata.type() == other.metadata.type()
                && metricCount == other.metricCount
                && MetricCursor.haveSameLabels(metrics, other.metrics);
    }

    /** Returns the part of this entry in the state hash. */
    long hash(GroupingKey key) {
        long hash = Hash64.mix(key.hash64(), metadata.hash64());
        hash = Hash64.mix(hash, Hash64.of(metrics));
        return Hash64.mix(Hash64.mix(hash, heldSince), pushedAtNanos);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupFamily held
                && family().equals(held.family())
                && heldSince == held.heldSince
                && pushedAtNanos == held.pushedAtNanos
                && earlierRivals == held.earlierRivals;
    }

    @Override
    public int hashCode() {
        return Objects.hash(family(), heldSince, pushedAtNanos, earlierRivals);
    }

    @Override
    public String toString() {
        return family() + " since " + heldSince;
    }
}
