package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.SendTimes;
import dev.quorumgate.state.senders.Contribution;
import dev.quorumgate.state.senders.HostCounter;
import dev.quorumgate.state.senders.WriterSum;
import dev.quorumgate.state.view.GroupFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the metrics of an export that describe the present. A gauge keeps the value that was sent last, and an up-down
 * counter is the {@link WriterSum} of the processes, or hosts, whose runs overlap. A rule can choose another mode for
 * either. The constants are part of the log format.
 */
record CurrentPoints(ProcessExport.Context context) {
    /** The time after which a writer leaves a sum. Prometheus drops a process's series after the same time. */
    static final long RECENT_NANOS = Duration.ofMinutes(5).toNanos();

    /**
     * Returns the stored family updated with the given data points. The result may have no series.
     *
     * @param isLevel true if the metric is listed under {@code levels}, as host metrics are by default
     */
    GroupFamily write(
            @Nullable GroupFamily stored,
            Command.Points metric,
            KeyedPoints sent,
            boolean isLevel,
            boolean isHostMetric)
            throws NotAddableException {
        GaugeWriter writer = context.gaugeWriter();
        String name = sent.family().name();
        writer.endTotalOfDeltas(name);
        GaugeWriter.LastValues values = writer.selectLastValues(stored, sent, metric.temporality());
        KeyedPoints latest = values.latest();
        GaugeMode mode = values.mode();
        if (metric.isUpDownCounter()
                && (isHostMetric || !isLevel)
                && !context.totals().aggregation().hasGaugeMode(name)) {
            context.tables().openGaugeWrites(context.key()).put(name, GaugeWrite.UP_DOWN);
            UpDownWriter upDown = new UpDownWriter(context, isHostMetric);
            return writeSums(stored, upDown.selectPoints(sent, latest), mode, upDown::contribute);
        }
        if (new ExportedGauges(context.entry().history().senders()).isUpDownSum(context.key(), name)) {
            context.tables()
                    .openGaugeWrites(context.key())
                    .put(name, GaugeWrite.SET); // or a recount would restore the sum
        }
        if (mode == GaugeMode.MAX || mode == GaugeMode.MIN) {
            // A delayed point may hold the extreme.
            return writer.writeValues(
                    stored, (metric.temporality() == Temporality.DELTA ? latest : sent).family(), mode);
        }
        if (mode.isSum()) {
            ExportingProcess exporter = context.match().exporter();
            if (exporter.nameHash() == 0 && exporter.keys().byTime() == 0) {
                context.warnings().accept(new Warning(Warning.Kind.AMBIGUOUS, name));
            }
            return writeSums(stored, latest, mode, this::putLastValue);
        }
        if (isHostMetric && sent.family().type() == MetricType.COUNTER) {
            return writer.writeValues(stored, toHostTotals(latest), GaugeMode.LAST);
        }
        return writeUnlessLate(stored, values);
    }

    private MetricFamily toHostTotals(KeyedPoints latest) {
        MetricFamily family = latest.family();
        ExportingProcess exporter = context.match().exporter();
        HostCounter counter = new HostCounter(
                family.name(),
                context.tables().openHostTotals(context.key(), family.name()),
                context.tables().openHostValues(context.key(), exporter.host()),
                exporter,
                context.match().startsRun(),
                context.senders()::chargeForDecoding);
        MetricFamily.Builder totals = new MetricFamily.Builder();
        MetricCursor point = family.cursor();
        for (int i = 0; point.nextMetric(); i++) {
            context.senders().chargeForDecoding(point.metricEnd() - point.metricStart());
            Metric value = CumulativeToDelta.decodeValue(point.value());
            long seriesId = Label.seriesId(family.name(), point.labels());
            Metric.Builder total = value.toBuilder();
            total.getCounterBuilder()
                    .setValue(counter.advance(
                            seriesId, value, latest.keys().get(i).timeNanos()));
            totals.add(point, total.build().toByteArray());
        }
        return totals.build(family.metadata());
    }

    /** Writes the points unless another process has already sent later ones. */
    private GroupFamily writeUnlessLate(@Nullable GroupFamily stored, GaugeWriter.LastValues values)
            throws NotAddableException {
        MetricFamily family = values.latest().family();
        SendTimes times = context.tables().openSendTimes(context.key(), context.entry());
        long timeNanos = context.match().exporter().timeNanos();
        if (values.mode().removesMissingSeries()) {
            // Parallel workers share a last_run gauge, so only a run that began later makes an export obsolete.
            long replacesUntil = values.mode() == GaugeMode.LAST_RUN
                    ? context.gaugeWriter().run().startNanos()
                    : timeNanos;
            if (!times.tryAdvance(Hash64.of(family.name()), timeNanos, replacesUntil) && stored != null) {
                return stored;
            }
        }
        MetricFamily.Builder kept = new MetricFamily.Builder();
        List<DataPointKey> keptKeys = new ArrayList<>();
        MetricCursor point = family.cursor();
        for (int i = 0; point.nextMetric(); i++) {
            DataPointKey pointKey = values.latest().keys().get(i);
            if (times.tryAdvance(pointKey.seriesHash(), pointKey.timeNanos(), pointKey.timeNanos()) || stored == null) {
                kept.add(point);
                keptKeys.add(pointKey);
            }
        }
        return context.gaugeWriter()
                .write(stored, values.withLatest(new KeyedPoints(kept.build(family.metadata()), keptKeys)));
    }

    private interface Contributor {
        void contribute(WriterSum sum, DataPointKey pointKey, double value);
    }

    private GroupFamily writeSums(
            @Nullable GroupFamily stored, KeyedPoints latest, GaugeMode mode, Contributor contributor)
            throws NotAddableException {
        MetricFamily family = latest.family();
        SortedMap<PushedMetric, WriterSum> sums = new TreeMap<>(PushedMetric.EXPOSITION_ORDER);
        MetricCursor point = family.cursor();
        for (int i = 0; point.nextMetric(); i++) {
            List<Label> labels = context.totals().aggregation().labelsOfTotal(point.labels());
            contributor.contribute(
                    sums.computeIfAbsent(
                            new PushedMetric(labels, new byte[0], Optional.empty(), true),
                            any -> context.tables()
                                    .openSum(
                                            family.name(),
                                            labels,
                                            mode,
                                            context.entry().timeNanos())),
                    latest.keys().get(i),
                    CumulativeToDelta.decodeValue(point.value()).getGauge().getValue());
        }
        MetricFamily.Builder values = new MetricFamily.Builder();
        sums.forEach((total, sum) -> {
            byte[] value = storeSum(context.tables(), sum, mode);
            // An up-down counter ends when its last writer sends a point without a value.
            values.add(total.labels(), sum.size() == 0 && !mode.isSum() ? ExportedFamily.staleMarker() : value);
            if (sum.isTruncated()) {
                context.warnings().accept(new Warning(Warning.Kind.TOO_MANY_LEVELS, family.name()));
            }
        });
        return context.gaugeWriter().writeValues(stored, values.build(family.metadata()), GaugeMode.LAST);
    }

    /**
     * Stores a sum, and returns its encoded value. In the {@code sum} mode, any export of a run renews its
     * contributions. That is done when they expire, so that the export's cost does not depend on their number.
     */
    static byte[] storeSum(ProcessTables tables, WriterSum sum, GaugeMode mode) {
        double value = sum.store(expired -> mode == GaugeMode.SUM && expired.run() != 0
                ? expired.withExpiry(tables.lastExportNanos(expired.run()) + RECENT_NANOS)
                : expired);
        Metric.Builder metric = Metric.newBuilder();
        metric.getGaugeBuilder().setValue(Double.isNaN(value) ? Double.NaN : value);
        return metric.build().toByteArray();
    }

    /** Contributes to a sum that a rule asks for, in which a process stays until it has been silent for a while. */
    private void putLastValue(WriterSum sum, DataPointKey pointKey, double value) {
        GaugeRun.Owner owner = context.gaugeWriter().run().owner();
        long id = ProcessTables.contributionId(owner, pointKey);
        if (value == 0) {
            sum.remove(id);
            return;
        }
        boolean isAlwaysSent =
                context.tables().isCumulativeSeries(context.match().process(), pointKey);
        long expiresNanos = context.entry().timeNanos() + RECENT_NANOS;
        sum.put(new Contribution(
                id, value, expiresNanos, Contribution.NEVER, Contribution.NEVER, isAlwaysSent ? 0 : owner.run()));
    }
}
