package dev.quorumgate.gateway.scrape;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.Escaping;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.metrics.write.HashedKeys;
import dev.quorumgate.metrics.write.OpenMetricsRules;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * The metric families of a scrape response: the pushed families of a state view and the node's own families, merged and
 * sorted by unescaped name. Each family object exists only while it is visited, so that a scrape needs no memory per
 * metric name. Not thread-safe.
 */
final class MergedFamilies {
    private static final List<MetricType> TYPES = List.of(MetricType.values());

    private final StateView view;
    private final ScrapeBlocks blocks;
    private final Escaping escaping;
    private final NavigableMap<String, MetricFamily> nodeFamiliesByName = new TreeMap<>(CodePointOrder.INSTANCE);

    /** The positions of the families that are omitted because their escaped names collide with other families. */
    private final BitSet collidingPositions = new BitSet();

    private final int hiddenNodeFamilies;
    private boolean areNamesAllowedInOpenMetrics = true;
    private boolean losesCounterTypes;
    private final boolean needsTextFallback;

    MergedFamilies(StateView view, Collection<MetricFamily> nodeFamilies, ExpositionFormat format, ScrapeCache cache) {
        this.view = view;
        this.blocks = new ScrapeBlocks(view, cache);
        this.escaping = format.escaping();
        for (MetricFamily family : nodeFamilies) {
            if (findPushedFamily(family.name())
                    .filter(pushed -> !family.type().isCompatibleWith(pushed.type()))
                    .isEmpty()) {
                nodeFamiliesByName.put(family.name(), family);
            }
        }
        hiddenNodeFamilies = nodeFamilies.size() - nodeFamiliesByName.size();
        boolean isOpenMetrics = format.encoding() == ExpositionFormat.Encoding.OPENMETRICS;
        if (hasNamesToEscape()) {
            HashedKeys.withExclusiveSet(escapedNames -> checkNames(Optional.of(escapedNames), isOpenMetrics));
        } else {
            checkNames(Optional.empty(), isOpenMetrics);
        }
        needsTextFallback = isOpenMetrics
                && (!areNamesAllowedInOpenMetrics
                        || (format.hasTextAlternative() && shouldPreferTextFormat())
                        || anyMatch(family -> !family.isAllowedInOpenMetrics()));
    }

    /** Returns whether the response falls back from OpenMetrics to the text format. */
    boolean needsTextFallback() {
        return needsTextFallback;
    }

    /**
     * Returns whether the text format loses less than OpenMetrics. Only text keeps the type of every counter, but only
     * OpenMetrics has exemplars, which take precedence.
     */
    private boolean shouldPreferTextFormat() {
        return losesCounterTypes && !anyMatch(ExposedFamily::hasExemplars);
    }

    private boolean anyMatch(Predicate<ExposedFamily> predicate) {
        boolean[] found = {false};
        forEach(family -> found[0] = found[0] || predicate.test(family));
        return found[0];
    }

    /**
     * Returns the number of families omitted from the scrape. A node family is omitted if a pushed family has the same
     * name and a different type. A pushed family is omitted if its escaped name collides with another family or its
     * samples.
     */
    int hiddenFamilyCount() {
        return hiddenNodeFamilies + collidingPositions.cardinality();
    }

    /** Visits the families to expose, in order of their unescaped names. */
    void forEach(Consumer<ExposedFamily> action) {
        forEachIncludingColliding((family, position) -> {
            if (!collidingPositions.get(position)) {
                action.accept(family);
            }
        });
    }

    private void forEachIncludingColliding(ObjIntConsumer<ExposedFamily> action) {
        Deque<MetricFamily> pendingNodeFamilies = new ArrayDeque<>(nodeFamiliesByName.values());
        int position = 0;
        for (Leaf<String, FamilyIndexEntry> leaf : view.byName()) {
            for (int i = 0; i < leaf.size(); i++) {
                String name = leaf.key(i);
                if (!blocks.isExposed(leaf.value(i))) {
                    continue;
                }
                while (!pendingNodeFamilies.isEmpty()
                        && CodePointOrder.INSTANCE.compare(
                                        pendingNodeFamilies.element().name(), name)
                                < 0) {
                    action.accept(exposeNodeFamily(pendingNodeFamilies.remove()), position++);
                }
                Optional<MetricFamily> nodeFamily = !pendingNodeFamilies.isEmpty()
                                && pendingNodeFamilies.element().name().equals(name)
                        ? Optional.of(pendingNodeFamilies.remove())
                        : Optional.empty();
                action.accept(
                        new ExposedFamily(
                                escaping.escapeMetricName(name), nodeFamily, Optional.of(leaf.value(i)), blocks),
                        position++);
            }
        }
        for (MetricFamily family : pendingNodeFamilies) {
            action.accept(exposeNodeFamily(family), position++);
        }
    }

    private ExposedFamily exposeNodeFamily(MetricFamily family) {
        return new ExposedFamily(family.name(), Optional.of(family), Optional.empty(), blocks);
    }

    private Optional<FamilyIndexEntry> findPushedFamily(String name) {
        return Optional.ofNullable(view.byName().get(name)).filter(blocks::isExposed);
    }

    private boolean hasNamesToEscape() {
        if (escaping != Escaping.ALLOW_UTF8) {
            for (Leaf<String, FamilyIndexEntry> leaf : view.byName()) {
                for (int i = 0; i < leaf.size(); i++) {
                    if (!escaping.escapeMetricName(leaf.key(i)).equals(leaf.key(i))) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /**
     * Finds collisions between escaped family names, and checks the names for OpenMetrics if requested. In a collision,
     * a name that needs no escaping wins, and otherwise the first name in scrape order.
     */
    private void checkNames(Optional<HashedKeys> escapedNames, boolean isOpenMetrics) {
        OpenMetricsRules.TypeLookup types = name -> findTypeByUnescapedName(name)
                .or(() -> escapedNames.flatMap(takenNames -> findTypeByEscapedName(takenNames, name)));
        escapedNames.ifPresent(takenNames -> forEachIncludingColliding((family, position) -> {
            if (family.isNameEscaped() && family.hasNameCollision(types)) {
                collidingPositions.set(position);
            } else if (family.isNameEscaped()) {
                takenNames.add(hashNameAndType(family.name(), family.type()));
            }
        }));
        if (isOpenMetrics) {
            forEach(family -> {
                areNamesAllowedInOpenMetrics &= OpenMetricsRules.isNameAllowed(family.name(), family.type(), types);
                losesCounterTypes |= OpenMetricsRules.losesCounterType(family.name(), family.type());
            });
        }
    }

    private Optional<MetricType> findTypeByUnescapedName(String name) {
        return Optional.ofNullable(nodeFamiliesByName.get(name))
                .map(MetricFamily::type)
                .or(() -> findPushedFamily(name).map(FamilyIndexEntry::type));
    }

    private static Optional<MetricType> findTypeByEscapedName(HashedKeys takenNames, String name) {
        return TYPES.stream()
                .filter(type -> takenNames.contains(hashNameAndType(name, type)))
                .findAny();
    }

    private static long hashNameAndType(String name, MetricType type) {
        return Hash64.mix(Hash64.of(name), type.number());
    }
}
