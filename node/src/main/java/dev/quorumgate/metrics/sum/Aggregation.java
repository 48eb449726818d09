package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * How the pushes to a group are combined.
 *
 * @param isOn false if they replace each other
 * @param gauges by metric name, or by {@link #OTHER_GAUGES}
 */
public record Aggregation(boolean isOn, Map<String, GaugeMode> gauges) {
    public static final String OTHER_GAUGES = "*";

    private static final String CREATED = "_created";
    private static final String TOTAL = "_total";

    public Aggregation {
        gauges = Collections.unmodifiableMap(new TreeMap<>(gauges));
    }

    /**
     * Returns the new totals of the pushed families.
     *
     * @param stored finds a family of the group by name
     * @param timeNanos becomes the creation time of new series
     * @param work is given the size of each piece of work before it is done, in steps of about a tenth of a microsecond; it may throw
     */
    public List<MetricFamily> add(
            List<MetricFamily> pushed,
            Function<String, Optional<MetricFamily>> stored,
            long timeNanos,
            LongConsumer work)
            throws NotAddableException {
        Set<String> creationTimes =
                pushed.stream().anyMatch(family -> family.name().endsWith(CREATED)) ? creationTimes(pushed) : Set.of();
        List<MetricFamily> totals = new ArrayList<>(pushed.size());
        for (MetricFamily family : pushed) {
            if (family.metricCount() > 0
                    && !(family.type() == MetricType.GAUGE && creationTimes.contains(family.name()))) {
                totals.add(FamilySum.of(stored.apply(family.name()), family, this, timeNanos, work));
            }
        }
        return totals;
    }

    /** In the text format, clients send the start of their own counters as gauges with these names. It says nothing about a total. */
    private static Set<String> creationTimes(List<MetricFamily> pushed) {
        return pushed.stream()
                .filter(family ->
                        family.type() == MetricType.COUNTER || family.type().hasSumAndCount())
                .map(MetricFamily::name)
                .map(name ->
                        (name.endsWith(TOTAL) ? name.substring(0, name.length() - TOTAL.length()) : name) + CREATED)
                .collect(Collectors.toSet());
    }

    /** Without a stated type, the naming convention decides. */
    boolean isCounter(MetricFamily family) {
        return family.type() == MetricType.COUNTER
                || (family.type() == MetricType.UNTYPED
                        && family.name().endsWith(TOTAL)
                        && !gauges.containsKey(family.name()));
    }

    GaugeMode modeOf(String name) {
        return gauges.getOrDefault(name, gauges.getOrDefault(OTHER_GAUGES, GaugeMode.LAST));
    }
}
