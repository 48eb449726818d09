package dev.quorumgate.state.view;

import org.jspecify.annotations.Nullable;

/** Estimates the memory that an old view keeps. It shares everything else with later views. */
public final class ReplacedBytes {
    /** The estimated size of the objects of a group. */
    private static final int GROUP_BYTES = 150;

    private long sum;

    private ReplacedBytes() {}

    /** Returns the size of the groups and families that were replaced or deleted, and that the trash does not keep anyway. The time depends on their number. */
    public static long between(Groups old, Groups newer) {
        ReplacedBytes replaced = new ReplacedBytes();
        newer.byKey().visitDifferences(old.byKey(), (key, before, after) -> {
            DeletedGroup deleted =
                    after == null ? newer.history().trash().byKey().get(key) : null;
            replaced.add(before, deleted == null ? after : deleted.group());
        });
        return replaced.sum;
    }

    private void add(@Nullable Group old, @Nullable Group newer) {
        if (old != null) {
            sum += GROUP_BYTES;
            (newer == null ? GroupFamilies.none() : newer.families())
                    .visitDifferences(
                            old.families(),
                            (name, before, after) -> sum += before == null ? 0 : before.metrics().length);
        }
    }
}
