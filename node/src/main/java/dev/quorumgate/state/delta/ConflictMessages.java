package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.NameClashes;
import dev.quorumgate.state.command.TypeConflictMessage;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.SeriesFinder;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Builds the error message for a push that failed the consistency check: either part of the push would not be exposed,
 * or it would hide another group's data. The Pushgateway rejects the same pushes, so each message starts with the
 * Pushgateway's wording, followed by the types and the other group.
 *
 * <p>The push has already been applied to the {@link GroupsDelta}, and its rejection is decided. If the cause cannot be
 * found, the message is less specific. This class never throws, because that would stop every node.
 */
final class ConflictMessages {
    private final GroupsDelta groups;
    private final boolean untypedFits;
    private final SortedTree<String, FamilyIndexEntry> byName;
    private final DuplicateSearch duplicates;

    ConflictMessages(GroupsDelta groups) {
        this.groups = groups;
        this.untypedFits = groups.format().untypedFits();
        this.byName = groups.names().byName();
        this.duplicates = new DuplicateSeries(groups, groups.work());
    }

    /** Returns a message that explains why the group's family is not exposed. */
    String of(GroupingKey key, MetricFamily family) {
        return Optional.ofNullable(byName.get(family.name()))
                .flatMap(named -> cause(named, key, family))
                .orElseGet(() -> "collected metric \"" + family.name()
                        + "\" conflicts with another metric of this push, or with a stored one");
    }

    private Optional<String> cause(FamilyIndexEntry named, GroupingKey key, MetricFamily family) {
        GroupFamily held = groups.held(key, family.name());
        MetricType first = named.holders().get(0).type();
        boolean isOfRightType = untypedFits ? named.exposes(family.type()) : first == family.type();
        if (isOfRightType && (named.isWithheld() || named.earlierDuplicates(key) > 0)) {
            return named.isWithheld() ? collision(named) : sharedSeries(named, key, held);
        }
        List<GroupingKey> twins = untypedFits ? duplicates.ofOtherTypes(named, key, held, false) : List.of();
        return twins.isEmpty()
                ? contradicting(named, family.type())
                        .map(other ->
                                TypeConflictMessage.format(family, other.byKey().firstKey(), other.type()))
                : Optional.of(collectedBefore(held, twins.get(0)));
    }

    /** Returns the groups that use the metric name with a different type, preferring an incompatible type. */
    private Optional<FamilyIndexEntry.Holders> contradicting(FamilyIndexEntry named, MetricType type) {
        return named.holders().stream()
                .filter(each -> each.type() != type)
                .min(Comparator.comparing(each -> untypedFits && each.type().fits(type)));
    }

    /** Returns the message for a push that would hide a series that the group {@code other} already exposed. */
    String takenFrom(GroupingKey key, GroupingKey other, String name) {
        return collectedBefore(groups.held(key, name), other);
    }

    private Optional<String> sharedSeries(FamilyIndexEntry named, GroupingKey key, GroupFamily held) {
        for (GroupingKey duplicate : duplicates.ofSameType(named, key, held, false)) {
            GroupFamily other = groups.held(duplicate, named.name());
            if (other.heldSince() < held.heldSince()) {
                return Optional.of(collectedBefore(held, duplicate));
            }
        }
        return Optional.empty();
    }

    private String collectedBefore(GroupFamily held, GroupingKey holder) {
        return "collected metric \"" + held.name() + "\" "
                + Label.format(firstShared(held, groups.held(holder, held.name())))
                + " was collected before with the same name and label values: group " + holder
                + " holds this series";
    }

    private Optional<String> collision(FamilyIndexEntry named) {
        return NameClashResolver.of(named, byName).stream()
                .filter(other -> NameClashResolver.precedes(other, named))
                .findFirst()
                .map(other -> NameClashes.describe(named.name(), named.type(), other.name(), other.type())
                        + " in group " + other.exposed().get(0).byKey().firstKey());
    }

    private List<Label> firstShared(GroupFamily one, GroupFamily other) {
        boolean isSmaller = one.metricCount() <= other.metricCount();
        MetricFamily family = (isSmaller ? one : other).family();
        SeriesFinder inOther = new SeriesFinder(isSmaller ? other : one);
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (inOther.has(metric)) {
                groups.work().spendExcused(0, inOther.takeWork());
                return metric.labels();
            }
        }
        return List.of();
    }
}
