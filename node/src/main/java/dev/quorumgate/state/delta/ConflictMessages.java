package dev.quorumgate.state.delta;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.state.command.NameClashes;
import dev.quorumgate.state.command.TypeConflictMessage;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.SeriesFinder;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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
    private final boolean isUntypedCompatible;
    private final SortedTree<String, FamilyIndexEntry> byName;
    private final DuplicateSearch duplicateSearch;

    ConflictMessages(GroupsDelta groups) {
        this.groups = groups;
        this.isUntypedCompatible = groups.format().isUntypedCompatible();
        this.byName = groups.nameIndex().byName();
        this.duplicateSearch = new DuplicateSeriesSearch(groups, groups.workMeter());
    }

    /** Returns a message that explains why the group's family is not exposed. */
    Reason describeUnexposed(GroupingKey key, MetricFamily family) {
        return Optional.ofNullable(byName.get(family.name()))
                .flatMap(indexEntry -> describeCause(indexEntry, key, family))
                .orElseGet(() -> Reason.of(
                        "collected metric \"%s\" conflicts with another metric of this push, or with a stored one",
                        ReasonParts.metric(family.name())));
    }

    private Optional<Reason> describeCause(FamilyIndexEntry indexEntry, GroupingKey key, MetricFamily family) {
        GroupFamily stored = groups.requireFamily(key, family.name());
        MetricType firstType = indexEntry.groupsByType().get(0).type();
        boolean isExposedType = isUntypedCompatible ? indexEntry.exposes(family.type()) : firstType == family.type();
        if (isExposedType && (indexEntry.isWithheld() || indexEntry.earlierDuplicateCount(key) > 0)) {
            return indexEntry.isWithheld()
                    ? describeNameClash(indexEntry)
                    : describeEarlierDuplicate(indexEntry, key, stored);
        }
        List<GroupingKey> crossTypeDuplicates = isUntypedCompatible
                ? duplicateSearch.findWithCompatibleType(indexEntry, key, stored, false)
                : List.of();
        return crossTypeDuplicates.isEmpty()
                ? findTypeConflict(indexEntry, family.type())
                        .map(other -> TypeConflictMessage.format(family, firstGroupOf(other), other.type()))
                : Optional.of(formatDuplicateMessage(stored, crossTypeDuplicates.get(0)));
    }

    private static GroupingKey firstGroupOf(FamilyIndexEntry.TypedGroups groups) {
        return Objects.requireNonNull(groups.byKey().firstKey());
    }

    /** Returns the groups that use the metric name with a different type, preferring an incompatible type. */
    private Optional<FamilyIndexEntry.TypedGroups> findTypeConflict(FamilyIndexEntry indexEntry, MetricType type) {
        return indexEntry.groupsByType().stream()
                .filter(each -> each.type() != type)
                .min(Comparator.comparing(
                        each -> isUntypedCompatible && each.type().isCompatibleWith(type)));
    }

    /** Returns the message for a push that would hide a series that the group {@code other} already exposed. */
    Reason describeHiddenSeries(GroupingKey key, GroupingKey other, String name) {
        return formatDuplicateMessage(groups.requireFamily(key, name), other);
    }

    private Optional<Reason> describeEarlierDuplicate(
            FamilyIndexEntry indexEntry, GroupingKey key, GroupFamily stored) {
        for (GroupingKey duplicate : duplicateSearch.findWithSameType(indexEntry, key, stored, false)) {
            GroupFamily other = groups.requireFamily(duplicate, indexEntry.name());
            if (other.createdSequence() < stored.createdSequence()) {
                return Optional.of(formatDuplicateMessage(stored, duplicate));
            }
        }
        return Optional.empty();
    }

    private Reason formatDuplicateMessage(GroupFamily stored, GroupingKey holder) {
        return Reason.of(
                "collected metric \"%s\" %s was collected before with the same name and label values: %s holds this series",
                ReasonParts.metric(stored.name()),
                ReasonParts.labels(findFirstSharedSeries(stored, groups.requireFamily(holder, stored.name()))),
                ReasonParts.otherGroup(holder));
    }

    private Optional<Reason> describeNameClash(FamilyIndexEntry indexEntry) {
        return NameClashResolver.findClashes(indexEntry, byName).stream()
                .filter(other -> NameClashResolver.precedes(other, indexEntry))
                .findFirst()
                .map(other -> Reason.of(
                        "%s in %s",
                        NameClashes.formatCollision(indexEntry.name(), indexEntry.type(), other.name(), other.type()),
                        ReasonParts.otherGroup(
                                firstGroupOf(other.exposedGroups().get(0)))));
    }

    private List<Label> findFirstSharedSeries(GroupFamily first, GroupFamily second) {
        boolean isSmaller = first.metricCount() <= second.metricCount();
        MetricFamily family = (isSmaller ? first : second).family();
        SeriesFinder largerFinder = new SeriesFinder(isSmaller ? second : first);
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (largerFinder.contains(metric)) {
                groups.workMeter().spendExempt(0, largerFinder.getAndResetWork());
                return metric.labels();
            }
        }
        return List.of();
    }
}
