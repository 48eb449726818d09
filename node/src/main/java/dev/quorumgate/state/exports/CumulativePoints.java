package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.senders.Lanes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how much of each cumulative data point is new, by comparing it with the {@link Lanes} of its writer. The
 * constants are part of the log format.
 */
record CumulativePoints(ProcessExport.Context context) {
    private static final long MILLISECOND = 1_000_000;

    /** Returns what the points add to their totals. A retried or delayed point adds zero. */
    MetricFamily toDeltas(Command.Points metric, KeyedPoints sent) throws NotAddableException {
        MetricFamily family = sent.family();
        boolean isDelta = metric.temporality() == Temporality.DELTA;
        if (isDelta && family.type() != MetricType.SUMMARY) {
            return ProcessPoints.fillMissingSums(family);
        }
        MetricFamily.Builder deltas = new MetricFamily.Builder();
        MetricCursor point = family.cursor();
        for (int i = 0; point.nextMetric(); i++) {
            deltas.add(point, toDelta(metric, sent.keys().get(i), point.value()).toByteArray());
        }
        return deltas.build(family.metadata());
    }

    private Metric toDelta(Command.Points metric, DataPointKey pointKey, byte[] fields) throws NotAddableException {
        String name = metric.family().name();
        Consumer<Warning.Kind> warn = kind -> context.warnings().accept(new Warning(kind, name));
        Metric value = CumulativeToDelta.decodeValue(fields);
        context.senders().chargeForDecoding(fields.length);
        StreamIds stream = context.points().resolveStream(pointKey);
        Lanes.Fall fall = metric.hasMergedPoints()
                ? Lanes.Fall.MISSING_PART
                : pointKey.startNanos() == 0 ? Lanes.Fall.RESTART : Lanes.Fall.RESET_OR_FORK;
        if (value.hasSummary() && !context.tables().hasValue(stream) && isSummaryDelta(metric, pointKey, value)) {
            return CumulativeToDelta.fillMissingSum(value, Metric.getDefaultInstance());
        }
        ProcessMatch match = context.match();
        Lanes lanes = openLanes(
                stream,
                match.isNewerThanStored(pointKey)
                        ? pointKey.timeNanos() - MILLISECOND
                        : match.process().timeNanos());
        if (lanes.isEmpty()) {
            Metric first = CumulativeToDelta.fillMissingSum(value, Metric.getDefaultInstance());
            SendersDelta.Eviction eviction = context.senders()
                    .checkEviction(stream, first, match.process().evictedExportNanos());
            if (eviction != SendersDelta.Eviction.DELAYED) {
                lanes.advance(first, pointKey.timeNanos(), fall);
            }
            Metric counted = eviction == SendersDelta.Eviction.NONE ? findInheritedValue(pointKey, first, warn) : first;
            if (counted == null) {
                context.points().recordNewStream(pointKey, first, name);
            }
            return subtract(counted, first, warn);
        }
        if (match.startsRun()
                && !match.process().isNamed()
                && pointKey.startNanos() != 0
                && pointKey.startNanos() % MILLISECOND == 0) {
            warn.accept(Warning.Kind.AMBIGUOUS); // another process started this series in the same millisecond
        }
        Lanes.Step step = lanes.advance(value, pointKey.timeNanos(), fall);
        if (step.mayBeFork()) {
            warn.accept(Warning.Kind.FELL);
        }
        return subtract(step.base(), value, warn);
    }

    private Lanes openLanes(StreamIds stream, long assumedNanos) {
        SendersDelta senders = context.senders();
        return new Lanes(senders.openSenderRow(stream), stream.id(), assumedNanos, senders::chargeForDecoding);
    }

    private static Metric subtract(@Nullable Metric counted, Metric value, Consumer<Warning.Kind> warn)
            throws NotAddableException {
        return counted == null
                ? CumulativeToDelta.fillMissingSum(value, Metric.getDefaultInstance())
                : ProcessPoints.computeIncrease(counted, CumulativeToDelta.fillMissingSum(value, counted), warn);
    }

    /**
     * Returns whether a summary point is a delta. Summaries have no temporality field, and the receiving node assumes a
     * delta if a point covers an aligned interval. A second point with the same start time disproves that, and the
     * first then begins the stream.
     */
    private boolean isSummaryDelta(Command.Points metric, DataPointKey pointKey, Metric value) {
        boolean isAligned = metric.temporality() == Temporality.DELTA;
        ProcessTables.Table<DataPointKey, AlignedPoint> aligned =
                context.tables().openAlignedSummaries(context.match().process());
        Optional<AlignedPoint> first = aligned.get(pointKey)
                .filter(last -> last.startNanos == pointKey.startNanos() && last.timeNanos != pointKey.timeNanos());
        if (first.isPresent()) {
            openLanes(context.points().resolveStream(pointKey), 0)
                    .advance(first.get().value, first.get().timeNanos, Lanes.Fall.RESET_OR_FORK);
        } else if (isAligned) {
            aligned.put(pointKey, new AlignedPoint(pointKey.startNanos(), pointKey.timeNanos(), value));
        }
        return isAligned && first.isEmpty();
    }

    /** The last summary point of a series that was added as a delta. */
    record AlignedPoint(long startNanos, long timeNanos, Metric value) {
        static AlignedPoint decode(byte[] encoded) {
            ByteBuffer in = ByteBuffer.wrap(encoded);
            byte[] value = Arrays.copyOfRange(encoded, 2 * Long.BYTES, encoded.length);
            return new AlignedPoint(in.getLong(), in.getLong(), CumulativeToDelta.decodeValue(value));
        }

        byte[] encode() {
            return ByteBuffer.allocate(2 * Long.BYTES + value.getSerializedSize())
                    .putLong(startNanos)
                    .putLong(timeNanos)
                    .put(value.toByteArray())
                    .array();
        }
    }

    /** Returns the part of a stream's first value that this process did not count itself, or null if there is none. */
    private @Nullable Metric findInheritedValue(DataPointKey pointKey, Metric value, Consumer<Warning.Kind> warn) {
        ProcessPoints points = context.points();
        return points.predatesStream(pointKey, value, warn)
                ? value
                : points.findParentValue(pointKey)
                        .filter(parentValue -> points.isInherited(parentValue, value, warn))
                        .orElse(null);
    }
}
