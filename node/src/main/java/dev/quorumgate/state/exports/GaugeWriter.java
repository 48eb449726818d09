package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.senders.SendTime;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.GroupFamily;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes the last-value metrics of one OTLP export: its gauges, and the metrics that a rule lists under {@code levels}.
 *
 * @param key the key of the group that holds the totals
 */
record GaugeWriter(
        EntryContext entry,
        GroupingKey key,
        ProcessTables tables,
        ProcessMatch match,
        GaugeRun run,
        ProcessPoints points,
        RunValues runValues,
        ExportedTotals totals) {

    /** The work units for looking up how a gauge was last written. Part of the log format. */
    static final long LOOKUP_STEPS = 5;

    /**
     * The points of one metric that are to be written.
     *
     * @param latest the points that no newer point from the process has superseded
     * @param complete all points, or empty if the export has only the series that changed
     */
    record LastValues(KeyedPoints latest, Optional<MetricSnapshot> complete, GaugeMode mode) {
        LastValues withLatest(KeyedPoints points) {
            return new LastValues(points, complete, mode);
        }
    }

    /**
     * All data points of a metric whose exports always contain every series.
     *
     * @param isNew false if the export is a retry
     */
    record MetricSnapshot(KeyedPoints points, boolean isNew) {}

    /** Records that a gauge keeps its last value, if it was a total of deltas so far. */
    void endTotalOfDeltas(String name) {
        entry.workMeter().spendExempt(EntryWorkLimiter.Kind.SENDERS, LOOKUP_STEPS, 0);
        if (new ExportedGauges(entry.history().senders()).isTotalOfDeltas(key, name)) {
            tables.openGaugeWrites(key).put(name, GaugeWrite.SET);
        }
    }

    /** Records the points as their process's last values, and returns those to write. */
    LastValues selectLastValues(@Nullable GroupFamily stored, KeyedPoints sent, Temporality temporality)
            throws NotAddableException {
        if (temporality == Temporality.DELTA) {
            KeyedPoints withSums = new KeyedPoints(ProcessPoints.fillMissingSums(sent.family()), sent.keys());
            // A delta export contains only the series that changed, so it cannot replace the others.
            return toLastValues(points.accumulateDeltas(withSums, entry.totals()::spendWork), Optional.empty());
        }
        KeyedPoints latest = points.acceptLatestGaugePoints(sent, false);
        boolean hasMissingSeries = latest.keys().size() < sent.keys().size()
                && totals.findStoredSeries(stored, sent.family()).size()
                        < sent.family().metricCount();
        return toLastValues(
                hasMissingSeries ? points.acceptLatestGaugePoints(sent, true) : latest,
                Optional.of(new MetricSnapshot(sent, !latest.keys().isEmpty())));
    }

    private LastValues toLastValues(KeyedPoints latest, Optional<MetricSnapshot> complete) {
        runValues.add(latest, Temporality.CURRENT);
        return new LastValues(
                latest,
                complete,
                Increments.gaugeModeOf(latest.family(), totals.aggregation(), entry.totals()::spendWork));
    }

    /**
     * Returns the stored family updated with the values, whose mode must not be a sum. The result may have no series.
     */
    GroupFamily write(@Nullable GroupFamily stored, LastValues values) throws NotAddableException {
        MetricFamily family = values.latest.family();
        if (values.mode == GaugeMode.LAST_RUN) {
            return writeInLastRunMode(
                    stored, family, values.complete.map(MetricSnapshot::isNew).orElse(true));
        }
        if (values.mode != GaugeMode.REPLACE) {
            return writeValues(stored, family, values.mode);
        }
        if (values.complete.isEmpty()) {
            return writeValues(stored, family, GaugeMode.LAST);
        }
        return replaceAllSeries(stored, values.complete.get());
    }

    private GroupFamily replaceAllSeries(@Nullable GroupFamily stored, MetricSnapshot complete)
            throws NotAddableException {
        MetricFamily family = complete.points().family();
        ProcessTables.Table<String, GaugeWrite> writes = tables.openGaugeWrites(key);
        Optional<GaugeWrite> last = writes.get(family.name());
        GaugeWrite current =
                new GaugeWrite(match.process().runSequence(), match.exporter().timeNanos());
        boolean isLate = match.isOutOfOrder()
                && last.filter(other -> other.time().nanos() > current.time().nanos())
                        .isPresent();
        // An old export must not bring back the series that a later one has removed.
        if (stored != null && (isLate || !complete.isNew())) {
            return stored;
        }
        writes.put(family.name(), current);
        // A metric can span several commands, and two instruments can share a name. Only the first write removes
        // series.
        return writeValues(stored, family, last.equals(Optional.of(current)) ? GaugeMode.LAST : GaugeMode.REPLACE);
    }

    /**
     * Writes a gauge in the {@code last_run} mode. A run's first write removes the other series, unless the gauge was
     * written after the run started, for example by a parallel worker.
     */
    private GroupFamily writeInLastRunMode(@Nullable GroupFamily stored, MetricFamily family, boolean isNew)
            throws NotAddableException {
        ProcessTables.Table<String, GaugeWrite> writes = tables.openGaugeWrites(key);
        GaugeWrite last = writes.get(family.name()).orElse(GaugeWrite.SET);
        SendTime time = tables.sendTimeOf(match.exporter().timeNanos());
        long lastNanos = last.time().nanosOnClockOf(time);
        boolean isFromOtherRun = last.run() != run.startNanos();
        boolean isFromTheFuture = lastNanos > entry.timeNanos() + ProcessPoints.CLOCK_SKEW_NANOS_MAX;
        // A retry must not bring back the series that a later run has removed.
        if (stored != null && !isNew) {
            return stored;
        }
        if (!match.exporter().has(ExportingProcess.Trait.UNIQUE) && !run.isCumulative()) {
            totals.warnings().accept(new Warning(Warning.Kind.UNKNOWN_RUN, family.name()));
        }
        boolean replaces = isFromOtherRun && (lastNanos < run.startNanos() || isFromTheFuture);
        writes.put(
                family.name(),
                new GaugeWrite(run.startNanos(), replaces ? time : time.withNanos(Math.max(time.nanos(), lastNanos))));
        return writeValues(stored, family, replaces ? GaugeMode.REPLACE : GaugeMode.LAST);
    }

    /**
     * Stores the data points using the given mode. In the {@code last} mode, a point without a value removes its
     * series.
     */
    GroupFamily writeValues(@Nullable GroupFamily stored, MetricFamily family, GaugeMode mode)
            throws NotAddableException {
        MetricFamily.Builder livePoints = new MetricFamily.Builder();
        MetricFamily.Builder endedPoints = new MetricFamily.Builder();
        byte[] noValue = ExportedFamily.staleMarker();
        for (MetricCursor point = family.cursor(); point.nextMetric(); ) {
            (Arrays.equals(point.value(), noValue) ? endedPoints : livePoints).add(point);
        }
        GroupFamily remaining = stored;
        if (stored != null && endedPoints.byteCount() > 0 && mode == GaugeMode.LAST) {
            remaining = stored.with(entry.totals()
                    .toSeriesTree(stored)
                    .without(
                            totals.findStoredSeries(stored, endedPoints.build(family.metadata())),
                            entry.totals()::spendWork));
        }
        MetricFamily lastValues = livePoints.build(family.metadata());
        if (!family.type().hasSumAndCount()) {
            return totals.add(remaining, lastValues, mode, Increment.Origin.LEVEL);
        }
        // During an upgrade, a newer node can classify a summary as a last-value metric, but format 8 still aggregates
        // it.
        return entry.format().supportsLastValueOfAnyType()
                ? totals.addWithTypeConversion(
                        remaining, ProcessPoints.fillMissingSums(lastValues), mode, Increment.Origin.LEVEL)
                : totals.add(remaining, lastValues, mode, Increment.Origin.EXPORT);
    }
}
