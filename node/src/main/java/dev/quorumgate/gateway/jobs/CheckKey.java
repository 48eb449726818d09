package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.address.KeyPatterns;
import dev.quorumgate.metrics.model.GroupingKey;
import java.util.Collection;

/** The address of a check: a grouping key without the parts that change from run to run. It depends on no history and no clock. */
record CheckKey(GroupingKey labels) {
    static CheckKey of(GroupingKey key, JobPolicy policy) {
        return policy.runLabels()
                .map(names -> without(key, names))
                .orElseGet(() -> new CheckKey(KeyPatterns.address(key)));
    }

    static CheckKey without(GroupingKey key, Collection<String> names) {
        return new CheckKey(KeyPatterns.without(key, names));
    }

    /** An id may have the value of a group in place of a star, as those of 0.3.0 have for builds and dates. */
    boolean isNamedBy(GroupingKey id, GroupingKey group) {
        return id.labels().size() == labels.labels().size()
                && id.labels().stream()
                        .allMatch(label -> labels.labels().contains(label)
                                || (labels.has(label.name()) && group.labels().contains(label)));
    }
}
