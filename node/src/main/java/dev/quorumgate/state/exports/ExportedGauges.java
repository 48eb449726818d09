package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.senders.Senders;
import java.util.Optional;

/** Says how exports have made the gauges of a view, which their stored series do not show. */
public record ExportedGauges(Senders senders) {
    /** Returns how an earlier value of a stored gauge combines with the present one. Deltas are added, and a sum of levels is complete already. */
    public GaugeMode modeOf(GroupingKey key, MetricFamily present, GaugeMode byRule) {
        if (isAdded(key, present.name())) {
            return GaugeMode.SUM;
        }
        MetricCursor first = present.cursor();
        boolean isSumOfLevels = byRule.isSum()
                && first.nextMetric()
                && ProcessTables.partsIn(senders, present.name(), first.labels())
                        .isPresent();
        return isSumOfLevels ? GaugeMode.LAST : byRule;
    }

    /** Returns whether the last export of a gauge has added deltas to it. */
    public boolean isAdded(GroupingKey key, String name) {
        return ProcessTables.gaugeWriteIn(senders, key, name).equals(Optional.of(GaugeWrite.ADDED));
    }

    /** Returns whether the current series of a cursor is a sum of levels with a part whose process may be silent. */
    public boolean needsRecount(String name, MetricCursor series, long nowNanos) {
        return ProcessTables.partsIn(senders, name, series.labels())
                .filter(parts -> GaugeSums.recent(parts, nowNanos).count() < parts.size())
                .isPresent();
    }
}
