package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.WriterSum;
import dev.quorumgate.state.view.GroupFamily;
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
                && (senders.byId().get(ProcessTables.sumId(current.name(), first.labels(), ruleMode)) != null
                        || ProcessTables.findContributions(senders, current.name(), first.labels())
                                .isPresent());
        return isGaugeSum ? GaugeMode.LAST : ruleMode;
    }

    /** Returns whether the last export of a gauge added deltas to it. */
    public boolean isTotalOfDeltas(GroupingKey key, String name) {
        return ProcessTables.findGaugeWrite(senders, key, name).equals(Optional.of(GaugeWrite.ADDED));
    }

    /** Returns whether the last export of a gauge was an up-down counter that is summed across processes. */
    boolean isUpDownSum(GroupingKey key, String name) {
        return ProcessTables.findGaugeWrite(senders, key, name).equals(Optional.of(GaugeWrite.UP_DOWN));
    }

    /** Returns whether a stored gauge is still a sum of last values, which a recount may change. */
    public boolean isRecounted(GroupingKey key, GroupFamily stored, GaugeMode mode) {
        return mode.isSum()
                ? !isTotalOfDeltas(key, stored.name())
                : stored.origin().isExport() && isUpDownSum(key, stored.name());
    }

    /** Returns whether the cursor's series is a sum that may include a process that has stopped exporting. */
    public boolean needsRecount(String name, MetricCursor series, GaugeMode mode, long nowNanos) {
        return WriterSum.needsRecount(senders, ProcessTables.sumId(name, series.labels(), mode), nowNanos)
                .orElseGet(() -> mode.isSum() && hasStaleContribution(name, series, nowNanos));
    }

    /** Returns whether a gauge sum of log format 12 needs a recount. */
    boolean hasStaleContribution(String name, MetricCursor series, long nowNanos) {
        return ProcessTables.findContributions(senders, name, series.labels())
                .filter(contributions -> LogFormat12GaugeSums.filterRecent(contributions, nowNanos)
                                .count()
                        < contributions.size())
                .isPresent();
    }
}
