package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Aggregates pushes in format 6 log entries. Every replay of these entries must produce the same state, even where that
 * state is wrong.
 */
public final class LegacySums {
    /** The family size above which new series are rejected. Existing series may grow the family to twice this size. */
    private static final int BYTES_MAX = 1 << 20;

    private static final int GROWN_BYTES_MAX = 2 * BYTES_MAX;

    private LegacySums() {}

    /**
     * Returns the new totals of the pushed families.
     *
     * @param stored looks up a stored family of the group by name
     */
    public static List<MetricFamily> add(
            Aggregation aggregation,
            List<MetricFamily> pushed,
            Function<String, Optional<MetricFamily>> stored,
            long timeNanos)
            throws NotAddableException {
        Map<String, MetricFamily> creationTimes = CreationTimes.ownersIn(pushed);
        List<MetricFamily> totals = new ArrayList<>(pushed.size());
        for (MetricFamily family : pushed) {
            String name = family.name();
            if (family.metricCount() > 0 && !(family.type() == MetricType.GAUGE && creationTimes.containsKey(name))) {
                Optional<String> key = Optional.of(name).filter(aggregation.gauges()::containsKey);
                MetricFamily before = stored.apply(name).orElseGet(() -> MetricFamily.empty(family.metadata()));
                MetricFamily total = new Increment(family, aggregation.modeOf(key), key.isPresent())
                        .addTo(before, Increment.Origin.LEGACY_PUSH, timeNanos, Optional.empty(), steps -> {});
                requireSize(total, total.metricCount() > before.metricCount() ? BYTES_MAX : GROWN_BYTES_MAX);
                totals.add(total);
            }
        }
        return totals;
    }

    private static void requireSize(MetricFamily total, int limit) throws NotAddableException {
        if (total.byteCount() > limit) {
            throw new NotAddableException(
                    NotAddableException.subject(total.name()) + "its " + total.metricCount() + " series would take "
                            + total.byteCount() + " bytes, and the limit is " + limit
                            + " until all members are upgraded",
                    true);
        }
    }
}
