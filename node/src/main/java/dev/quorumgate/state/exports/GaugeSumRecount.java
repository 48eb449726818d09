package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.GroupFamily;
import java.util.TreeMap;

/**
 * Removes the contributions of inactive processes from gauges that are summed across processes. This is not a push, so
 * the timestamps of the group and its series do not change.
 */
public record GaugeSumRecount(EntryContext entry, GroupingKey key) {
    /** Returns the stored family after recomputing each selected series that has a stale contribution. */
    public GroupFamily recompute(GroupFamily stored, MetricFamily selected) {
        Totals totals = entry.totals();
        SendersDelta senders = new SendersDelta(entry.history(), entry.workMeter(), key.job(), entry.timeNanos());
        ExportedGauges gauges = new ExportedGauges(entry.history().senders());
        SeriesTree series = totals.toSeriesTree(stored);
        SeriesTree found = series.intersect(selected, totals::spendWork);
        MetricFamily current = found.asFamily(stored.metadata());
        ProcessTables tables = new ProcessTables(senders);
        GaugeMode mode = resolveGaugeMode(current);
        String name = stored.name();
        MetricFamily.Builder changed = new MetricFamily.Builder();
        for (MetricCursor sum = current.cursor(); sum.nextMetric(); ) {
            byte[] value = sum.value();
            if (!entry.format().remembersEachWriter()) {
                value = gauges.hasStaleContribution(name, sum, entry.timeNanos())
                        ? new LogFormat12GaugeSums(tables, entry, mode, warning -> {})
                                .recomputeSum(name, sum.labels(), new TreeMap<>())
                        : value;
            } else if (gauges.isRecounted(key, stored, mode)
                    && gauges.needsRecount(name, sum, mode, entry.timeNanos())) {
                value = CurrentPoints.storeSum(
                        tables, tables.openSum(name, sum.labels(), mode, entry.timeNanos()), mode);
            }
            changed.add(sum, value);
        }
        senders.commitOrDiscard(true);
        senders.flush(0, Long.MAX_VALUE);
        return totals.compact(
                stored.with(series.with(found.withValuesOf(changed.build(stored.metadata())), totals::spendWork)));
    }

    private GaugeMode resolveGaugeMode(MetricFamily family) {
        if (!entry.format().supportsRecentSums()) {
            return GaugeMode.SUM;
        }
        Aggregation aggregation = entry.groups().aggregationOf(key).orElse(Aggregation.DEFAULT);
        return Increments.gaugeModeOf(family, aggregation, entry.totals()::spendWork);
    }
}
