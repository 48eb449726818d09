package dev.quorumgate.gateway.query;

import dev.quorumgate.state.view.Group;

/**
 * The size of a group, without the two families of the gateway.
 *
 * @param series number of metrics in the client model, where a histogram counts as one
 * @param bytes size of these metrics in the store
 */
public record GroupSize(long series, long bytes) {
    public static GroupSize of(Group group) {
        return new GroupSize(group.families().seriesCount(), group.families().metricBytes());
    }
}
