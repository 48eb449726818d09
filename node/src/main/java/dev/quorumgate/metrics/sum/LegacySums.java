package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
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
    public static List<MetricFamily> addToTotals(
            Aggregation aggregation,
            List<MetricFamily> pushed,
            Function<String, Optional<MetricFamily>> stored,
            long timeNanos)
            throws NotAddableException {
        Map<String, MetricFamily> creationTimes = CreationTimes.indexByCreatedName(pushed);
        List<MetricFamily> totals = new ArrayList<>(pushed.size());
        for (MetricFamily family : pushed) {
            String name = family.name();
            if (family.metricCount() > 0 && !(family.type() == MetricType.GAUGE && creationTimes.containsKey(name))) {
                Optional<String> key = Optional.of(name).filter(aggregation.gauges()::containsKey);
                MetricFamily storedFamily = stored.apply(name).orElseGet(() -> MetricFamily.empty(family.metadata()));
                MetricFamily total = new Increment(family, aggregation.gaugeModeOf(key), key.isPresent())
                        .addTo(storedFamily, Increment.Origin.LEGACY_PUSH, timeNanos, Optional.empty(), steps -> {});
                checkSizeLimit(total, total.metricCount() > storedFamily.metricCount() ? BYTES_MAX : GROWN_BYTES_MAX);
                totals.add(total);
            }
        }
        return totals;
    }

    private static void checkSizeLimit(MetricFamily total, int limit) throws NotAddableException {
        if (total.byteCount() > limit) {
            throw new NotAddableException(
                    Reason.of(
                            "%sits %s series would take %s bytes, and the limit is %s until all members are upgraded",
                            NotAddableException.messagePrefix(total.name()),
                            total.metricCount(),
                            total.byteCount(),
                            limit),
                    true);
        }
    }
}
