package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.address.KeyPatterns;
import dev.quorumgate.metrics.model.GroupingKey;
import java.util.Collection;

/**
 * Identifies a check: a grouping key without the parts that change from run to run. The key depends on neither run
 * history nor the clock.
 */
record CheckKey(GroupingKey labels) {
    static CheckKey of(GroupingKey key, JobPolicy policy) {
        return policy.runLabels()
                .map(names -> without(key, names))
                .orElseGet(() -> new CheckKey(KeyPatterns.address(key)));
    }

    static CheckKey without(GroupingKey key, Collection<String> names) {
        return new CheckKey(KeyPatterns.without(key, names));
    }

    /**
     * Returns whether {@code id} refers to this check. The ID may contain a label value of {@code group} in place of a
     * wildcard, as IDs from version 0.3.0 do for builds and dates.
     */
    boolean isNamedBy(GroupingKey id, GroupingKey group) {
        return id.labels().size() == labels.labels().size()
                && id.labels().stream()
                        .allMatch(label -> labels.labels().contains(label)
                                || (labels.has(label.name()) && group.labels().contains(label)));
    }
}
