package dev.quorumgate.gateway.query;

import dev.quorumgate.state.view.Group;

/**
 * The size of a group, excluding the two push timestamp metrics that the gateway adds.
 *
 * @param series the number of series, where a histogram counts as one
 * @param bytes the stored size of the series
 */
public record GroupSize(long series, long bytes) {
    public static GroupSize of(Group group) {
        return new GroupSize(group.families().seriesCount(), group.families().metricBytes());
    }
}
