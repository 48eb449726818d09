package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.senders.KnownProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares an OTLP export's data points with earlier points from the same process, to convert cumulative values to
 * deltas and to drop outdated gauge values. Single-use.
 */
final class ProcessPoints {

    /** The tolerated clock skew. A data point dated further in the future does not block later points. */
    static final long AHEAD_NANOS_MAX = Duration.ofMinutes(5).toNanos();

    private static final long MILLISECOND = 1_000_000;

    private final SendersDelta senders;
    private final ProcessTables tables;
    private final ProcessMatch match;
    private final KnownProcess process;
    private final EntryFormat format;
    private final long nowNanos;
    private final Consumer<Warning> warnings;

    /**
     * The new stream with the latest start time. It represents all of the export's streams in the check for a shifting
     * start time.
     */
    private @Nullable DataPointKey newest;

    private String nameOfNewest = "";

    ProcessPoints(
            EntryContext entry,
            SendersDelta senders,
            ProcessTables tables,
            ProcessMatch match,
            Consumer<Warning> warnings) {
        this.format = entry.format();
        this.senders = senders;
        this.tables = tables;
        this.match = match;
        this.process = match.process();
        this.nowNanos = entry.timeNanos();
        this.warnings = warnings;
    }

    /** Returns the family with a sum of zero in each histogram or summary that has no sum. */
    static MetricFamily withSums(MetricFamily family) {
        if (!family.type().hasSumAndCount()) {
            return family;
        }
        MetricFamily.Builder whole = new MetricFamily.Builder();
        for (MetricCursor point = family.cursor(); point.nextMetric(); ) {
            whole.add(
                    point,
                    CumulativeToDelta.withSum(CumulativeToDelta.decode(point.value()), Metric.getDefaultInstance())
                            .toByteArray());
        }
        return whole.build(family.metadata());
    }

    /** Converts cumulative data points to deltas. The delta of a retried or delayed point is zero. */
    MetricFamily deltas(KeyedPoints points) throws NotAddableException {
        MetricFamily.Builder deltas = new MetricFamily.Builder();
        MetricCursor point = points.family().cursor();

        for (int i = 0; point.nextMetric(); i++) {
            deltas.add(
                    point,
                    delta(points.places().get(i), point.value(), points.family().name())
                            .toByteArray());
        }
        return deltas.build(points.family().metadata());
    }

    private Metric delta(DataPointKey place, byte[] fields, String name) throws NotAddableException {
        Consumer<Warning.Kind> warn = kind -> warnings.accept(new Warning(kind, name));
        StreamIds stream = streamOf(place);
        Metric earlier = senders.latest(stream, fields.length);
        Metric value = CumulativeToDelta.withSum(
                CumulativeToDelta.decode(fields), Objects.requireNonNullElse(earlier, Metric.getDefaultInstance()));
        if (earlier == null) {
            if (senders.isLost(stream, value, process.forgottenNanos())) {
                return CumulativeToDelta.between(value, value);
            }
            senders.remember(stream, value);
            Metric inherited = inherited(place, value, warn);
            if (inherited != null) {
                return difference(inherited, value, warn);
            }
            if (CumulativeToDelta.hasCounted(value) && (newest == null || isNewer(place, newest))) {
                newest = place;
                nameOfNewest = name;
            }
            return value;
        }
        if (format.comparesExports()
                && match.beginsRun()
                && !process.isNamed()
                && place.startNanos() != 0
                && place.startNanos() % MILLISECOND == 0) {
            warn.accept(Warning.Kind.AMBIGUOUS); // another process started this series in the same millisecond
        }
        if (CumulativeToDelta.isAhead(value, earlier)) {
            senders.remember(stream, value);
        } else if (CumulativeToDelta.isAhead(earlier, value) && match.follows(place)) {
            if (place.startNanos() == 0) { // without a start time, only a decrease reveals a restart
                senders.remember(stream, value);
                return value;
            }
            warn.accept(Warning.Kind.FELL);
        }
        return difference(earlier, value, warn);
    }

    /**
     * Returns whether the first stream started later. The series ID breaks ties, because points are unordered and the
     * next export must select the same series.
     */
    private static boolean isNewer(DataPointKey place, DataPointKey other) {
        return place.startNanos() != other.startNanos()
                ? place.startNanos() > other.startNanos()
                : place.series() < other.series();
    }

    /**
     * Warns if the export restarts a series that the previous export also started, which indicates a shifting start
     * time.
     */
    void checkStart(String job) {
        DataPointKey place = newest;
        if (place == null) {
            return;
        }
        ExportingProcess sent = match.sent();
        ProcessTables.Table<Long, LastStreamStart> starts = tables.lastStarts(job, place);
        if (starts.get(sent.resource())
                .filter(last -> last.hasMovedTo(place, sent))
                .isPresent()) {
            warnings.accept(new Warning(Warning.Kind.MOVING_START, nameOfNewest));
        }
        starts.put(sent.resource(), new LastStreamStart(sent.resource(), place.startNanos(), place.timeNanos()));
    }

    /**
     * Returns the IDs under which a point's stream is stored. The stream may have been stored before its process was
     * tracked, as in format 7.
     */
    private StreamIds streamOf(DataPointKey place) {
        StreamIds sent = match.sent().streamOf(place);
        StreamIds own = StreamIds.of(process.resource(), process.isNamed(), place);
        return own.equals(sent) || tables.hasValue(own) || !tables.hasValue(sent) ? own : sent;
    }

    /**
     * Returns the portion of a stream's first value that this process did not count itself, or null if there is none.
     */
    private @Nullable Metric inherited(DataPointKey place, Metric value, Consumer<Warning.Kind> warn) {
        if (place.startNanos() == place.timeNanos()
                && match.sent().has(Trait.MARKS_UNKNOWN_STARTS)
                && CumulativeToDelta.hasCounted(value)) {
            warn.accept(Warning.Kind.UNKNOWN_START);
            return value;
        }
        if (!match.beginsRun() && tables.wasLevel(process, place)) {
            return value; // a last-value metric until the rules changed
        }
        if (process.parent() == 0) {
            return null;
        }
        Optional<Metric> ofParent = tables.valueOf(StreamIds.of(process.parent(), process.isNamed(), place));
        if (ofParent.isEmpty()) {
            return null;
        }
        if (!format.needsProofOfAFork()) {
            warn.accept(Warning.Kind.FORKED);
            return ofParent.get();
        }
        // A process never reports less than it inherited, so a zero on either side means that nothing was inherited.
        if (!CumulativeToDelta.hasCounted(ofParent.get()) || !CumulativeToDelta.hasCounted(value)) {
            return null;
        }
        boolean isProven = match.namesItsParent() && !CumulativeToDelta.isAhead(ofParent.get(), value);
        warn.accept(isProven ? Warning.Kind.FORKED : Warning.Kind.SHARED_START);
        return isProven ? ofParent.get() : null;
    }

    private static Metric difference(Metric earlier, Metric value, Consumer<Warning.Kind> warn)
            throws NotAddableException {
        if (!CumulativeToDelta.isAhead(value, earlier)) {
            return CumulativeToDelta.between(value, value);
        }
        try {
            return CumulativeToDelta.between(earlier, value);
        } catch (NotAddableException e) {
            warn.accept(Warning.Kind.FELL);
            return CumulativeToDelta.withoutBuckets(earlier, value);
        }
    }

    /** Converts deltas to last values, by accumulating everything that the run has sent for each series. */
    KeyedPoints summed(KeyedPoints deltas, LongConsumer work) throws NotAddableException {
        ProcessTables.Table<DataPointKey, Metric> sums = tables.summedDeltas(process);
        MetricFamily.Builder levels = new MetricFamily.Builder();
        MetricCursor point = deltas.family().cursor();
        for (int i = 0; point.nextMetric(); i++) {
            DataPointKey place = deltas.places().get(i);
            Metric sum = CumulativeToDelta.plus(
                    deltas.family().type(), sums.get(place), CumulativeToDelta.decode(point.value()), work);
            work.accept(sum.getSerializedSize());
            sums.put(place, sum);
            levels.add(point, sum.toByteArray());
        }
        return new KeyedPoints(levels.build(deltas.family().metadata()), deltas.places());
    }

    /**
     * Records and returns the gauge points that no newer point from the process has superseded. Two exports can have
     * the same timestamp.
     *
     * @param keepsRepeated true to include a point that equals the last recorded point
     */
    KeyedPoints latestLevels(KeyedPoints points, boolean keepsRepeated) {
        ProcessTables.Table<DataPointKey, LastGaugePoint> levels = tables.lastLevels(process);
        MetricFamily.Builder latest = new MetricFamily.Builder();
        List<DataPointKey> places = new ArrayList<>();
        MetricCursor point = points.family().cursor();
        boolean isShared = match.sent().keys().byTime() == 0 && match.sent().name() == 0;
        for (int i = 0; point.nextMetric(); i++) {
            DataPointKey place = points.places().get(i);
            Optional<LastGaugePoint> known = levels.get(place);
            LastGaugePoint next = LastGaugePoint.of(place, point.value());
            long knownNanos = known.map(LastGaugePoint::timeNanos).orElse(0L);
            boolean isLate =
                    place.timeNanos() < knownNanos && !(match.beginsRun() && knownNanos > nowNanos + AHEAD_NANOS_MAX);
            if (isLate && isShared) {
                warnings.accept(
                        new Warning(Warning.Kind.AMBIGUOUS, points.family().name()));
            }
            if (!isLate && (keepsRepeated || match.beginsRun() || !known.equals(Optional.of(next)))) {
                levels.put(place, next);
                latest.add(point);
                places.add(place);
            }
        }
        return new KeyedPoints(latest.build(points.family().metadata()), places);
    }
}
