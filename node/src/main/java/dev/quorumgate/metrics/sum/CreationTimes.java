package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects the {@code _created} gauges in which text format clients send the start times of their counters, summaries
 * and histograms. A client's start time is meaningless for a total.
 */
final class CreationTimes {
    private static final String CREATED = "_created";
    private static final String TOTAL = "_total";

    // The Unix times of the years 2001 to 2286.
    private static final double TIME_MIN = 1e9;
    private static final double TIME_MAX = 1e10;

    private CreationTimes() {}

    /**
     * Returns the pushed families that can have a {@code _created} gauge, keyed by that gauge's name. The map is empty
     * if no pushed name has this suffix.
     */
    static Map<String, MetricFamily> indexByCreatedName(List<MetricFamily> pushed) {
        Map<String, MetricFamily> owners = new HashMap<>();
        if (pushed.stream().anyMatch(family -> family.name().endsWith(CREATED))) {
            for (MetricFamily family : pushed) {
                String name = family.name();
                if (family.type() == MetricType.COUNTER || family.type().hasSumAndCount()) {
                    owners.put(
                            (name.endsWith(TOTAL) ? name.substring(0, name.length() - TOTAL.length()) : name) + CREATED,
                            family);
                }
            }
        }
        return owners;
    }

    /**
     * Returns whether {@code gauge} holds the creation times of {@code owner}: each of its series must have a plausible
     * Unix time, and the labels of an {@code owner} series.
     */
    static boolean isCreatedGaugeOf(MetricFamily owner, MetricFamily gauge) throws NotAddableException {
        MetricCursor ownerCursor = owner.cursor();
        for (MetricCursor metric = gauge.cursor(); metric.nextMetric(); ) {
            double value = CheckedArithmetic.decodeNumber(metric);
            if (!(value >= TIME_MIN && value < TIME_MAX) || !CounterFastPath.advanceToSeries(metric, ownerCursor)) {
                return false;
            }
        }
        return true;
    }
}
