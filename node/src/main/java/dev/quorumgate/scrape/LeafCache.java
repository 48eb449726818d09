package dev.quorumgate.scrape;

import dev.quorumgate.model.MetricType;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The scrape cache for one leaf of the index of names. That leaf stays the same when its groups get new values, so the cache compares a
 * fingerprint of them. Calls may overlap.
 */
final class LeafCache {
    /** Whether a label has a name that is not plain. A change of labels replaces the leaf, so this needs no fingerprint. */
    volatile @Nullable Boolean foreignLabels;

    private @Nullable Entry entry;
    private long fingerprint;

    /** The state hash of the view in which the fingerprint was last compared. */
    private long stateHash;

    /** The forms of one version of the values that were requested so far. Its lock guards the fields that are not volatile. */
    static final class Entry {
        @Nullable
        Text text;

        @Nullable
        Text openMetrics;

        @Nullable
        ChunkForms protobuf;

        @Nullable
        MetricType protobufType;

        volatile @Nullable Allowed allowedInOpenMetrics;
    }

    /** Whether OpenMetrics allows the values if they are exposed with this type. */
    record Allowed(MetricType type, boolean inOpenMetrics) {}

    /**
     * Lines in one dialect.
     *
     * @param isCommon whether the other dialect has exactly the same lines
     */
    record Text(ChunkForms lines, boolean isCommon) {}

    /** Returns the entry for the values in a view. It takes the place of an entry for other values. */
    synchronized Entry entryFor(long stateHashOfView, LongSupplier fingerprintInView) {
        if (entry == null || stateHash != stateHashOfView) {
            long now = fingerprintInView.getAsLong();
            if (entry == null || fingerprint != now) {
                entry = new Entry();
                fingerprint = now;
            }
            stateHash = stateHashOfView;
        }
        return entry;
    }
}
