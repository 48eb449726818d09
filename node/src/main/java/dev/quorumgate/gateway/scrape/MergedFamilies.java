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
    private final NavigableMap<String, MetricFamily> own = new TreeMap<>(CodePointOrder.INSTANCE);

    /** The positions of the families that are omitted because their escaped names collide with other families. */
    private final BitSet displaced = new BitSet();

    private final int hiddenOwnFamilies;
    private boolean areNamesAllowedInOpenMetrics = true;
    private boolean losesCounterTypes;
    private final boolean needsText;

    MergedFamilies(StateView view, Collection<MetricFamily> ownFamilies, ExpositionFormat format, ScrapeCache cache) {
        this.view = view;
        this.blocks = new ScrapeBlocks(view, cache);
        this.escaping = format.escaping();
        for (MetricFamily family : ownFamilies) {
            if (pushed(family.name())
                    .filter(pushed -> !family.type().fits(pushed.type()))
                    .isEmpty()) {
                own.put(family.name(), family);
            }
        }
        hiddenOwnFamilies = ownFamilies.size() - own.size();
        boolean isOpenMetrics = format.encoding() == ExpositionFormat.Encoding.OPENMETRICS;
        if (hasForeignNames()) {
            HashedKeys.use(escapedNames -> checkNames(Optional.of(escapedNames), isOpenMetrics));
        } else {
            checkNames(Optional.empty(), isOpenMetrics);
        }
        needsText = isOpenMetrics
                && (!areNamesAllowedInOpenMetrics
                        || (format.hasTextAlternative() && isBetterAsText())
                        || anyMatch(family -> !family.isAllowedInOpenMetrics()));
    }

    /** Returns whether the response falls back from OpenMetrics to the text format. */
    boolean needsText() {
        return needsText;
    }

    /**
     * Returns whether the text format loses less than OpenMetrics. Only text keeps the type of every counter, but only
     * OpenMetrics has exemplars, which take precedence.
     */
    private boolean isBetterAsText() {
        return losesCounterTypes && !anyMatch(ExposedFamily::hasExemplars);
    }

    private boolean anyMatch(Predicate<ExposedFamily> test) {
        boolean[] found = {false};
        forEach(family -> found[0] = found[0] || test.test(family));
        return found[0];
    }

    /**
     * Returns the number of families omitted from the scrape. A node family is omitted if a pushed family has the same
     * name and a different type. A pushed family is omitted if its escaped name collides with another family or its
     * samples.
     */
    int hiddenFamilies() {
        return hiddenOwnFamilies + displaced.cardinality();
    }

    /** Visits the families to expose, in order of their unescaped names. */
    void forEach(Consumer<ExposedFamily> action) {
        forEachMerged((family, position) -> {
            if (!displaced.get(position)) {
                action.accept(family);
            }
        });
    }

    private void forEachMerged(ObjIntConsumer<ExposedFamily> action) {
        Deque<MetricFamily> ownLeft = new ArrayDeque<>(own.values());
        int position = 0;
        for (Leaf<String, FamilyIndexEntry> leaf : view.byName()) {
            for (int i = 0; i < leaf.size(); i++) {
                String name = leaf.key(i);
                if (!blocks.hasAny(leaf.value(i))) {
                    continue;
                }
                while (!ownLeft.isEmpty()
                        && CodePointOrder.INSTANCE.compare(ownLeft.element().name(), name) < 0) {
                    action.accept(alone(ownLeft.remove()), position++);
                }
                Optional<MetricFamily> same =
                        !ownLeft.isEmpty() && ownLeft.element().name().equals(name)
                                ? Optional.of(ownLeft.remove())
                                : Optional.empty();
                action.accept(
                        new ExposedFamily(escaping.metricName(name), same, Optional.of(leaf.value(i)), blocks),
                        position++);
            }
        }
        for (MetricFamily family : ownLeft) {
            action.accept(alone(family), position++);
        }
    }

    private ExposedFamily alone(MetricFamily family) {
        return new ExposedFamily(family.name(), Optional.of(family), Optional.empty(), blocks);
    }

    private Optional<FamilyIndexEntry> pushed(String name) {
        return Optional.ofNullable(view.byName().get(name)).filter(blocks::hasAny);
    }

    private boolean hasForeignNames() {
        if (escaping != Escaping.ALLOW_UTF8) {
            for (Leaf<String, FamilyIndexEntry> leaf : view.byName()) {
                for (int i = 0; i < leaf.size(); i++) {
                    if (!escaping.metricName(leaf.key(i)).equals(leaf.key(i))) {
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
        OpenMetricsRules.Types types =
                name -> plainType(name).or(() -> escapedNames.flatMap(taken -> escapedType(taken, name)));
        escapedNames.ifPresent(taken -> forEachMerged((family, position) -> {
            if (family.isRenamed() && family.sharesSampleName(types)) {
                displaced.set(position);
            } else if (family.isRenamed()) {
                taken.add(key(family.name(), family.type()));
            }
        }));
        if (isOpenMetrics) {
            forEach(family -> {
                areNamesAllowedInOpenMetrics &= OpenMetricsRules.allowName(family.name(), family.type(), types);
                losesCounterTypes |= OpenMetricsRules.losesCounterType(family.name(), family.type());
            });
        }
    }

    private Optional<MetricType> plainType(String name) {
        return Optional.ofNullable(own.get(name))
                .map(MetricFamily::type)
                .or(() -> pushed(name).map(FamilyIndexEntry::type));
    }

    private static Optional<MetricType> escapedType(HashedKeys taken, String name) {
        return TYPES.stream().filter(type -> taken.contains(key(name, type))).findAny();
    }

    private static long key(String name, MetricType type) {
        return Hash64.mix(Hash64.of(name), type.number());
    }
}
