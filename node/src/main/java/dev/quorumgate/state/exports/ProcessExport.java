package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Distributions;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.select.Matching;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.EntryWork;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.SharedFamily;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Computes the totals for the points of a known process, and records its run. The {@link ExportExecutor} stores them. For one use. */
final class ProcessExport implements ExportAdder {
    private final EntryContext entry;
    private final Totals totals;
    private final SendersDelta senders;
    private final Command.Export export;
    private final GroupingKey key;
    private final Aggregation aggregation;
    private final List<String> levels;
    private final Map<Warning.Kind, Warning> warnings = new EnumMap<>(Warning.Kind.class);
    private final ProcessTables tables;
    private final Match match;
    private final ProcessPoints points;
    private final RunValues values;

    /** @param key that of the group with the totals */
    ProcessExport(
            EntryContext entry,
            Caller caller,
            Command.Export export,
            SendersDelta senders,
            GroupingKey key,
            Aggregation aggregation) {
        Rules rules = entry.groups().rules().document();
        Matching matching = entry.groups().matching();
        this.entry = entry;
        this.totals = entry.totals();
        this.senders = senders;
        this.export = export;
        this.key = key;
        this.aggregation = aggregation;
        this.levels = rules.levelsOf(export.key(), matching);
        this.tables = new ProcessTables(senders);
        this.match = ProcessSearch.find(tables, export, caller.sequence(), entry.timeNanos());
        this.points = new ProcessPoints(senders, tables, match, entry.timeNanos(), this::warn);
        this.values = new RunValues(tables, match.process(), rules.conditionsOf(key, matching), totals::spend);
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
        PlacedPoints sent = slice.placed();
        Temporality temporality = slice.metric().temporality();
        MetricFamily family = sent.family();
        totals.spend(levels.size() + (1L + values.conditions().size()) * family.metricCount());
        if (temporality == Temporality.CURRENT || (temporality == Temporality.CUMULATIVE && isLevel(family))) {
            PlacedPoints latest = points.latestLevels(sent, false);
            boolean isDeleted = latest.places().size() < sent.places().size()
                    && storedAmong(stored, family).size() < family.metricCount();
            return replace(stored, isDeleted ? points.latestLevels(sent, true) : latest);
        }
        values.add(sent, temporality);
        MetricFamily gains = temporality == Temporality.DELTA ? ProcessPoints.deltas(family) : points.gains(sent);
        SharedFamily shared = entry.groups().names().byName().get(family.name());
        MetricType other = family.type() == MetricType.SUMMARY ? MetricType.HISTOGRAM : MetricType.SUMMARY;
        boolean isOther = stored != null ? stored.metadata().type() == other : shared != null && shared.type() == other;
        if (!family.type().hasSumAndCount() || !isOther) {
            return sum(stored, gains, GaugeMode.SUM, Increment.Origin.EXPORT);
        }
        if (Distributions.hasBuckets(gains)) {
            if (stored != null && (shared == null || shared.holdersOf(other).size() <= 1)) {
                entry.work().spendExcused(EntryWork.Kind.TOTALS, stored.byteCount() / 8, 0);
                return sum(
                        new GroupFamily(
                                Distributions.asTheOther(stored.family()),
                                0,
                                entry.timeNanos(),
                                entry.groups().renewal()),
                        gains,
                        GaugeMode.SUM,
                        Increment.Origin.EXPORT);
            }
            warn(new Warning(Warning.Kind.NO_BUCKETS, family.name()));
        }
        return sum(stored, Distributions.asTheOther(gains), GaugeMode.SUM, Increment.Origin.EXPORT);
    }

    private boolean isLevel(MetricFamily family) {
        return family.type() == MetricType.COUNTER
                && levels.stream()
                        .anyMatch(level -> level.contains("*")
                                ? Aggregation.matches(level, family.name())
                                : level.equals(family.name()));
    }

    private GroupFamily replace(@Nullable GroupFamily stored, PlacedPoints latest) throws NotAddableException {
        values.add(latest, Temporality.CURRENT);
        MetricFamily family = latest.family();
        GaugeMode mode = Increments.modeOf(family, aggregation, totals::spend);
        if (mode == GaugeMode.SUM) {
            ExportingProcess sent = export.process().orElseThrow();
            if (sent.name() == 0 && sent.keys().byTime() == 0) {
                warn(new Warning(Warning.Kind.AMBIGUOUS, family.name()));
            }
            return sum(
                    stored,
                    new LevelSums(tables, entry.timeNanos(), this::warn).of(match.process(), latest, aggregation),
                    GaugeMode.LAST,
                    Increment.Origin.LEVEL);
        }
        MetricFamily.Builder present = new MetricFamily.Builder();
        MetricFamily.Builder ended = new MetricFamily.Builder();
        byte[] noValue = ExportedFamily.noValue();
        for (MetricCursor point = family.cursor(); point.nextMetric(); ) {
            (Arrays.equals(point.value(), noValue) ? ended : present).add(point);
        }
        GroupFamily rest = stored;
        if (stored != null && ended.byteCount() > 0 && mode == GaugeMode.LAST) {
            rest = stored.with(totals.seriesOf(stored)
                    .without(storedAmong(stored, ended.build(family.metadata())), totals::spend));
        }
        return sum(rest, present.build(family.metadata()), mode, Increment.Origin.LEVEL);
    }

    private SeriesTree storedAmong(@Nullable GroupFamily stored, MetricFamily sent) {
        return totals.seriesOf(stored).among(increment(sent, GaugeMode.LAST).family(), totals::spend);
    }

    private GroupFamily sum(@Nullable GroupFamily stored, MetricFamily family, GaugeMode mode, Increment.Origin origin)
            throws NotAddableException {
        return totals.add(stored, increment(family, mode), origin, this::warn);
    }

    private Increment increment(MetricFamily family, GaugeMode mode) {
        return Increments.relabelled(new Increment(family, mode, false), aggregation, totals::spend);
    }

    /** Also records the process and the warnings. */
    @Override
    public void finish(boolean isRefused) {
        entry.groups().markExported(Objects.requireNonNull(entry.groups().group(key)));
        Run run = values.run(entry.timeNanos(), export.source(), entry.format().judgesUnsentCounters())
                .on(entry.format().keepsHosts() ? export.process().orElseThrow().host() : "");
        match.slots().remember(tables, match);
        if (match.isInDoubt()) {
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
        senders.finish(export);
    }
}
