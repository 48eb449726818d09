package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the process that sent an OTLP export, has {@link ProcessTotals} compute the new totals, and records the
 * process's run. {@link ExportExecutor} stores the totals. Single-use.
 */
final class ProcessExport implements ExportAggregator {
    private final EntryContext entry;
    private final SendersDelta senders;
    private final Command.Export export;
    private final GroupingKey key;
    private final LastValueMetrics lastValueMetrics;
    private final Map<Warning.Kind, Warning> warnings = new EnumMap<>(Warning.Kind.class);
    private final ProcessTables tables;
    private final ProcessMatch match;
    private final ProcessPoints points;
    private final RunValues runValues;
    private final PointAdder adder;

    /** Combines a process's data points with the stored series, as a particular log format defines it. */
    interface PointAdder {
        /** See {@link ExportAggregator#isAdmitted}. */
        boolean isAdmitted();

        /**
         * Returns the stored family with the points added.
         *
         * @param sent some or all of the metric's points
         */
        GroupFamily add(@Nullable GroupFamily stored, Command.Points metric, KeyedPoints sent)
                throws NotAddableException;
    }

    /**
     * What a {@link PointAdder} knows about the export and its process.
     *
     * @param key the key of the group that holds the totals
     */
    record Context(
            EntryContext entry,
            Command.Export export,
            GroupingKey key,
            LastValueMetrics lastValueMetrics,
            SendersDelta senders,
            ProcessTables tables,
            ProcessMatch match,
            ProcessPoints points,
            RunValues runValues,
            GaugeWriter gaugeWriter,
            ExportedTotals totals) {
        Consumer<Warning> warnings() {
            return totals.warnings();
        }

        /**
         * Returns whether the run started before its deltas became a last-value metric. Its earlier deltas then exist
         * only in the total, so it keeps adding.
         */
        boolean keepsAdding(@Nullable GroupFamily stored, Command.Points metric) throws NotAddableException {
            return metric.temporality() == Temporality.DELTA
                    && !match.startsRun()
                    && !export.isContinuation()
                    && stored != null
                    && RestoredTotalsMerger.hasCreationTime(stored.family());
        }
    }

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
        ExportedTotals totals = new ExportedTotals(entry, aggregation, this::warn);
        this.senders = senders;
        this.export = export;
        this.key = key;
        this.lastValueMetrics = rules.lastValueMetricsOf(export.key(), matcher);
        this.tables = new ProcessTables(senders);
        this.match = ProcessSearch.find(tables, export, caller.sequence(), entry.timeNanos());
        this.points = new ProcessPoints(entry, tables, match, this::warn);
        this.runValues = new RunValues(
                tables, match.process(), rules.failureConditionsOf(key, matcher), entry.totals()::spendWork);
        GaugeRun run = GaugeRun.fromFirstExport(match);
        if (entry.format().supportsProcessGauges() && aggregation.needsProcessTracking()) {
            boolean hasGauges = export.metrics().stream().anyMatch(each -> each.temporality() == Temporality.CURRENT);
            run = tables.advanceGaugeRun(key, match, hasGauges);
            senders.commitOrDiscard(true); // a rejected metric must not roll this back
        }
        GaugeWriter writer = new GaugeWriter(entry, key, tables, match, run, points, runValues, totals);
        Context context = new Context(
                entry, export, key, lastValueMetrics, senders, tables, match, points, runValues, writer, totals);
        this.adder = entry.format().remembersEachWriter() ? new ProcessTotals(context) : new LogFormat12Totals(context);
    }

    @Override
    public boolean isAdmitted() {
        return adder.isAdmitted();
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
        entry.totals()
                .spendWork(lastValueMetrics.patterns().size()
                        + (1L + runValues.conditions().size()) * sent.family().metricCount());
        return adder.add(stored, slice.metric(), sent);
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
        export.refused()
                .reasons()
                .forEach(reason -> allWarnings.add(
                        new Warning(Warning.Kind.INVALID, entry.format().toStored(reason))));
        if (senders.skippedPointCount() > 0) {
            allWarnings.add(new Warning(Warning.Kind.FORGOTTEN, ""));
        }
        entry.runRecorder().recordWarnings(key, allWarnings);
        senders.flush(export.id(), export.senderBytesMax());
    }

    @Override
    public void renewProcess() {
        if (!match.startsRun()) {
            match.slots().storeProcess(tables, match);
        }
        senders.commitOrDiscard(true);
        senders.flush(0, export.senderBytesMax());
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
