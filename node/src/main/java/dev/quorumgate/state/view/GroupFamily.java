package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.series.SeriesTree;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A metric family stored in one group. The series are kept in one array as pushed, or in a {@link SeriesTree} once they
 * are updated individually. The hash depends on the representation. Immutable.
 */
public final class GroupFamily {
    /**
     * The size up to which a series tree is converted back to an array, which needs much less memory. Part of the log
     * format. A family stays a tree if a rule expires its series.
     */
    private static final int SMALL_BYTES_MAX = 2048;

    private static final byte[] IN_TREE = {};

    private final FamilyMetadata metadata;
    private final byte[] metrics;
    private final @Nullable SeriesTree tree;
    private final int[] sparseIndex;
    private final int metricCount;
    private final long metricsHash;
    private final long createdSequence;
    private final long pushedAtNanos;
    private final long renewedNanos;
    private final FamilyOrigin origin;

    public GroupFamily(MetricFamily family, long createdSequence, long pushedAtNanos, long renewedNanos) {
        this(family, createdSequence, pushedAtNanos, renewedNanos, FamilyOrigin.PUSH);
    }

    GroupFamily(MetricFamily family, long createdSequence, long pushedAtNanos, long renewedNanos, FamilyOrigin origin) {
        this.metadata = family.metadata();
        this.metrics = family.metrics();
        this.tree = null;
        this.sparseIndex = SeriesFinder.buildSparseIndex(metrics);
        this.metricCount = family.metricCount();
        this.metricsHash = Hash64.of(metrics);
        this.createdSequence = createdSequence;
        this.pushedAtNanos = pushedAtNanos;
        this.renewedNanos = renewedNanos;
        this.origin = origin;
    }

    public GroupFamily(
            FamilyMetadata metadata, SeriesTree tree, long createdSequence, long pushedAtNanos, long renewedNanos) {
        this.metadata = metadata;
        this.metrics = IN_TREE;
        this.tree = tree;
        this.sparseIndex = SeriesFinder.buildSparseIndex(IN_TREE);
        this.metricCount = tree.size();
        this.metricsHash = tree.hash();
        this.createdSequence = createdSequence;
        this.pushedAtNanos = pushedAtNanos;
        this.renewedNanos = renewedNanos;
        this.origin = FamilyOrigin.PUSH;
    }

    private GroupFamily(
            GroupFamily source, FamilyMetadata metadata, long createdSequence, long renewedNanos, FamilyOrigin origin) {
        this.metadata = metadata;
        this.metrics = source.metrics;
        this.tree = source.tree;
        this.sparseIndex = source.sparseIndex;
        this.metricCount = source.metricCount;
        this.metricsHash = source.metricsHash;
        this.createdSequence = createdSequence;
        this.pushedAtNanos = source.pushedAtNanos;
        this.renewedNanos = renewedNanos;
        this.origin = origin;
    }

    /**
     * Returns the family as a single array if it is small. All series then share the latest renewal time.
     *
     * @param keepsTimes true if each series must keep its own renewal time
     */
    public GroupFamily compact(boolean keepsTimes) {
        if (tree == null || (metricCount > 1 && (keepsTimes || byteCount() > SMALL_BYTES_MAX))) {
            return this;
        }
        long[] latest = {renewedNanos};
        tree.byLabels().forEachEntry((labels, value) -> latest[0] = Math.max(latest[0], value.renewedNanos()));
        return new GroupFamily(family(), createdSequence, pushedAtNanos, latest[0], origin);
    }

    public MetricFamily family() {
        return tree == null ? MetricFamily.ofCanonical(metadata, metrics, metricCount) : tree.asFamily(metadata);
    }

    public String name() {
        return metadata.name();
    }

    public FamilyMetadata metadata() {
        return metadata;
    }

    /** Returns the series tree, or null if the series are stored in an array. */
    public @Nullable SeriesTree tree() {
        return tree;
    }

    /**
     * Returns the encoded series, or an empty array if they are stored in a tree. The caller must not modify the array.
     */
    byte[] metrics() {
        return metrics;
    }

    /**
     * Returns the sparse index of series offsets built by {@link SeriesFinder#buildSparseIndex}. The caller must not
     * modify the array.
     */
    int[] sparseIndex() {
        return sparseIndex;
    }

    public int metricCount() {
        return metricCount;
    }

    /** Returns the size of the metrics in their canonical encoding. */
    public long byteCount() {
        return tree == null ? metrics.length : tree.byteCount();
    }

    /** Returns the sequence number of the command that added the family to the group with its current type. */
    public long createdSequence() {
        return createdSequence;
    }

    /** Returns the time of the push that wrote the family, in Unix nanoseconds. */
    public long pushedAtNanos() {
        return pushedAtNanos;
    }

    /** Returns the {@link ExpiryClock} time at which all series were last pushed or restored, or 0 if unknown. */
    public long renewedNanos() {
        return renewedNanos;
    }

    public FamilyOrigin origin() {
        return origin;
    }

    public GroupFamily with(FamilyOrigin next) {
        return next == origin ? this : new GroupFamily(this, metadata, createdSequence, renewedNanos, next);
    }

    /** Returns a copy with a shared instance of equal metadata, and with the given {@link #createdSequence}. */
    public GroupFamily with(FamilyMetadata shared, long sequence) {
        return new GroupFamily(this, shared, sequence, renewedNanos, origin);
    }

    public GroupFamily withRenewedNanos(long nanos) {
        return new GroupFamily(this, metadata, createdSequence, nanos, origin);
    }

    /** Returns a copy with the series replaced. */
    public GroupFamily with(SeriesTree series) {
        return new GroupFamily(metadata, series, createdSequence, pushedAtNanos, renewedNanos).with(origin);
    }

    /** Returns whether both families have the same type, representation and label sets, ignoring values. */
    public boolean hasSameSeries(GroupFamily other) {
        if (metadata.type() != other.metadata.type() || metricCount != other.metricCount) {
            return false;
        }
        return tree == null
                ? other.tree == null && MetricCursor.haveSameLabels(metrics, other.metrics)
                : other.tree != null && other.tree.seriesAddedSince(tree).size() == 0;
    }

    /**
     * Returns the family's {@link Group#fingerprint}. Includes the metadata, because the encoded metrics lack the name,
     * and values may move between a group's families.
     */
    long fingerprint() {
        return Hash64.mix(Hash64.mix(metadata.hash64(), metricsHash), pushedAtNanos);
    }

    /** Returns this family's contribution to the state hash. */
    public long hash(GroupingKey key) {
        long hash = Hash64.mix(Hash64.mix(key.hash64(), metadata.hash64()), metricsHash);
        hash = Hash64.mix(Hash64.mix(hash, createdSequence), pushedAtNanos);
        // Earlier versions lack these fields.
        hash = origin.isExport() ? Hash64.mix(hash, origin.code()) : hash;
        return renewedNanos == 0 ? hash : Hash64.mix(hash, renewedNanos);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupFamily that
                && createdSequence == that.createdSequence
                && pushedAtNanos == that.pushedAtNanos
                && renewedNanos == that.renewedNanos
                && origin == that.origin
                && metricsHash == that.metricsHash
                && family().equals(that.family());
    }

    @Override
    public int hashCode() {
        return Objects.hash(metadata, metricsHash, createdSequence, pushedAtNanos);
    }

    @Override
    public String toString() {
        return family() + " since " + createdSequence + (renewedNanos == 0 ? "" : " renewed " + renewedNanos);
    }
}
