package dev.quorumgate.gateway.jobs.policy;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.metrics.model.GroupingKey;
import java.util.Collection;

/**
 * Identifies a check: a grouping key without the parts that change from run to run. The key depends on neither run
 * history nor the clock.
 */
public record CheckKey(GroupingKey labels) {
    public static CheckKey of(GroupingKey key, JobPolicy policy) {
        return policy.runLabels()
                .map(names -> withoutLabels(key, names))
                .orElseGet(() -> new CheckKey(KeyPatterns.toCheckKey(key)));
    }

    public static CheckKey withoutLabels(GroupingKey key, Collection<String> names) {
        return new CheckKey(KeyPatterns.withoutLabels(key, names));
    }

    /**
     * Returns whether {@code id} refers to this check. The ID may contain a label value of {@code group} in place of a
     * wildcard, so that a group's own labels select it.
     */
    public boolean matchesId(GroupingKey id, GroupingKey group) {
        return id.labels().size() == labels.labels().size()
                && id.labels().stream()
                        .allMatch(label -> labels.labels().contains(label)
                                || (labels.hasLabel(label.name())
                                        && group.labels().contains(label)));
    }
}
