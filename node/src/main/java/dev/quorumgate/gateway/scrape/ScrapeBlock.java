package dev.quorumgate.gateway.scrape;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.FamilyEscaper;
import dev.quorumgate.metrics.write.OpenMetricsRules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one family in the groups of one leaf of the index of names, with unescaped names. It is the unit of the {@link ScrapeCache}.
 * For one thread.
 */
final class ScrapeBlock {
    private final StateView view;
    private final String name;
    private final MetricType type;
    private final Leaf<GroupingKey, Integer> leaf;
    private final ScrapeCache cache;
    private final boolean isViewPartial;
    private @Nullable List<Group> groups;
    private ScrapeCache.@Nullable Entry entry;

    /** @param type the exposed type, which must fit that of the metrics */
    ScrapeBlock(
            StateView view,
            boolean isViewPartial,
            String name,
            MetricType type,
            Leaf<GroupingKey, Integer> leaf,
            ScrapeCache cache) {
        this.view = view;
        this.isViewPartial = isViewPartial;
        this.name = name;
        this.type = type;
        this.leaf = leaf;
        this.cache = cache;
    }

    /** Returns whether the view has any of the groups. */
    boolean isInView() {
        if (!isViewPartial) {
            return true;
        }
        GroupingKey first = view.byKey().ceilingKey(leaf.key(0));
        return first != null && first.compareTo(leaf.key(leaf.size() - 1)) <= 0 && !groups().isEmpty();
    }

    /** Returns what the cache has for these values. A block of which the view lacks some groups is not cached. */
    ScrapeCache.Entry cached() {
        if (entry == null) {
            entry = isViewPartial && groups().size() < leaf.size()
                    ? cache.none()
                    : cache.entryFor(leaf, Hash64.mix(view.position().stateHash(), type.number()), this::fingerprint);
        }
        return entry;
    }

    /** Visits the families that are exposed: those without earlier duplicates. */
    void forEach(Consumer<MetricFamily> action) {
        allMatch(family -> {
            action.accept(family);
            return true;
        });
    }

    /** Returns the size of the metrics in protobuf. */
    long protobufLength() {
        if (cached().protobufLength < 0) {
            long[] sum = {0};
            forEach(family -> sum[0] += family.byteCount());
            cached().protobufLength = sum[0];
        }
        return cached().protobufLength;
    }

    /** Returns whether a label has a name that is not plain. */
    boolean hasForeignLabels() {
        Boolean known = cached().hasForeignLabels;
        if (known == null) {
            MetricCursor cursor = new MetricCursor();
            known = !allMatch(family -> !FamilyEscaper.hasForeignLabels(cursor.restart(family)));
            cached().hasForeignLabels = known;
        }
        return known;
    }

    /** Returns whether OpenMetrics allows the values. */
    boolean isAllowedInOpenMetrics() {
        Boolean known = cached().isAllowedInOpenMetrics;
        if (known == null) {
            known = allMatch(family -> OpenMetricsRules.allowValues(family, type));
            cached().isAllowedInOpenMetrics = known;
        }
        return known;
    }

    /** Returns whether a metric has an exemplar that is valid in OpenMetrics. */
    boolean hasExemplars() {
        Boolean known = cached().hasExemplars;
        if (known == null) {
            known = !allMatch(family -> !OpenMetricsRules.hasExemplars(family));
            cached().hasExemplars = known;
        }
        return known;
    }

    /** Unpacks one family at a time. */
    private boolean allMatch(Predicate<MetricFamily> test) {
        int position = 0;
        for (Group group : groups()) {
            while (isViewPartial && !leaf.key(position).equals(group.key())) {
                position++;
            }
            if (leaf.value(position++) == 0 && !test.test(group.metrics(name))) {
                return false;
            }
        }
        return true;
    }

    private List<Group> groups() {
        if (groups == null) {
            groups = isViewPartial ? groupsInPartialView() : view.byKey().valuesFor(leaf);
        }
        return groups;
    }

    private List<Group> groupsInPartialView() {
        List<Group> found = new ArrayList<>(leaf.size());
        for (int i = 0; i < leaf.size(); i++) {
            Group group = view.byKey().get(leaf.key(i));
            if (group != null) {
                found.add(group);
            }
        }
        return found;
    }

    private long fingerprint() {
        long hash = type.number();
        for (Group group : groups()) {
            hash = Hash64.mix(hash, group.fingerprint(name));
        }
        return hash;
    }
}
