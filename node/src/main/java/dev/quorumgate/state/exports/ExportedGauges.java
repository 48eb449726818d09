package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.senders.Senders;
import java.util.Optional;

/**
 * Looks up how OTLP exports produced a stored gauge: by adding deltas, or by summing the last values of several
 * processes. The stored series do not show this.
 */
public record ExportedGauges(Senders senders) {
    /**
     * Returns the mode for merging a restored gauge value into the current value. Totals of deltas are added, whereas a
     * sum of last values is already complete.
     */
    public GaugeMode resolveMergeMode(GroupingKey key, MetricFamily current, GaugeMode ruleMode) {
        if (isTotalOfDeltas(key, current.name())) {
            return GaugeMode.SUM;
        }
        MetricCursor first = current.cursor();
        boolean isGaugeSum = ruleMode.isSum()
                && first.nextMetric()
                && ProcessTables.findContributions(senders, current.name(), first.labels())
                        .isPresent();
        return isGaugeSum ? GaugeMode.LAST : ruleMode;
    }

    /** Returns whether the last export of a gauge added deltas to it. */
    public boolean isTotalOfDeltas(GroupingKey key, String name) {
        return ProcessTables.findGaugeWrite(senders, key, name).equals(Optional.of(GaugeWrite.ADDED));
    }

    /**
     * Returns whether the cursor's series is a gauge sum with a stale contribution, whose process may have stopped
     * exporting.
     */
    public boolean hasStaleContribution(String name, MetricCursor series, long nowNanos) {
        return ProcessTables.findContributions(senders, name, series.labels())
                .filter(contributions ->
                        GaugeSums.filterRecent(contributions, nowNanos).count() < contributions.size())
                .isPresent();
    }
}
