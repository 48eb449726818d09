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
import dev.quorumgate.state.view.EntryWorkMeter;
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
        RunValues values,
        ExportedTotals totals) {

    /** The work units for looking up how a gauge was last written. Part of the log format. */
    private static final long LOOK_UP_STEPS = 5;

    /** Returns the stored family updated with the given data points. The result may have no series. */
    GroupFamily write(@Nullable GroupFamily stored, KeyedPoints sent, Temporality temporality)
            throws NotAddableException {
        if (entry.format().mergesOnUndo()) {
            entry.work().spendExcused(EntryWorkMeter.Kind.SENDERS, LOOK_UP_STEPS, 0);
            if (new ExportedGauges(entry.history().senders())
                    .isAdded(key, sent.family().name())) {
                tables.gaugeWrites(key).put(sent.family().name(), GaugeWrite.SET);
            }
        }
        if (temporality == Temporality.DELTA) {
            KeyedPoints whole = new KeyedPoints(ProcessPoints.withSums(sent.family()), sent.places());
            // A delta export contains only the series that changed, so it cannot replace the others.
            return write(stored, points.summed(whole, entry.totals()::spend), Optional.empty());
        }
        KeyedPoints latest = points.latestLevels(sent, false);
        boolean isDeleted = latest.places().size() < sent.places().size()
                && totals.storedAmong(stored, sent.family()).size()
                        < sent.family().metricCount();
        return write(
                stored,
                isDeleted ? points.latestLevels(sent, true) : latest,
                Optional.of(new Whole(sent, !latest.places().isEmpty())));
    }

    /**
     * All data points of a metric whose exports always contain every series.
     *
     * @param isNew false if the export is a retry
     */
    private record Whole(KeyedPoints points, boolean isNew) {}

    private GroupFamily write(@Nullable GroupFamily stored, KeyedPoints latest, Optional<Whole> whole)
            throws NotAddableException {
        values.add(latest, Temporality.CURRENT);
        MetricFamily family = latest.family();
        GaugeMode mode = Increments.modeOf(family, totals.aggregation(), entry.totals()::spend);
        if (mode.isSum()) {
            return sum(stored, latest, mode);
        }
        if (mode == GaugeMode.LAST_RUN) {
            return ofLastRun(stored, family, whole.map(Whole::isNew).orElse(true));
        }
        if (mode != GaugeMode.REPLACE) {
            return set(stored, family, mode);
        }
        if (whole.isEmpty()) {
            return set(stored, family, GaugeMode.LAST);
        }
        return replace(stored, whole.get());
    }

    private GroupFamily replace(@Nullable GroupFamily stored, Whole whole) throws NotAddableException {
        MetricFamily family = whole.points().family();
        ProcessTables.Table<String, GaugeWrite> writes = tables.gaugeWrites(key);
        Optional<GaugeWrite> last = writes.get(family.name());
        GaugeWrite own = new GaugeWrite(match.process().run(), match.sent().timeNanos());
        boolean isLate = match.isLate()
                && last.filter(other -> other.timeNanos() > own.timeNanos()).isPresent();
        // An old export must not bring back the series that a later one has removed.
        if (stored != null && (isLate || !whole.isNew())) {
            return stored;
        }
        writes.put(family.name(), own);
        // A metric can span several commands, and two instruments can share a name. Only the first write removes
        // series.
        return set(stored, family, last.equals(Optional.of(own)) ? GaugeMode.LAST : GaugeMode.REPLACE);
    }

    /**
     * Writes a gauge in the {@code last_run} mode. A run's first write removes the other series, unless the gauge was
     * written after the run started, for example by a parallel worker.
     */
    private GroupFamily ofLastRun(@Nullable GroupFamily stored, MetricFamily family, boolean isNew)
            throws NotAddableException {
        ProcessTables.Table<String, GaugeWrite> writes = tables.gaugeWrites(key);
        GaugeWrite last = writes.get(family.name()).orElse(GaugeWrite.SET);
        long time = match.sent().timeNanos();
        boolean isOfAnotherRun = last.run() != run.startNanos();
        boolean isFromTheFuture = last.timeNanos() > entry.timeNanos() + ProcessPoints.AHEAD_NANOS_MAX;
        // A retry must not bring back the series that a later run has removed.
        if (stored != null && !isNew) {
            return stored;
        }
        if (!match.sent().has(ExportingProcess.Trait.UNIQUE) && !run.isCumulative()) {
            totals.warnings().accept(new Warning(Warning.Kind.UNKNOWN_RUN, family.name()));
        }
        boolean replaces = isOfAnotherRun && (last.timeNanos() < run.startNanos() || isFromTheFuture);
        writes.put(family.name(), new GaugeWrite(run.startNanos(), replaces ? time : Math.max(time, last.timeNanos())));
        return set(stored, family, replaces ? GaugeMode.REPLACE : GaugeMode.LAST);
    }

    private GroupFamily sum(@Nullable GroupFamily stored, KeyedPoints latest, GaugeMode mode)
            throws NotAddableException {
        if (match.sent().name() == 0 && match.sent().keys().byTime() == 0) {
            totals.warnings()
                    .accept(new Warning(Warning.Kind.AMBIGUOUS, latest.family().name()));
        }
        MetricFamily sums = new GaugeSums(tables, entry, mode, totals.warnings())
                .of(run.owner(), place -> tables.isRepeated(match.process(), place), latest, totals.aggregation());
        return totals.add(stored, sums, GaugeMode.LAST, Increment.Origin.LEVEL);
    }

    /**
     * Stores the data points using the given mode. In the {@code last} mode, a point without a value removes its
     * series.
     */
    private GroupFamily set(@Nullable GroupFamily stored, MetricFamily family, GaugeMode mode)
            throws NotAddableException {
        MetricFamily.Builder present = new MetricFamily.Builder();
        MetricFamily.Builder ended = new MetricFamily.Builder();
        byte[] noValue = ExportedFamily.noValue();
        for (MetricCursor point = family.cursor(); point.nextMetric(); ) {
            (Arrays.equals(point.value(), noValue) ? ended : present).add(point);
        }
        GroupFamily rest = stored;
        if (stored != null && ended.byteCount() > 0 && mode == GaugeMode.LAST) {
            rest = stored.with(entry.totals()
                    .seriesOf(stored)
                    .without(totals.storedAmong(stored, ended.build(family.metadata())), entry.totals()::spend));
        }
        MetricFamily levels = present.build(family.metadata());
        if (!family.type().hasSumAndCount()) {
            return totals.add(rest, levels, mode, Increment.Origin.LEVEL);
        }
        // During an upgrade, a newer node can classify a summary as a last-value metric, but format 8 still aggregates
        // it.
        return entry.format().hasLevelsOfAnyType()
                ? totals.addUnderSharedName(rest, ProcessPoints.withSums(levels), mode, Increment.Origin.LEVEL)
                : totals.add(rest, levels, mode, Increment.Origin.EXPORT);
    }
}
