package dev.quorumgate.state.view;

import dev.quorumgate.state.series.SeriesTree;
import org.jspecify.annotations.Nullable;

/** Estimates the memory that only an old view retains, excluding the data it shares with a newer view. */
public final class RetainedSizeEstimator {
    /** The estimated object overhead of a group. */
    private static final int GROUP_BYTES = 150;

    /** The estimated object overhead of a series in a tree. */
    private static final int SERIES_BYTES = 60;

    private long totalBytes;

    private RetainedSizeEstimator() {}

    /**
     * Returns the size of the groups and families replaced or deleted between two views, excluding data that the trash
     * retains. Takes time proportional to the number of changes.
     */
    public static long estimateBytes(StateView old, StateView newer) {
        RetainedSizeEstimator estimator = new RetainedSizeEstimator();
        newer.byKey().visitDifferences(old.byKey(), (key, before, after) -> {
            DeletedGroup deleted =
                    after == null ? newer.history().trash().byKey().get(key) : null;
            estimator.addGroup(before, deleted == null ? after : deleted.group());
        });
        return estimator.totalBytes;
    }

    private void addGroup(@Nullable Group old, @Nullable Group newer) {
        if (old != null) {
            totalBytes += GROUP_BYTES;
            (newer == null ? GroupFamilies.empty() : newer.families())
                    .visitDifferences(old.families(), (name, before, after) -> addFamily(before, after));
        }
    }

    private void addFamily(@Nullable GroupFamily old, @Nullable GroupFamily newer) {
        SeriesTree before = old == null ? null : old.tree();
        SeriesTree after = newer == null ? null : newer.tree();
        if (before != null && after != null) {
            after.byLabels().visitDifferences(before.byLabels(), (labels, value, newValue) -> {
                totalBytes += value == null
                        ? 0
                        : SERIES_BYTES + value.fields().length + (newValue == null ? labels.length : 0);
            });
        } else if (old != null) {
            totalBytes += old.byteCount() + (before == null ? 0 : (long) SERIES_BYTES * before.size());
        }
    }
}
