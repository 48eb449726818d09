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
 * The unit of caching in the {@link ScrapeCache}: one family's metrics for the groups in one leaf of the metric name
 * index. Names are unescaped. Not thread-safe.
 */
final class ScrapeBlock {
    private final StateView view;
    private final String name;
    private final MetricType type;
    private final Leaf<GroupingKey, Integer> leaf;
    private final ScrapeCache cache;
    private final boolean isViewFiltered;
    private @Nullable List<Group> groups;
    private ScrapeCache.@Nullable Entry entry;

    /**
     * Creates the block for one leaf of the metric name index.
     *
     * @param type the exposed type, which must be compatible with the type of the stored metrics
     */
    ScrapeBlock(
            StateView view,
            boolean isViewFiltered,
            String name,
            MetricType type,
            Leaf<GroupingKey, Integer> leaf,
            ScrapeCache cache) {
        this.view = view;
        this.isViewFiltered = isViewFiltered;
        this.name = name;
        this.type = type;
        this.leaf = leaf;
        this.cache = cache;
    }

    /** Returns whether the state view, which may be filtered, contains any of this block's groups. */
    boolean isInView() {
        if (!isViewFiltered) {
            return true;
        }
        GroupingKey firstKey = view.byKey().ceilingKey(leaf.key(0));
        return firstKey != null && firstKey.compareTo(leaf.key(leaf.size() - 1)) <= 0 && !groups().isEmpty();
    }

    /**
     * Returns the cache entry for this block's current values. The block is not cached if a filtered state view lacks
     * some of its groups.
     */
    ScrapeCache.Entry cacheEntry() {
        if (entry == null) {
            entry = isViewFiltered && groups().size() < leaf.size()
                    ? cache.newUncachedEntry()
                    : cache.entryFor(
                            leaf, Hash64.mix(view.position().stateHash(), type.number()), this::computeFingerprint);
        }
        return entry;
    }

    /**
     * Visits the family of each group in this block, skipping families that duplicate a series that another group
     * stored earlier.
     */
    void forEach(Consumer<MetricFamily> action) {
        allMatch(family -> {
            action.accept(family);
            return true;
        });
    }

    /** Returns the protobuf size of this block's metrics. */
    ProtobufLength protobufLength() {
        ProtobufLength result = cacheEntry().protobufLength;
        if (result == null) {
            result = new ProtobufLength();
            forEach(result::add);
            cacheEntry().protobufLength = result;
        }
        return result;
    }

    /** Returns whether any label name is outside Prometheus's legacy character set, and so may need escaping. */
    boolean hasNonLegacyLabels() {
        Boolean result = cacheEntry().hasNonLegacyLabels;
        if (result == null) {
            MetricCursor cursor = new MetricCursor();
            result = !allMatch(family -> !FamilyEscaper.hasNonLegacyLabels(cursor.reset(family)));
            cacheEntry().hasNonLegacyLabels = result;
        }
        return result;
    }

    /** Returns whether all of this block's values are valid in OpenMetrics. */
    boolean isAllowedInOpenMetrics() {
        Boolean result = cacheEntry().isAllowedInOpenMetrics;
        if (result == null) {
            result = allMatch(family -> OpenMetricsRules.hasValidValues(family, type));
            cacheEntry().isAllowedInOpenMetrics = result;
        }
        return result;
    }

    /** Returns whether a metric has an exemplar that is valid in OpenMetrics. */
    boolean hasExemplars() {
        Boolean result = cacheEntry().hasExemplars;
        if (result == null) {
            result = !allMatch(family -> !OpenMetricsRules.hasExemplars(family));
            cacheEntry().hasExemplars = result;
        }
        return result;
    }

    /** Returns whether all exposed families in this block match the predicate. Decodes one family at a time. */
    boolean allMatch(Predicate<MetricFamily> predicate) {
        int position = 0;
        for (Group group : groups()) {
            while (isViewFiltered && !leaf.key(position).equals(group.key())) {
                position++;
            }
            if (leaf.value(position++) == 0 && !predicate.test(group.metrics(name))) {
                return false;
            }
        }
        return true;
    }

    private List<Group> groups() {
        if (groups == null) {
            groups = isViewFiltered ? findVisibleGroups() : view.byKey().valuesFor(leaf);
        }
        return groups;
    }

    private List<Group> findVisibleGroups() {
        List<Group> visibleGroups = new ArrayList<>(leaf.size());
        for (int i = 0; i < leaf.size(); i++) {
            Group group = view.byKey().get(leaf.key(i));
            if (group != null) {
                visibleGroups.add(group);
            }
        }
        return visibleGroups;
    }

    private long computeFingerprint() {
        long hash = type.number();
        for (Group group : groups()) {
            hash = Hash64.mix(hash, group.fingerprint(name));
        }
        return hash;
    }
}
