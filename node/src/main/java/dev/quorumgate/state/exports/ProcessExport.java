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
    private final LastValueMetrics levelNames;
    private final Map<Warning.Kind, Warning> warnings = new EnumMap<>(Warning.Kind.class);
    private final ProcessTables tables;
    private final ProcessMatch match;
    private final ProcessPoints points;
    private final RunValues values;
    private final GaugeWriter levels;

    /** Creates an aggregator for the totals in the group {@code key}. */
    ProcessExport(
            EntryContext entry,
            Caller caller,
            Command.Export export,
            SendersDelta senders,
            GroupingKey key,
            Aggregation aggregation) {
        Rules rules = entry.groups().rules().document();
        SelectorMatcher matching = entry.groups().matching();
        this.entry = entry;
        this.totals = new ExportedTotals(entry, aggregation, this::warn);
        this.senders = senders;
        this.export = export;
        this.key = key;
        this.levelNames = rules.levelsOf(export.key(), matching);
        this.tables = new ProcessTables(senders);
        this.match = ProcessSearch.find(tables, export, caller.sequence(), entry.timeNanos());
        this.points = new ProcessPoints(entry, senders, tables, match, this::warn);
        this.values = new RunValues(tables, match.process(), rules.conditionsOf(key, matching), entry.totals()::spend);
        GaugeRun run = GaugeRun.begunBy(match);
        if (entry.format().gaugesFollowProcesses() && aggregation.followsProcesses()) {
            boolean hasLevels = export.metrics().stream().anyMatch(each -> each.temporality() == Temporality.CURRENT);
            run = tables.advanceGaugeRun(key, match, hasLevels);
            senders.endAttempt(true); // a rejected metric must not roll this back
        }
        this.levels = new GaugeWriter(entry, key, tables, match, run, points, values, totals);
    }

    private void warn(Warning warning) {
        warnings.putIfAbsent(warning.kind(), warning);
    }

    @Override
    public RefusedPoints failing(RefusedPoints refused, RefusedPoints lost) {
        return refused;
    }

    @Override
    public List<Warning> warnings() {
        return List.copyOf(warnings.values());
    }

    @Override
    public GroupFamily add(@Nullable GroupFamily stored, ExportSlice slice) throws NotAddableException {
        KeyedPoints sent = slice.placed();
        Temporality temporality = slice.metric().temporality();
        MetricFamily family = sent.family();
        entry.totals()
                .spend(levelNames.patterns().size() + (1L + values.conditions().size()) * family.metricCount());
        if (temporality == Temporality.CURRENT) {
            return levels.write(stored, sent, temporality);
        }
        if (isLevel(stored, family, temporality)) {
            if (entry.format().hasLevelsOfAnyType()
                    && levelNames.isUnintended(family.name(), entry.format().matchesHostMetricsByWord())) {
                warn(new Warning(Warning.Kind.DEFAULT_LEVEL, family.name()));
            }
            return levels.write(stored, sent, temporality);
        }
        if (family.type() == MetricType.GAUGE && entry.format().mergesOnUndo()) {
            tables.gaugeWrites(key).put(family.name(), GaugeWrite.ADDED);
        }
        values.add(sent, temporality);
        MetricFamily deltas = temporality == Temporality.DELTA ? ProcessPoints.withSums(family) : points.deltas(sent);
        return totals.addUnderSharedName(stored, deltas, GaugeMode.SUM, Increment.Origin.EXPORT);
    }

    private boolean isLevel(@Nullable GroupFamily stored, MetricFamily family, Temporality temporality)
            throws NotAddableException {
        if (!levelNames.has(family.name())) {
            return false;
        }
        if (!entry.format().hasLevelsOfAnyType()) {
            return family.type() == MetricType.COUNTER && temporality == Temporality.CUMULATIVE;
        }
        // If a run started before the metric became a last-value metric, its earlier deltas exist only in the total, so
        // that run keeps adding.
        return temporality == Temporality.CUMULATIVE
                || match.beginsRun()
                || export.isContinuation()
                || stored == null
                || !RestoredTotalsMerger.hasCreationTime(stored.family());
    }

    /** Records the export's run, process and warnings. */
    @Override
    public void finish(boolean isRefused) {
        entry.groups().markExported(Objects.requireNonNull(entry.groups().group(key)));
        Run run = values.run(entry.timeNanos(), export.source(), entry.format().judgesUnsentCounters())
                .on(entry.format().keepsHosts() ? export.process().orElseThrow().host() : "");
        match.slots().remember(tables, match);
        if (entry.format().comparesExports()) {
            points.checkStart(key.job());
        }
        if (match.isInDoubt() || mayBeARetry()) {
            warn(new Warning(Warning.Kind.AMBIGUOUS, ""));
        }
        senders.endAttempt(true);
        entry.runs()
                .exported(
                        key,
                        run,
                        match.beginsRun(),
                        match.isLatest(),
                        isRefused
                                ? Optional.of(Run.Kind.REFUSED)
                                : export.isContinuation() ? Optional.empty() : Optional.of(Run.Kind.RECOVERED));
        List<Warning> all = new ArrayList<>(export.process().orElseThrow().warnings());
        all.addAll(warnings.values());
        export.refused().reasons().forEach(reason -> all.add(new Warning(Warning.Kind.INVALID, reason)));
        if (senders.forgotten() > 0) {
            all.add(new Warning(Warning.Kind.FORGOTTEN, ""));
        }
        entry.runs().warned(key, all);
        senders.store(export.id(), export.senderBytesMax());
    }

    /**
     * Records the export's content hash, and returns whether it was seen before. Identical deltas without an ID may be
     * a retry or come from two processes, and are counted twice.
     */
    private boolean mayBeARetry() {
        return entry.format().comparesExports()
                && match.sent().content() != 0
                && !export.isContinuation()
                && tables.repeatsContent(match.sent());
    }
}
