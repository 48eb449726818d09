package dev.quorumgate.cluster.alarms;

import dev.quorumgate.state.view.StateView;

/**
 * Estimates the memory of the groups, well enough to notice that they grow. The number of series alone does not show that, because a single
 * histogram may be as large as ten thousand other series.
 */
final class StoreSizeEstimator {
    /** The weight of a series, beyond its bytes. It stands for the objects of families and groups. */
    private static final int SERIES_BYTES = 50;

    private StoreSizeEstimator() {}

    /** Returns the size in bytes. It visits each group. */
    static long of(StateView view) {
        long[] bytes = {SERIES_BYTES * view.seriesCount()};
        view.byKey()
                .forEachEntry((key, group) -> bytes[0] +=
                        group.families().metricBytes() + group.runs().bytes());
        return bytes[0];
    }
}
