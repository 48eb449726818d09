package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.senders.KnownProcess;
import dev.quorumgate.state.senders.SendTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Compares an OTLP export's data points with earlier points from the same process or its parent. Single-use. */
final class ProcessPoints {

    /** The tolerated clock skew. A data point dated further in the future does not block later points. */
    static final long CLOCK_SKEW_NANOS_MAX = Duration.ofMinutes(5).toNanos();

    private final ProcessTables tables;
    private final ProcessMatch match;
    private final KnownProcess process;
    private final long nowNanos;
    private final Consumer<Warning> warnings;
    private final ProcessProgress progress = new ProcessProgress();

    /**
     * The new stream with the latest start time. It represents all of the export's streams in the check for a shifting
     * start time.
     */
    private @Nullable DataPointKey newestStream;

    private String newestMetricName = "";

    ProcessPoints(EntryContext entry, ProcessTables tables, ProcessMatch match, Consumer<Warning> warnings) {
        this.tables = tables;
        this.match = match;
        this.process = match.process();
        this.nowNanos = entry.timeNanos();
        this.warnings = warnings;
    }

    ProcessProgress progress() {
        return progress;
    }

    /** Returns the family with a sum of zero in each histogram or summary that has no sum. */
    static MetricFamily fillMissingSums(MetricFamily family) {
        if (!family.type().hasSumAndCount()) {
            return family;
        }
        MetricFamily.Builder result = new MetricFamily.Builder();
        for (MetricCursor point = family.cursor(); point.nextMetric(); ) {
            result.add(
                    point,
                    CumulativeToDelta.fillMissingSum(
                                    CumulativeToDelta.decodeValue(point.value()), Metric.getDefaultInstance())
                            .toByteArray());
        }
        return result.build(family.metadata());
    }

    /** Records a stream whose first value counts in full, for {@link #warnIfStartTimeShifted}. */
    void recordNewStream(DataPointKey pointKey, Metric value, String name) {
        if (CumulativeToDelta.hasPositiveCount(value) && (newestStream == null || isNewer(pointKey, newestStream))) {
            newestStream = pointKey;
            newestMetricName = name;
        }
    }

    /**
     * Returns whether the first stream started later. The series ID breaks ties, because points are unordered and the
     * next export must select the same series.
     */
    private static boolean isNewer(DataPointKey pointKey, DataPointKey other) {
        return pointKey.startNanos() != other.startNanos()
                ? pointKey.startNanos() > other.startNanos()
                : pointKey.seriesHash() < other.seriesHash();
    }

    /**
     * Warns if the export restarts a series that the previous export also started, which indicates a shifting start
     * time.
     */
    void warnIfStartTimeShifted(String job) {
        DataPointKey pointKey = newestStream;
        if (pointKey == null) {
            return;
        }
        ExportingProcess exporter = match.exporter();
        ProcessTables.Table<Long, LastStreamStart> starts = tables.openLastStreamStarts(job, pointKey);
        if (starts.get(exporter.resourceHash())
                .filter(last -> last.hasStartTimeShifted(pointKey, exporter))
                .isPresent()) {
            warnings.accept(new Warning(Warning.Kind.MOVING_START, newestMetricName));
        }
        starts.put(
                exporter.resourceHash(),
                new LastStreamStart(exporter.resourceHash(), pointKey.startNanos(), pointKey.timeNanos()));
    }

    /**
     * Returns the IDs under which a point's stream is stored. The stream may have been stored before its process was
     * tracked, as in format 7.
     */
    StreamIds resolveStream(DataPointKey pointKey) {
        StreamIds sentStream = match.exporter().streamIdsOf(pointKey);
        StreamIds processStream = StreamIds.of(process.resource(), process.isNamed(), pointKey);
        return processStream.equals(sentStream) || tables.hasValue(processStream) || !tables.hasValue(sentStream)
                ? processStream
                : sentStream;
    }

    /** Returns whether a stream's first value is from before the stream began, so that only later increases count. */
    boolean predatesStream(DataPointKey pointKey, Metric value, Consumer<Warning.Kind> warn) {
        if (pointKey.startNanos() == pointKey.timeNanos()
                && match.exporter().has(Trait.MARKS_UNKNOWN_STARTS)
                && CumulativeToDelta.hasPositiveCount(value)) {
            warn.accept(Warning.Kind.UNKNOWN_START);
            return true;
        }
        return !match.startsRun() && tables.wasLastValueMetric(process, pointKey); // until the rules changed
    }

    /** Returns a stream's value in the process from which this one may have been forked. */
    Optional<Metric> findParentValue(DataPointKey pointKey) {
        return process.parent() == 0
                ? Optional.empty()
                : tables.findStreamValue(StreamIds.of(process.parent(), process.isNamed(), pointKey));
    }

    /** Returns whether a stream's first value is known to include the value of the process's parent. */
    boolean isInherited(Metric parentValue, Metric value, Consumer<Warning.Kind> warn) {
        // A process never reports less than it inherited, so a zero on either side means that nothing was inherited.
        if (!CumulativeToDelta.hasPositiveCount(parentValue) || !CumulativeToDelta.hasPositiveCount(value)) {
            return false;
        }
        boolean isProven = match.hasMatchingParentPid() && !CumulativeToDelta.hasHigherCount(parentValue, value);
        warn.accept(isProven ? Warning.Kind.FORKED : Warning.Kind.SHARED_START);
        return isProven;
    }

    static Metric computeIncrease(Metric previous, Metric value, Consumer<Warning.Kind> warn)
            throws NotAddableException {
        if (!CumulativeToDelta.hasHigherCount(value, previous)) {
            return CumulativeToDelta.computeDelta(value, value);
        }
        try {
            return CumulativeToDelta.computeDelta(previous, value);
        } catch (NotAddableException e) {
            warn.accept(Warning.Kind.FELL);
            return CumulativeToDelta.countAndSumDelta(previous, value);
        }
    }

    /** Converts deltas to last values, by accumulating everything that the run has sent for each series. */
    KeyedPoints accumulateDeltas(KeyedPoints deltas, LongConsumer work) throws NotAddableException {
        progress.observeDeltas(deltas.family());
        ProcessTables.Table<DataPointKey, Metric> sums = tables.openAccumulatedDeltas(process);
        MetricFamily.Builder lastValues = new MetricFamily.Builder();
        MetricCursor point = deltas.family().cursor();
        for (int i = 0; point.nextMetric(); i++) {
            DataPointKey pointKey = deltas.keys().get(i);
            Metric sum = CumulativeToDelta.addDelta(
                    deltas.family().type(), sums.get(pointKey), CumulativeToDelta.decodeValue(point.value()), work);
            work.accept(sum.getSerializedSize());
            sums.put(pointKey, sum);
            lastValues.add(point, sum.toByteArray());
        }
        return new KeyedPoints(lastValues.build(deltas.family().metadata()), deltas.keys());
    }

    /**
     * Records and returns the gauge points that no newer point from the process has superseded. Two exports can have
     * the same timestamp.
     *
     * @param keepsDuplicates true to include a point that equals the last recorded point
     */
    KeyedPoints acceptLatestGaugePoints(KeyedPoints points, boolean keepsDuplicates) {
        ProcessTables.Table<DataPointKey, LastGaugePoint> lastValues = tables.openLastGaugePoints(process);
        MetricFamily.Builder latest = new MetricFamily.Builder();
        List<DataPointKey> pointKeys = new ArrayList<>();
        MetricCursor point = points.family().cursor();
        boolean isAnonymous =
                match.exporter().keys().byTime() == 0 && match.exporter().nameHash() == 0;
        for (int i = 0; point.nextMetric(); i++) {
            DataPointKey pointKey = points.keys().get(i);
            Optional<LastGaugePoint> previous = lastValues.get(pointKey);
            LastGaugePoint next =
                    new LastGaugePoint(tables.sendTimeOf(pointKey.timeNanos()), (int) Hash64.of(point.value()));
            SendTime previousTime = previous.map(LastGaugePoint::time).orElse(SendTime.NONE);
            boolean isLate = previousTime.nanosForSameSender(next.time()) > pointKey.timeNanos()
                    && !(match.startsRun() && previousTime.nanos() > nowNanos + CLOCK_SKEW_NANOS_MAX);
            if (isLate && isAnonymous) {
                warnings.accept(
                        new Warning(Warning.Kind.AMBIGUOUS, points.family().name()));
            }
            if (!isLate
                    && (keepsDuplicates
                            || match.startsRun()
                            || previous.filter(next::isRepeatedBy).isEmpty())) {
                if (previous.filter(old -> old.valueHash() == next.valueHash()).isEmpty()) {
                    progress.observeChange(points.family());
                }
                lastValues.put(pointKey, next);
                latest.add(point);
                pointKeys.add(pointKey);
            }
        }
        return new KeyedPoints(latest.build(points.family().metadata()), pointKeys);
    }
}
