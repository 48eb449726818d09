package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.LastValueMetrics;
import dev.quorumgate.state.senders.SenderLimits;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds one process's data points to the totals of its job. The idea is the same for every kind of metric: remember a
 * value and its time for each writer, and combine the writers.
 *
 * <p>For example, the processes A and B export a counter, an up-down counter and a gauge. A's counter resets, and its
 * second export arrives late. Then C starts, after both have ended.
 *
 * <pre>
 *                  counter            up-down counter    gauge
 *   export         sent   total       sent   sum         sent   stored
 *   A at 0:10       100     100         10    10            1        1
 *   B at 0:20         5     105         20    30            2        2
 *   A at 0:50        30     135         15    35            4        4
 *   A at 0:30       120     155         12    35            3        4
 *   C at 9:00         1     156          7     7            5        5
 * </pre>
 *
 * <ul>
 *   <li>Counters, histograms and summaries add their increase to the total, see {@link CumulativePoints}. Deltas are
 *       added as they are.
 *   <li>Gauges, up-down counters and host metrics describe the present, see {@link CurrentPoints}.
 * </ul>
 *
 * <p>Older log formats use {@link LogFormat12Totals}. Single-use.
 */
final class ProcessTotals implements ProcessExport.PointAdder {
    private final ProcessExport.Context context;
    private final CumulativePoints cumulative;
    private final CurrentPoints current;

    ProcessTotals(ProcessExport.Context context) {
        this.context = context;
        this.cumulative = new CumulativePoints(context);
        this.current = new CurrentPoints(context);
        ProcessMatch match = context.match();
        ProcessSlots slots = match.slots();
        // All rows of a process that keeps exporting are safe from eviction, also those of a series that it has just
        // begun.
        context.senders()
                .inheritInterval(
                        match.startsRun()
                                ? List.of()
                                : List.of(
                                        slots.byTime().id(),
                                        slots.previous().id(),
                                        slots.byName().id()),
                        match.startsRun() ? match.process().evictedExportNanos() : 0);
    }

    /** Rejects a new process that needs to be remembered, if its job has no room for it. */
    @Override
    public boolean isAdmitted() {
        Command.Export export = context.export();
        SenderLimits.Room room = context.senders().claimRoom(export.senderBytesMax());
        if (room == SenderLimits.Room.ANY || !context.match().startsRun()) {
            return true;
        }
        List<StreamIds> streams = export.metrics().stream()
                .flatMap(metric -> metric.streams().stream())
                .toList();
        if (!streams.isEmpty()) {
            // A process without an identity always seems new, so its streams decide.
            return streams.stream().anyMatch(context.tables()::hasValue);
        }
        // No later export would make up for rejected deltas.
        boolean hasDeltas = export.metrics().stream().anyMatch(metric -> metric.temporality() == Temporality.DELTA);
        boolean joinsSums = context.match().exporter().has(Trait.CUMULATIVE)
                || (context.totals().aggregation().sumsGauges()
                        && context.match().previousState().isEmpty());
        return hasDeltas || !joinsSums;
    }

    @Override
    public GroupFamily add(@Nullable GroupFamily stored, Command.Points metric, KeyedPoints sent)
            throws NotAddableException {
        MetricFamily family = sent.family();
        LastValueMetrics levels = context.lastValueMetrics();
        boolean isHostMetric = LastValueMetrics.isHostMetric(family.name(), true) && levels.matches(family.name());
        boolean isLevel = isHostMetric || (!levels.isDefault() && levels.matches(family.name()));
        if (metric.temporality() == Temporality.CURRENT || (isLevel && !context.keepsAdding(stored, metric))) {
            return current.write(stored, metric, sent, isLevel, isHostMetric);
        }
        if (family.type() == MetricType.GAUGE) {
            context.tables().openGaugeWrites(context.key()).put(family.name(), GaugeWrite.ADDED);
        }
        context.runValues().add(sent, metric.temporality());
        MetricFamily deltas = cumulative.toDeltas(metric, sent);
        context.points().progress().observeDeltas(deltas);
        return context.totals().addWithTypeConversion(stored, deltas, GaugeMode.SUM, Increment.Origin.EXPORT);
    }
}
