package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.Objects;

/** A metric family of one group. Immutable. */
public final class GroupFamily {
    private final FamilyMetadata metadata;
    private final byte[] metrics;
    private final int[] landmarks;
    private final int metricCount;
    private final long metricsHash;
    private final long heldSince;
    private final long pushedAtNanos;

    public GroupFamily(MetricFamily family, long heldSince, long pushedAtNanos) {
        this(family.metadata(), family.metrics(), family.metricCount(), heldSince, pushedAtNanos);
    }

    GroupFamily(FamilyMetadata metadata, byte[] metrics, int metricCount, long heldSince, long pushedAtNanos) {
        this.metadata = metadata;
        this.metrics = metrics;
        this.landmarks = SeriesFinder.landmarksOf(metrics);
        this.metricCount = metricCount;
        this.metricsHash = Hash64.of(metrics);
        this.heldSince = heldSince;
        this.pushedAtNanos = pushedAtNanos;
    }

    private GroupFamily(GroupFamily values, FamilyMetadata metadata, long heldSince) {
        this.metadata = metadata;
        this.metrics = values.metrics;
        this.landmarks = values.landmarks;
        this.metricCount = values.metricCount;
        this.metricsHash = values.metricsHash;
        this.heldSince = heldSince;
        this.pushedAtNanos = values.pushedAtNanos;
    }

    public MetricFamily family() {
        return MetricFamily.ofCanonical(metadata, metrics, metricCount);
    }

    public String name() {
        return metadata.name();
    }

    public FamilyMetadata metadata() {
        return metadata;
    }

    /** Returns the metrics in canonical form. The caller must not change the array. */
    public byte[] metrics() {
        return metrics;
    }

    /** See {@link SeriesFinder#landmarksOf}. The caller must not change the array. */
    int[] landmarks() {
        return landmarks;
    }

    public int metricCount() {
        return metricCount;
    }

    /** Returns the sequence number of the command since which the group has the family with this type. */
    public long heldSince() {
        return heldSince;
    }

    /** Returns the time of the push that wrote the family, in Unix nanoseconds. */
    public long pushedAtNanos() {
        return pushedAtNanos;
    }

    /** Returns the same values with another instance of equal metadata, and with another {@link #heldSince}. */
    public GroupFamily with(FamilyMetadata shared, long since) {
        return new GroupFamily(this, shared, since);
    }

    /** Returns whether both have the same type and the same series, whatever their values are. */
    public boolean hasSeriesOf(GroupFamily other) {
        return metadata.type() == other.metadata.type()
                && metricCount == other.metricCount
                && MetricCursor.haveSameLabels(metrics, other.metrics);
    }

    /** See {@link Group#fingerprint}. The metrics lack the name, and values may move from one family of a group to another. */
    long fingerprint() {
        return Hash64.mix(Hash64.mix(metadata.hash64(), metricsHash), pushedAtNanos);
    }

    /** Returns the part of this family in the state hash. */
    public long hash(GroupingKey key) {
        long hash = Hash64.mix(Hash64.mix(key.hash64(), metadata.hash64()), metricsHash);
        return Hash64.mix(Hash64.mix(hash, heldSince), pushedAtNanos);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupFamily held
                && heldSince == held.heldSince
                && pushedAtNanos == held.pushedAtNanos
                && family().equals(held.family());
    }

    @Override
    public int hashCode() {
        return Objects.hash(metadata, metricsHash, heldSince, pushedAtNanos);
    }

    @Override
    public String toString() {
        return family() + " since " + heldSince;
    }
}
