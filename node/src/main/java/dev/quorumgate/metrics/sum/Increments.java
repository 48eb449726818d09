package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the families of a push into the {@link Increment}s to add to the totals. The only stored data that affects
 * the result is the type of each metric name. Single-use.
 */
public final class Increments {
    private static final int SHOWN_MAX = 80;

    // The cost, in work units, of decoding and re-sorting a series, and of looking up a gauge mode. Part of the log
    // format.
    private static final int SERIES_STEPS = 15;
    private static final int BYTES_PER_STEP = 8;
    private static final int NAMES_PER_STEP = 8;

    private final Aggregation aggregation;
    private final long patternCount;
    private final LongConsumer work;
    private final SortedMap<String, Increment> byName = new TreeMap<>(CodePointOrder.INSTANCE);
    private Optional<String> hint = Optional.empty();

    private Increments(Aggregation aggregation, LongConsumer work) {
        this.aggregation = aggregation;
        this.patternCount = aggregation.gauges().keySet().stream()
                .filter(Aggregation::isPattern)
                .count();
        this.work = work;
    }

    /**
     * Computes the increments for a push.
     *
     * @param canCombine true if untyped {@code _bucket}, {@code _sum} and {@code _count} families may be combined into
     *     one family, whose series have no {@code le} label
     * @param storedTypes looks up the type under which any group stores a metric name
     * @param work receives the cost of the operation, which counts toward the limit per log entry; see
     *     {@link Increment#addTo}
     */
    public static Increments of(
            List<MetricFamily> pushed,
            Aggregation aggregation,
            boolean canCombine,
            Function<String, Optional<MetricType>> storedTypes,
            LongConsumer work)
            throws NotAddableException {
        Increments increments = new Increments(aggregation, work);
        List<MetricFamily> families =
                pushed.stream().filter(family -> family.metricCount() > 0).toList();
        Map<String, MetricFamily> owners = CreationTimes.indexByCreatedName(families);
        for (MetricFamily family : families) {
            increments.addFamily(family, owners.get(family.name()));
        }
        for (UntypedDistribution distribution : UntypedDistribution.findAll(families)) {
            increments.addUntypedDistribution(distribution, canCombine, storedTypes);
        }
        increments.byName.replaceAll((name, increment) -> relabelForTotals(increment, aggregation, work));
        return increments;
    }

    /** Returns the increments, sorted by family name. */
    public Collection<Increment> sortedByName() {
        return byName.values();
    }

    /**
     * Returns a message for the client about the first metric that is handled differently than its sender or the rule's
     * author may expect.
     */
    public Optional<String> hint() {
        return hint;
    }

    private void addFamily(MetricFamily family, @Nullable MetricFamily owner) throws NotAddableException {
        String name = family.name();
        chargeModeLookup(name);
        boolean isListedInRule = aggregation.gauges().containsKey(name);
        if (owner != null && family.type() == MetricType.GAUGE && !isListedInRule && isCreatedGaugeOf(owner, family)) {
            // Client libraries give a metric and its _created gauge the same HELP text.
            if (family.metadata().help().isEmpty()
                    || !family.metadata().help().equals(owner.metadata().help())) {
                recordHint(
                        name,
                        "was taken for the creation time of a counter, and dropped; name it in 'gauges' of the rule to keep it");
            }
            return;
        }
        if (owner != null) {
            recordHint(
                    name, "is kept, but OpenMetrics reserves this name, so all scrapes use the text format; rename it");
        }
        if (isListedInRule && GaugeMode.isIgnoredFor(family.type())) {
            recordHint(
                    name,
                    "is a " + family.type().lowerCaseName()
                            + ", so it is added up although 'gauges' of the rule names it");
        }
        byName.put(name, Increment.of(family, aggregation));
    }

    /**
     * Returns the gauge mode that the aggregation settings assign to a family, or {@code LAST} if the family is not a
     * gauge.
     */
    public static GaugeMode gaugeModeOf(MetricFamily family, Aggregation aggregation, LongConsumer work) {
        if (family.type() != MetricType.GAUGE) {
            return GaugeMode.LAST;
        }
        new Increments(aggregation, work).chargeModeLookup(family.name());
        return Increment.of(family, aggregation).mode();
    }

    /**
     * Returns whether pushes add up a family, because it is an untyped part of a histogram or summary.
     *
     * @param group looks up the other families of its group by name
     */
    public static boolean isUntypedPart(
            MetricFamily family, Aggregation aggregation, Function<String, Optional<MetricFamily>> group) {
        if (family.type() != MetricType.UNTYPED) {
            return false;
        }
        List<MetricFamily> parts = UntypedDistribution.findPartNames(family.name()).stream()
                .flatMap(name -> name.equals(family.name()) ? Stream.of(family) : group.apply(name).stream())
                .toList();
        return UntypedDistribution.findAll(parts).stream()
                .anyMatch(distribution -> distribution.isHistogramOrSummary()
                        && distribution.families().stream()
                                .noneMatch(
                                        part -> Increment.of(part, aggregation).isGaugeByRule()));
    }

    private void chargeModeLookup(String name) {
        work.accept(aggregation.gauges().size() / NAMES_PER_STEP + patternCount * (1 + name.length() / BYTES_PER_STEP));
    }

    private boolean isCreatedGaugeOf(MetricFamily owner, MetricFamily gauge) throws NotAddableException {
        work.accept(owner.metricCount() + 2L * gauge.metricCount());
        return CreationTimes.isCreatedGaugeOf(owner, gauge);
    }

    private void addUntypedDistribution(
            UntypedDistribution distribution, boolean canCombine, Function<String, Optional<MetricType>> storedTypes)
            throws NotAddableException {
        List<Increment> components = distribution.families().stream()
                .map(family -> Objects.requireNonNull(byName.get(family.name())))
                .toList();
        if (components.stream().anyMatch(Increment::isGaugeByRule)) {
            return; // the rule takes precedence
        }
        if (!distribution.isHistogramOrSummary()) {
            String name = components.get(0).family().name();
            if (components.get(0).mode().keepsLastValue()
                    && storedTypes.apply(name).orElse(MetricType.UNTYPED) == MetricType.UNTYPED) {
                recordHint(
                        name,
                        "has no type, so it keeps its last value; declare it as a counter to add it up, or as a gauge");
            }
        } else if (!canCombine
                || byName.containsKey(distribution.name())
                || distribution.collidesWithStored(storedTypes)) {
            components.forEach(component ->
                    byName.put(component.family().name(), new Increment(component.family(), GaugeMode.SUM, false)));
        } else {
            for (MetricFamily family : distribution.families()) {
                work.accept(decodingCost(family));
                byName.remove(family.name());
            }
            byName.put(distribution.name(), new Increment(distribution.toTypedFamily(), GaugeMode.LAST, false));
        }
    }

    /** Returns the increment without the labels that totals omit, with its series sorted by the remaining labels. */
    public static Increment relabelForTotals(Increment increment, Aggregation aggregation, LongConsumer work) {
        MetricFamily family = increment.family();
        if (aggregation.droppedLabels().isEmpty() && !hasEmptyLabel(family)) {
            return increment;
        }
        work.accept(decodingCost(family));
        List<PushedMetric> metrics = new ArrayList<>(family.metricCount());
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            metrics.add(new PushedMetric(
                    aggregation.labelsOfTotal(metric.labels()), metric.value(), Optional.empty(), true));
        }
        metrics.sort(PushedMetric.EXPOSITION_ORDER);
        MetricFamily.Builder sorted = new MetricFamily.Builder();
        metrics.forEach(metric -> sorted.add(metric.labels(), metric.value()));
        return new Increment(sorted.build(family.metadata()), increment.mode(), increment.isGaugeByRule());
    }

    private static boolean hasEmptyLabel(MetricFamily family) {
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (Aggregation.hasEmptyLabel(metric)) {
                return true;
            }
        }
        return false;
    }

    private static long decodingCost(MetricFamily family) {
        return (long) SERIES_STEPS * family.metricCount() + family.byteCount() / BYTES_PER_STEP;
    }

    private void recordHint(String name, String message) {
        if (hint.isEmpty()) {
            hint = Optional.of(Utf16.truncate(name, SHOWN_MAX) + " " + message);
        }
    }
}
