package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.metrics.sum.RestoredTotalsMerger;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.LastValueMetrics;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.GroupFamily;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Computes the new totals for an OTLP export that is attributed to a process, and records that process's run.
 * {@link ExportExecutor} stores the totals. Single-use.
 */
final class ProcessExport implements ExportAggregator {
    private final EntryContext entry;
    private final ExportedTotals totals;
    private final SendersDelta senders;
    private final Command.Export export;
    private final GroupingKey key;
    private final LastValueMetrics lastValueMetrics;
    private final Map<Warning.Kind, Warning> warnings = new EnumMap<>(Warning.Kind.class);
    private final ProcessTables tables;
    private final ProcessMatch match;
    private final ProcessPoints points;
    private final RunValues runValues;
    private final GaugeWriter gaugeWriter;

    /** Creates an aggregator for the totals in the group {@code key}. */
    ProcessExport(
            EntryContext entry,
            Caller caller,
            Command.Export export,
            SendersDelta senders,
            GroupingKey key,
            Aggregation aggregation) {
        Rules rules = entry.groups().rules().document();
        SelectorMatcher matcher = entry.groups().matcher();
        this.entry = entry;
        this.totals = new ExportedTotals(entry, aggregation, this::warn);
        this.senders = senders;
        this.export = export;
        this.key = key;
        this.lastValueMetrics = rules.lastValueMetricsOf(export.key(), matcher);
        this.tables = new ProcessTables(senders);
        this.match = ProcessSearch.find(tables, export, caller.sequence(), entry.timeNanos());
        this.points = new ProcessPoints(entry, senders, tables, match, this::warn);
        this.runValues = new RunValues(
                tables, match.process(), rules.failureConditionsOf(key, matcher), entry.totals()::spendWork);
        GaugeRun run = GaugeRun.fromFirstExport(match);
        if (entry.format().supportsProcessGauges() && aggregation.needsProcessTracking()) {
            boolean hasGauges = export.metrics().stream().anyMatch(each -> each.temporality() == Temporality.CURRENT);
            run = tables.advanceGaugeRun(key, match, hasGauges);
            senders.commitOrDiscard(true); // a rejected metric must not roll this back
        }
        this.gaugeWriter =
                new GaugeWriter(entry, key, tables, match, run, points, runValues, totals, export.senderBytesMax());
    }

    private void warn(Warning warning) {
        warnings.putIfAbsent(warning.kind(), warning);
    }

    @Override
    public RefusedPoints selectPointsThatFailJob(RefusedPoints refused, RefusedPoints lost) {
        return refused;
    }

    @Override
    public List<Warning> warnings() {
        return List.copyOf(warnings.values());
    }

    @Override
    public GroupFamily add(@Nullable GroupFamily stored, ExportSlice slice) throws NotAddableException {
        KeyedPoints sent = slice.toKeyedPoints();
        Temporality temporality = slice.metric().temporality();
        MetricFamily family = sent.family();
        entry.totals()
                .spendWork(lastValueMetrics.patterns().size()
                        + (1L + runValues.conditions().size()) * family.metricCount());
        if (temporality == Temporality.CURRENT) {
            return gaugeWriter.write(stored, sent, temporality);
        }
        if (isLastValueMetric(stored, family, temporality)) {
            if (entry.format().supportsLastValueOfAnyType()
                    && lastValueMetrics.isAccidentalMatch(
                            family.name(), entry.format().matchesHostMetricsByWord())) {
                warn(new Warning(Warning.Kind.DEFAULT_LEVEL, family.name()));
            }
            return gaugeWriter.write(stored, sent, temporality);
        }
        if (family.type() == MetricType.GAUGE && entry.format().mergesOnUndo()) {
            tables.openGaugeWrites(key).put(family.name(), GaugeWrite.ADDED);
        }
        runValues.add(sent, temporality);
        MetricFamily deltas =
                temporality == Temporality.DELTA ? ProcessPoints.fillMissingSums(family) : points.toDeltas(sent);
        points.progress().observeDeltas(deltas);
        return totals.addWithTypeConversion(stored, deltas, GaugeMode.SUM, Increment.Origin.EXPORT);
    }

    private boolean isLastValueMetric(@Nullable GroupFamily stored, MetricFamily family, Temporality temporality)
            throws NotAddableException {
        if (!lastValueMetrics.matches(family.name())) {
            return false;
        }
        if (!entry.format().supportsLastValueOfAnyType()) {
            return family.type() == MetricType.COUNTER && temporality == Temporality.CUMULATIVE;
        }
        // If a run started before the metric became a last-value metric, its earlier deltas exist only in the total, so
        // that run keeps adding.
        return temporality == Temporality.CUMULATIVE
                || match.startsRun()
                || export.isContinuation()
                || stored == null
                || !RestoredTotalsMerger.hasCreationTime(stored.family());
    }

    /** Records the export's run, process and warnings. */
    @Override
    public void finish(boolean isRefused) {
        entry.groups().markExported(Objects.requireNonNull(entry.groups().group(key)));
        Run run = runValues
                .evaluateRun(entry.timeNanos(), export.source(), entry.format().treatsUnsentCountersAsZero())
                .withHost(
                        entry.format().supportsRunHosts()
                                ? export.process().orElseThrow().host()
                                : "");
        match.slots().storeProcess(tables, match);
        if (entry.format().detectsAmbiguousExports()) {
            points.warnIfStartTimeShifted(key.job());
        }
        if (match.isAmbiguous() || detectPossibleRetry()) {
            warn(new Warning(Warning.Kind.AMBIGUOUS, ""));
        }
        senders.commitOrDiscard(true);
        entry.runRecorder()
                .recordExport(
                        key,
                        run,
                        match.startsRun(),
                        match.isLatestExport(),
                        points.progress().hasProgressed(),
                        isRefused
                                ? Optional.of(Run.Kind.REFUSED)
                                : export.isContinuation() ? Optional.empty() : Optional.of(Run.Kind.RECOVERED));
        List<Warning> allWarnings =
                new ArrayList<>(export.process().orElseThrow().warnings());
        allWarnings.addAll(warnings.values());
        export.refused().reasons().forEach(reason -> allWarnings.add(new Warning(Warning.Kind.INVALID, reason)));
        if (senders.skippedPointCount() > 0) {
            allWarnings.add(new Warning(Warning.Kind.FORGOTTEN, ""));
        }
        entry.runRecorder().recordWarnings(key, allWarnings);
        senders.flush(export.id(), export.senderBytesMax());
    }

    /**
     * Records the export's content hash, and returns whether it was seen before. Identical deltas without an ID may be
     * a retry or come from two processes, and are counted twice.
     */
    private boolean detectPossibleRetry() {
        return entry.format().detectsAmbiguousExports()
                && match.exporter().contentHash() != 0
                && !export.isContinuation()
                && tables.detectDuplicateContent(match.exporter());
    }
}
