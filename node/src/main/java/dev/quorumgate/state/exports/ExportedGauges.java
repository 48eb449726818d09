package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.senders.Senders;
import java.util.Arrays;
import java.util.Optional;

/** Says how exports have made the gauges of a view, which their stored series do not show. */
public record ExportedGauges(Senders senders) {
    /** Returns how an earlier value of a stored gauge combines with the present one. Deltas are added, and a sum of levels is complete already. */
    public GaugeMode modeOf(GroupingKey key, MetricFamily present, GaugeMode byRule) {
        if (ProcessTables.gaugeWriteIn(senders, key, present.name()).equals(Optional.of(GaugeWrite.ADDED))) {
            return GaugeMode.SUM;
        }
        MetricCursor first = present.cursor();
        boolean isSumOfLevels = byRule == GaugeMode.SUM
                && first.nextMetric()
                && ProcessTables.partsIn(senders, present.name(), first.labels())
                        .isPresent();
        return isSumOfLevels ? GaugeMode.LAST : byRule;
    }

    /** Returns whether the current series of a cursor is a sum of levels that differs from its recent parts. */
    public boolean needsRecount(String name, MetricCursor series, long nowNanos) {
        return ProcessTables.partsIn(senders, name, series.labels())
                .map(parts ->
                        LevelSums.valueOf(LevelSums.recent(parts, nowNanos).toList()))
                .filter(value -> !Arrays.equals(value, series.value()))
                .isPresent();
    }
}
