package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.NameClashes;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.SeriesFinder;
import dev.quorumgate.state.view.SharedFamily;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Explains why a checked push that was applied to a {@link GroupsDelta} is refused: either some of it would not be exposed, or it would hide
 * data of another group. The Pushgateway refuses the same pushes. A message begins with its text, and then has the types and the
 * other group.
 */
final class ConflictMessages {
    private final GroupsDelta groups;
    private final boolean untypedFits;
    private final SortedTree<String, SharedFamily> byName;
    private final DuplicateSearch duplicates;

    ConflictMessages(GroupsDelta groups) {
        this.groups = groups;
        this.untypedFits = groups.format().untypedFits();
        this.byName = groups.names().byName();
        this.duplicates = new DuplicateSeries(groups, groups.work());
    }

    /** Returns the conflict of a family that a group has and that is not exposed. */
    String of(GroupingKey key, MetricFamily family) {
        SharedFamily named = byName.get(family.name());
        if (named == null) {
            throw new IllegalStateException("no group holds '" + family.name() + "'");
        }
        GroupFamily held = groups.held(key, family.name());
        MetricType first = named.holders().get(0).type();
        boolean isOfRightType = untypedFits ? named.exposes(family.type()) : first == family.type();
        if (isOfRightType && (named.isWithheld() || named.earlierDuplicates(key) > 0)) {
            return named.isWithheld() ? collision(named) : sharedSeries(named, key, held);
        }
        List<GroupingKey> twins = untypedFits ? duplicates.ofOtherTypes(named, key, held, false) : List.of();
        return twins.isEmpty()
                ? otherType(family, contradicting(named, family.type()))
                : collectedBefore(held, twins.get(0));
    }

    /** Returns the groups that have the name with another type, preferably with one that contradicts. */
    private SharedFamily.Holders contradicting(SharedFamily named, MetricType type) {
        return named.holders().stream()
                .filter(each -> each.type() != type)
                .min(Comparator.comparing(each -> untypedFits && each.type().fits(type)))
                .orElseThrow();
    }

    /** Returns the conflict of a group with a series that {@code other} exposed before. */
    String takenFrom(GroupingKey key, GroupingKey other, String name) {
        return collectedBefore(groups.held(key, name), other);
    }

    private String sharedSeries(SharedFamily named, GroupingKey key, GroupFamily held) {
        for (GroupingKey duplicate : duplicates.ofSameType(named, key, held, false)) {
            GroupFamily other = groups.held(duplicate, named.name());
            if (other.heldSince() < held.heldSince()) {
                return collectedBefore(held, duplicate);
            }
        }
        throw new IllegalStateException("no group holds a series of '" + named.name() + "' of " + key + " for longer");
    }

    private String collectedBefore(GroupFamily held, GroupingKey holder) {
        return "collected metric \"" + held.name() + "\" "
                + Label.format(firstShared(held, groups.held(holder, held.name())))
                + " was collected before with the same name and label values: group " + holder
                + " holds this series";
    }

    private static String otherType(MetricFamily family, SharedFamily.Holders exposed) {
        MetricCursor first = family.cursor();
        first.nextMetric();
        return "collected metric \"" + family.name() + "\" " + Label.format(first.labels()) + " is not a "
                + exposed.type().name().toUpperCase(Locale.ROOT) + ": it is pushed as "
                + family.type().word() + ", and group " + exposed.byKey().firstKey() + " holds it as "
                + exposed.type().word();
    }

    private String collision(SharedFamily named) {
        for (SharedFamily other : StoredClashes.of(named, byName)) {
            if (StoredClashes.precedes(other, named)) {
                MetricType type = named.type();
                return NameClashes.describe(named.name(), type, other.name(), other.type()) + " in group "
                        + other.exposed().get(0).byKey().firstKey();
            }
        }
        throw new IllegalStateException("nothing collides with '" + named.name() + "'");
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
        throw new IllegalStateException("'" + family.name() + "' has no series in common with the other group's");
    }
}
