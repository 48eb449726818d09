package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.rules.LastValueMetrics;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.GroupFamily;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds a process's data points as log formats 8 to 12 do: a stream remembers only its highest value, and an up-down
 * counter or host metric keeps the value that arrived last. This class only replays old entries, and must not change.
 */
record LogFormat12Totals(ProcessExport.Context context) implements ProcessExport.PointAdder {
    private static final long MILLISECOND = 1_000_000;

    @Override
    public boolean isAdmitted() {
        return true;
    }

    @Override
    public GroupFamily add(@Nullable GroupFamily stored, Command.Points metric, KeyedPoints sent)
            throws NotAddableException {
        Temporality temporality = metric.temporality();
        MetricFamily family = sent.family();
        if (temporality == Temporality.CURRENT) {
            return writeLastValues(stored, sent, temporality);
        }
        if (isLastValueMetric(stored, metric)) {
            if (format().supportsLastValueOfAnyType()
                    && context.lastValueMetrics().isDefault()
                    && !LastValueMetrics.isHostMetric(family.name(), format().matchesHostMetricsByWord())) {
                warn(Warning.Kind.DEFAULT_LEVEL, family.name());
            }
            return writeLastValues(stored, sent, temporality);
        }
        if (family.type() == MetricType.GAUGE && format().tracksTotalsOfDeltas()) {
            context.tables().openGaugeWrites(context.key()).put(family.name(), GaugeWrite.ADDED);
        }
        context.runValues().add(sent, temporality);
        MetricFamily deltas = temporality == Temporality.DELTA ? ProcessPoints.fillMissingSums(family) : toDeltas(sent);
        context.points().progress().observeDeltas(deltas);
        return context.totals().addWithTypeConversion(stored, deltas, GaugeMode.SUM, Increment.Origin.EXPORT);
    }

    private boolean isLastValueMetric(@Nullable GroupFamily stored, Command.Points metric) throws NotAddableException {
        if (!context.lastValueMetrics().matches(metric.family().name())) {
            return false;
        }
        return format().supportsLastValueOfAnyType()
                ? !context.keepsAdding(stored, metric)
                : metric.family().type() == MetricType.COUNTER && metric.temporality() == Temporality.CUMULATIVE;
    }

    private MetricFamily toDeltas(KeyedPoints points) throws NotAddableException {
        MetricFamily.Builder deltas = new MetricFamily.Builder();
        MetricCursor point = points.family().cursor();
        for (int i = 0; point.nextMetric(); i++) {
            deltas.add(
                    point,
                    computeDelta(
                                    points.keys().get(i),
                                    point.value(),
                                    points.family().name())
                            .toByteArray());
        }
        return deltas.build(points.family().metadata());
    }

    private Metric computeDelta(DataPointKey pointKey, byte[] fields, String name) throws NotAddableException {
        SendersDelta senders = context.senders();
        ProcessMatch match = context.match();
        Consumer<Warning.Kind> warn = kind -> warn(kind, name);
        StreamIds stream = context.points().resolveStream(pointKey);
        Metric previous = senders.readLastValue(stream, fields.length);
        Metric value = CumulativeToDelta.fillMissingSum(
                CumulativeToDelta.decodeValue(fields),
                Objects.requireNonNullElse(previous, Metric.getDefaultInstance()));
        if (previous == null) {
            if (senders.baselineIfEvicted(stream, value, match.process().evictedExportNanos())) {
                return CumulativeToDelta.computeDelta(value, value);
            }
            senders.putLastValue(stream, value);
            Metric inherited = findInheritedValue(pointKey, value, warn);
            if (inherited != null) {
                return ProcessPoints.computeIncrease(inherited, value, warn);
            }
            context.points().recordNewStream(pointKey, value, name);
            return value;
        }
        if (format().detectsAmbiguousExports()
                && match.startsRun()
                && !match.process().isNamed()
                && pointKey.startNanos() != 0
                && pointKey.startNanos() % MILLISECOND == 0) {
            warn.accept(Warning.Kind.AMBIGUOUS);
        }
        if (CumulativeToDelta.hasHigherCount(value, previous)) {
            senders.putLastValue(stream, value);
        } else if (CumulativeToDelta.hasHigherCount(previous, value) && match.isNewerThanStored(pointKey)) {
            if (pointKey.startNanos() == 0) {
                senders.putLastValue(stream, value);
                return value;
            }
            warn.accept(Warning.Kind.FELL);
        }
        return ProcessPoints.computeIncrease(previous, value, warn);
    }

    private @Nullable Metric findInheritedValue(DataPointKey pointKey, Metric value, Consumer<Warning.Kind> warn) {
        if (context.points().predatesStream(pointKey, value, warn)) {
            return value;
        }
        Metric parentValue = context.points().findParentValue(pointKey).orElse(null);
        if (parentValue != null && !format().requiresParentPidForFork()) {
            warn.accept(Warning.Kind.FORKED);
            return parentValue;
        }
        return parentValue != null && context.points().isInherited(parentValue, value, warn) ? parentValue : null;
    }

    private GroupFamily writeLastValues(@Nullable GroupFamily stored, KeyedPoints sent, Temporality temporality)
            throws NotAddableException {
        GaugeWriter writer = context.gaugeWriter();
        if (format().tracksTotalsOfDeltas()) {
            writer.endTotalOfDeltas(sent.family().name());
        }
        GaugeWriter.LastValues values = writer.selectLastValues(stored, sent, temporality);
        return values.mode().isSum()
                ? writeGaugeSums(stored, values.latest(), values.mode())
                : writer.write(stored, values);
    }

    private GroupFamily writeGaugeSums(@Nullable GroupFamily stored, KeyedPoints latest, GaugeMode mode)
            throws NotAddableException {
        ProcessMatch match = context.match();
        if (match.exporter().nameHash() == 0 && match.exporter().keys().byTime() == 0) {
            warn(Warning.Kind.AMBIGUOUS, latest.family().name());
        }
        if (format().warnsOfIncompleteSums() && hasLostContributions(stored, latest.family())) {
            warn(Warning.Kind.INCOMPLETE_SUM, latest.family().name());
        }
        MetricFamily sums = new LogFormat12GaugeSums(context.tables(), context.entry(), mode, context.warnings())
                .updateSums(
                        context.gaugeWriter().run().owner(),
                        pointKey -> context.tables().isCumulativeSeries(match.process(), pointKey),
                        latest,
                        context.totals().aggregation());
        return context.totals().add(stored, sums, GaugeMode.LAST, Increment.Origin.LEVEL);
    }

    /**
     * Returns whether the contributions to one of the sent sums were evicted. A restore or a new rule also leaves
     * values without contributions, so this requires a sender table that is at least half full.
     */
    private boolean hasLostContributions(@Nullable GroupFamily stored, MetricFamily sent) throws NotAddableException {
        Senders senders = context.entry().history().senders();
        if (stored == null
                || senders.bytes()
                        < Math.min(
                                        context.export().senderBytesMax(),
                                        context.entry().history().quota().senderBytes())
                                / 2) {
            return false;
        }
        context.entry()
                .workMeter()
                .spendExempt(EntryWorkLimiter.Kind.SENDERS, GaugeWriter.LOOKUP_STEPS * sent.metricCount(), 0);
        for (MetricCursor sum = context.totals()
                        .findStoredSeries(stored, sent)
                        .asFamily(stored.metadata())
                        .cursor();
                sum.nextMetric(); ) {
            if (!ProcessTables.hasContributions(senders, sent.name(), sum.labels())
                    && CumulativeToDelta.decodeValue(sum.value()).getGauge().getValue() != 0) {
                return true;
            }
        }
        return false;
    }

    private EntryFormat format() {
        return context.entry().format();
    }

    private void warn(Warning.Kind kind, String name) {
        context.warnings().accept(new Warning(kind, name));
    }
}
