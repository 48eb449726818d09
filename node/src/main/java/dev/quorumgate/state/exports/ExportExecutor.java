package dev.quorumgate.state.exports;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.PushTransaction;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds the data points of an OTLP export to their totals. If the points are rejected as a whole, they are split
 * recursively so that as many as possible are stored. Single-use.
 */
public final class ExportExecutor {
    /**
     * The number of work units after which a metric's points are no longer bisected to isolate an invalid point. Part
     * of the log format.
     */
    private static final long SEARCH_STEPS_MAX = EntryWorkLimiter.COMMAND_UNITS / 2;

    private static final String EVICTED_SENDER_MESSAGE =
            "their process started before one that the cluster has forgotten, so they may have counted already."
                    + " Raise --otlp.sender-memory, send deltas, or check the clock of the sender";

    private static final Refusal NO_ROOM =
            new Refusal(Outcome.Cause.LIMIT, Reason.ofPublic(Outcome.SendersFull.REASON));

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Totals totals;
    private final SendersDelta senders;
    private final Command.Export export;
    private final Aggregation aggregation;
    private final List<MetricFamily> families;
    private final GroupingKey key;

    private final ExportAggregator aggregator;

    private RefusedPoints refused = RefusedPoints.NONE;
    private Outcome.Cause cause = Outcome.Cause.INCONSISTENT;
    private boolean hasStored;
    private long pointsWithoutRoom;

    private ExportExecutor(EntryContext entry, Caller caller, Command.Export export) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.senders = new SendersDelta(
                entry.history(), entry.workMeter(), export.key().job(), entry.timeNanos());
        this.export = export;
        this.aggregation = delta.aggregationOf(export.key()).orElse(Aggregation.DEFAULT);
        this.families = export.families();
        GroupingKey totalsKey = totals.resolveTotalsKey(export.key(), aggregation);
        this.key = aggregation.droppedLabels().contains("instance")
                ? totalsKey
                : totals.adjustKeyToSeries(totalsKey, families);
        this.aggregator =
                entry.format().supportsProcessTracking() && export.process().isPresent()
                        ? new ProcessExport(entry, caller, export, senders, key, aggregation)
                        : new LogFormat7ExportAggregator(entry, export, senders, key, aggregation);
    }

    public static Outcome apply(EntryContext entry, Caller caller, Command.Export export) {
        GroupsDelta delta = entry.groups();
        Optional<Reason> keyLengthError = delta.checkKeyLength(export.key());
        if (keyLengthError.isPresent()) {
            return new Outcome.Rejected(Outcome.Cause.TOO_LARGE, keyLengthError.get(), 0);
        }
        if (export.id() != 0 && entry.history().senders().byId().get(export.id()) != null) {
            return Outcome.ACCEPTED;
        }
        if (!delta.rules()
                .document()
                .resourceLabelsOf(export.key().job(), delta.matcher())
                .equals(export.resourceLabels())) {
            return new Outcome.RulesOutdated();
        }
        return new ExportExecutor(entry, caller, export).apply();
    }

    private Outcome apply() {
        if (!aggregator.isAdmitted()) {
            return new Outcome.SendersFull();
        }
        families.forEach(family -> entry.workMeter().raiseLimitFor(family, true));
        List<Command.Points> metrics = new ArrayList<>(export.metrics());
        if (entry.format().sortsExportedMetrics()) {
            // All slices share one sequence number, so of two clashing names, the one that sorts first is exposed.
            metrics.sort(Comparator.comparing(metric -> metric.family().name(), CodePointOrder.INSTANCE));
        }
        storeOrSplit(metrics.stream().map(ExportSlice::of).toList());
        cause = refused.isEmpty() ? Outcome.Cause.LIMIT : cause;
        // A retry of deltas would be ignored as a duplicate, and a retry would hide the loss of other points.
        boolean mustRetry =
                pointsWithoutRoom > 0 && export.id() == 0 && refused.isEmpty() && senders.skippedPointCount() == 0;
        refused = refused.plus(mustRetry ? 0 : pointsWithoutRoom, NO_ROOM.reason());
        RefusedPoints lost = refused.plus(senders.skippedPointCount(), Reason.ofPublic(EVICTED_SENDER_MESSAGE));
        RefusedPoints failedPoints = aggregator.selectPointsThatFailJob(refused, lost);
        if (!failedPoints.isEmpty() && delta.group(key) != null) {
            delta.recordFailure(
                    key,
                    new Group.Failure(entry.timeNanos(), failedPoints.toReason(), export.source()),
                    caller.sequence());
        }
        if (hasStored) {
            aggregator.finish(!failedPoints.isEmpty());
        } else if (pointsWithoutRoom > 0) {
            aggregator.renewProcess();
        }
        if (mustRetry) {
            return new Outcome.SendersFull();
        }
        List<Warning> warnings = aggregator.warnings();
        return lost.isEmpty() && warnings.isEmpty()
                ? Outcome.ACCEPTED
                : new Outcome.Exported(lost, cause, senders.skippedPointCount(), warnings);
    }

    @SuppressWarnings("ReferenceEquality")
    private void storeOrSplit(List<ExportSlice> slices) {
        Refusal refusal = tryStore(slices);
        if (refusal == NO_ROOM && slices.size() == 1) {
            pointsWithoutRoom += slices.get(0).positions().size();
            senders.discardAndRenew();
            return;
        }
        senders.commitOrDiscard(refusal == null);
        if (refusal == null) {
            hasStored = true;
        } else if (slices.size() > 1) {
            storeOrSplit(slices.subList(0, slices.size() / 2));
            storeOrSplit(slices.subList(slices.size() / 2, slices.size()));
        } else {
            splitAndRetry(slices.get(0), refusal);
        }
    }

    /**
     * Splits a rejected slice and retries each half, so that a limit does not block existing series, and one invalid
     * series does not block the rest of its metric.
     */
    private void splitAndRetry(ExportSlice slice, Refusal refusal) {
        List<Integer> positions = slice.positions();
        List<List<Integer>> partitions = List.of();
        if (refusal.cause() == Outcome.Cause.LIMIT || refusal.cause() == Outcome.Cause.RULE_LIMIT) {
            partitions = splitExistingFromNewSeries(slice);
        } else if (positions.size() > 1 && !entry.workMeter().hasUsedUnits(SEARCH_STEPS_MAX)) {
            partitions = List.of(
                    positions.subList(0, positions.size() / 2),
                    positions.subList(positions.size() / 2, positions.size()));
        }
        if (partitions.isEmpty() || partitions.contains(List.of())) {
            cause = refused.isEmpty() ? refusal.cause() : cause;
            refused = refused.plus(positions.size(), refusal.reason());
        } else {
            partitions.forEach(
                    partition -> storeOrSplit(List.of(new ExportSlice(slice.metric(), slice.offsets(), partition))));
        }
    }

    private List<List<Integer>> splitExistingFromNewSeries(ExportSlice slice) {
        MetricFamily family = slice.toFamily();
        SeriesTree stored = totals.toSeriesTree(delta.family(key, family.name()));
        totals.spendWork(SeriesTree.workToSearch(family.metricCount(), family.byteCount()));
        List<List<Integer>> partitions = List.of(new ArrayList<>(), new ArrayList<>());
        MetricCursor point = family.cursor();
        for (int i = 0; point.nextMetric(); i++) {
            MetricFamily singleSeries =
                    new MetricFamily.Builder().addLabels(point).build(family.metadata());
            MetricCursor total = slice.toIncrement(singleSeries, aggregation, totals::spendWork)
                    .family()
                    .cursor();
            partitions
                    .get(total.nextMetric() && stored.contains(total) ? 0 : 1)
                    .add(slice.positions().get(i));
        }
        return partitions;
    }

    /**
     * Stores all slices atomically, and returns null or the reason for rejecting them. Two metrics in an export can
     * have the same name.
     */
    private @Nullable Refusal tryStore(List<ExportSlice> slices) {
        SortedMap<String, GroupFamily> written = new TreeMap<>(CodePointOrder.INSTANCE);
        try {
            for (ExportSlice slice : slices) {
                String name = slice.metric().family().name();
                GroupFamily before = written.containsKey(name) ? written.get(name) : delta.family(key, name);
                written.put(
                        name,
                        aggregator
                                .add(before, slice)
                                .with(FamilyOrigin.ofExport(slice.metric().temporality())));
            }
        } catch (NotAddableException e) {
            return Refusal.from(e);
        }
        // No later export would make up for rejected deltas.
        if (slices.stream().anyMatch(slice -> slice.metric().temporality() != Temporality.DELTA)
                && senders.exceedsRoom()) {
            return NO_ROOM;
        }
        Command.Push push = export.asPush(
                key, written.values().stream().map(GroupFamily::family).toList());
        return new PushTransaction(entry, push, caller.sequence())
                .apply(written.values().stream()
                        .filter(family -> family.metricCount() > 0)
                        .toList());
    }
}
