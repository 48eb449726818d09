package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.series.SeriesTree;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A metric family of one group. Immutable. Its series are in one array, as they were pushed, or in a {@link SeriesTree} if they have changed
 * one at a time. The hash depends on that form.
 */
public final class GroupFamily {
    /** Series of up to this size return to one array, which needs much less memory. This belongs to the format of the log. */
    private static final int SMALL_BYTES_MAX = 2048;

    private static final byte[] IN_TREE = {};

    private final FamilyMetadata metadata;
    private final byte[] metrics;
    private final @Nullable SeriesTree tree;
    private final int[] landmarks;
    private final int metricCount;
    private final long metricsHash;
    private final long heldSince;
    private final long pushedAtNanos;
    private final long renewedNanos;

    public GroupFamily(MetricFamily family, long heldSince, long pushedAtNanos, long renewedNanos) {
        this.metadata = family.metadata();
        this.metrics = family.metrics();
        this.tree = null;
        this.landmarks = SeriesFinder.landmarksOf(metrics);
        this.metricCount = family.metricCount();
        this.metricsHash = Hash64.of(metrics);
        this.heldSince = heldSince;
        this.pushedAtNanos = pushedAtNanos;
        this.renewedNanos = renewedNanos;
    }

    public GroupFamily(
            FamilyMetadata metadata, SeriesTree tree, long heldSince, long pushedAtNanos, long renewedNanos) {
        this.metadata = metadata;
        this.metrics = IN_TREE;
        this.tree = tree;
        this.landmarks = SeriesFinder.landmarksOf(IN_TREE);
        this.metricCount = tree.size();
        this.metricsHash = tree.hash();
        this.heldSince = heldSince;
        this.pushedAtNanos = pushedAtNanos;
        this.renewedNanos = renewedNanos;
    }

    private GroupFamily(GroupFamily values, FamilyMetadata metadata, long heldSince, long renewedNanos) {
        this.metadata = metadata;
        this.metrics = values.metrics;
        this.tree = values.tree;
        this.landmarks = values.landmarks;
        this.metricCount = values.metricCount;
        this.metricsHash = values.metricsHash;
        this.heldSince = heldSince;
        this.pushedAtNanos = values.pushedAtNanos;
        this.renewedNanos = renewedNanos;
    }

    /**
     * Returns the same family in one array if it is small. Its series then share the latest of their times.
     *
     * @param keepsTimes whether each series must keep its own time
     */
    public GroupFamily compact(boolean keepsTimes) {
        if (tree == null || (metricCount > 1 && (keepsTimes || byteCount() > SMALL_BYTES_MAX))) {
            return this;
        }
        long[] latest = {renewedNanos};
        tree.byLabels().forEachEntry((labels, value) -> latest[0] = Math.max(latest[0], value.renewedNanos()));
        return new GroupFamily(family(), heldSince, pushedAtNanos, latest[0]);
    }

    public MetricFamily family() {
        return tree == null ? MetricFamily.ofCanonical(metadata, metrics, metricCount) : tree.family(metadata);
    }

    public String name() {
        return metadata.name();
    }

    public FamilyMetadata metadata() {
        return metadata;
    }

    /** Returns the series; null if they are in one array. */
    public @Nullable SeriesTree tree() {
        return tree;
    }

    /** Returns the array of the series; it is empty if they are in a tree. The caller must not change it. */
    byte[] metrics() {
        return metrics;
    }

    /** See {@link SeriesFinder#landmarksOf}. The caller must not change the array. */
    int[] landmarks() {
        return landmarks;
    }

    public int metricCount() {
        return metricCount;
    }

    /** Returns the size of the metrics in canonical form. */
    public long byteCount() {
        return tree == null ? metrics.length : tree.byteCount();
    }

    /** Returns the sequence number of the command since which the group has the family with this type. */
    public long heldSince() {
        return heldSince;
    }

    /** Returns the time of the push that wrote the family, in Unix nanoseconds. */
    public long pushedAtNanos() {
        return pushedAtNanos;
    }

    /** Returns the reading of the {@link ExpiryClock} at which all series were last pushed or restored; 0 if that is unknown. */
    public long renewedNanos() {
        return renewedNanos;
    }

    /** Returns the same values with another instance of equal metadata, and with another {@link #heldSince}. */
    public GroupFamily with(FamilyMetadata shared, long since) {
        return new GroupFamily(this, shared, since, renewedNanos);
    }

    public GroupFamily renewed(long nanos) {
        return new GroupFamily(this, metadata, heldSince, nanos);
    }

    /** Returns the same family with other series. */
    public GroupFamily with(SeriesTree series) {
        return new GroupFamily(metadata, series, heldSince, pushedAtNanos, renewedNanos);
    }

    /** Returns whether both have the same type, form and series, whatever their values are. */
    public boolean hasSeriesOf(GroupFamily other) {
        if (metadata.type() != other.metadata.type() || metricCount != other.metricCount) {
            return false;
        }
        return tree == null
                ? other.tree == null && MetricCursor.haveSameLabels(metrics, other.metrics)
                : other.tree != null && other.tree.addedSince(tree).size() == 0;
    }

    /** See {@link Group#fingerprint}. The metrics lack the name, and values may move from one family of a group to another. */
    long fingerprint() {
        return Hash64.mix(Hash64.mix(metadata.hash64(), metricsHash), pushedAtNanos);
    }

    /** Returns the part of this family in the state hash. */
    public long hash(GroupingKey key) {
        long hash = Hash64.mix(Hash64.mix(key.hash64(), metadata.hash64()), metricsHash);
        hash = Hash64.mix(Hash64.mix(hash, heldSince), pushedAtNanos);
        return renewedNanos == 0 ? hash : Hash64.mix(hash, renewedNanos); // earlier versions lack this field
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupFamily held
                && heldSince == held.heldSince
                && pushedAtNanos == held.pushedAtNanos
                && renewedNanos == held.renewedNanos
                && metricsHash == held.metricsHash
                && family().equals(held.family());
    }

    @Override
    public int hashCode() {
        return Objects.hash(metadata, metricsHash, heldSince, pushedAtNanos);
    }

    @Override
    public String toString() {
        return family() + " since " + heldSince + (renewedNanos == 0 ? "" : " renewed " + renewedNanos);
    }
}
