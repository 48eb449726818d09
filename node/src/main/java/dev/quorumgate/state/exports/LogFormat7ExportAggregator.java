package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates an OTLP export as in log format 7, which does not track processes and treats each export as a run.
 * Single-use.
 */
final class LogFormat7ExportAggregator implements ExportAggregator {
    private final EntryContext entry;
    private final Totals totals;
    private final SendersDelta senders;
    private final Command.Export export;
    private final GroupingKey key;
    private final Aggregation aggregation;

    /** Creates an aggregator for the totals in the group {@code key}. */
    LogFormat7ExportAggregator(
            EntryContext entry, Command.Export export, SendersDelta senders, GroupingKey key, Aggregation aggregation) {
        this.entry = entry;
        this.totals = entry.totals();
        this.senders = senders;
        this.export = export;
        this.key = key;
        this.aggregation = aggregation;
    }

    @Override
    public boolean isAdmitted() {
        return true;
    }

    @Override
    public void renewProcess() {} // no export lacks room

    @Override
    public GroupFamily add(@Nullable GroupFamily stored, ExportSlice slice) throws NotAddableException {
        return totals.add(
                stored,
                slice.toIncrement(toDeltas(slice), aggregation, totals::spendWork),
                Increment.Origin.EXPORT,
                warning -> {});
    }

    private MetricFamily toDeltas(ExportSlice slice) throws NotAddableException {
        totals.spendWork(slice.positions().size());
        MetricFamily family = slice.toFamily();
        if (slice.metric().temporality() != Temporality.CUMULATIVE) {
            return family;
        }
        MetricFamily.Builder deltas = new MetricFamily.Builder();
        MetricCursor point = family.cursor();
        for (int i = 0; point.nextMetric(); i++) {
            try {
                deltas.add(
                        point,
                        computeDelta(
                                slice.metric().streams().get(slice.positions().get(i)), point.value()));
            } catch (NotAddableException e) {
                throw e.withSeries(family.name(), point.labels());
            }
        }
        return deltas.build(family.metadata());
    }

    /** Returns the amount that a cumulative value adds to its total, which is zero for a retried or delayed point. */
    private byte[] computeDelta(StreamIds stream, byte[] fields) throws NotAddableException {
        Metric previous = senders.readLastValue(stream, fields.length);
        Metric value = CumulativeToDelta.decodeValue(fields);
        if (previous == null
                ? senders.baselineIfEvicted(stream, value, 0)
                : !CumulativeToDelta.hasHigherCount(value, previous)) {
            return CumulativeToDelta.computeDelta(value, value).toByteArray();
        }
        senders.putLastValue(stream, value);
        return previous == null
                ? fields
                : CumulativeToDelta.computeDelta(previous, value).toByteArray();
    }

    /** Returns all dropped points: in format 7, invalid points and points from evicted senders also fail the job. */
    @Override
    public RefusedPoints selectPointsThatFailJob(RefusedPoints refused, RefusedPoints lost) {
        return export.refused().plus(lost);
    }

    @Override
    public void finish(boolean hasFailed) {
        senders.flush(export.id(), export.senderBytesMax());
        Group group = Objects.requireNonNull(entry.groups().group(key));
        entry.groups().markExported(group);
        if (hasFailed) {
            recordRefusal();
        } else if (!export.isContinuation() || group.runs().lastPushFailure().isEmpty()) {
            entry.runRecorder().recordPush(export.asPush(key, export.families()), key);
        }
    }

    /**
     * Records a refused run without its reason. The message must stay out of the state hash, so only the group's
     * failure holds it.
     */
    private void recordRefusal() {
        entry.history().recordRun(key);
        entry.history().clearRefusal(key);
        Group group = Objects.requireNonNull(entry.groups().group(key));
        Run refusal = Run.ofPush(Run.Kind.REFUSED, entry.timeNanos(), 0, "", export.source());
        entry.groups()
                .setRuns(
                        group,
                        entry.runRecorder().updateRunTimes(key, group.runs()).with(refusal));
    }

    @Override
    public List<Warning> warnings() {
        return List.of();
    }
}
