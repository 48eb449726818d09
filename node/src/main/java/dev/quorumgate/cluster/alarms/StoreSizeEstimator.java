package dev.quorumgate.cluster.alarms;

import dev.quorumgate.state.view.StateView;

/**
 * Estimates the heap usage of all groups, accurately enough to detect growth. The series count alone is insufficient,
 * because one histogram may be as large as ten thousand other series.
 */
final class StoreSizeEstimator {
    /** The overhead per series beyond its encoded size, which accounts for the family and group objects. */
    private static final int SERIES_OVERHEAD_BYTES = 50;

    /** The overhead per distinct metric name, for its metadata and its entry in the name index. */
    private static final int NAME_OVERHEAD_BYTES = 450;

    private StoreSizeEstimator() {}

    /** Returns the estimated size of all groups in the state view. Iterates over every group. */
    static long estimateBytes(StateView view) {
        long[] bytes = {
            SERIES_OVERHEAD_BYTES * view.seriesCount()
                    + (long) NAME_OVERHEAD_BYTES * view.byName().size()
        };
        view.byKey()
                .forEachEntry((key, group) -> bytes[0] +=
                        group.families().metricBytes() + group.runs().bytes());
        return bytes[0];
    }
}
