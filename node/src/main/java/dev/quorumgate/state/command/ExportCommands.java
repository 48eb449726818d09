package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.NotAddableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Prepares the data points of one OTLP resource for the Raft log, applying the grouping labels and checks of
 * {@link PushCommands}. A large export is split into chunks, so that each command is cheap to apply. Single-use.
 *
 * <p>A chunk has up to {@link #PART_POINTS_MAX} points or {@link #PART_VALUE_BYTES_MAX} bytes of values.
 */
public final class ExportCommands {
    private static final int PART_POINTS_MAX = 1000;
    private static final int PART_VALUE_BYTES_MAX = 64 << 10;

    private final GroupingKey key;
    private final ExportingProcess process;
    private final PushPolicy rules;
    private final PushCommands validator;
    private final List<List<Command.Points>> chunks = new ArrayList<>();

    /** The hashes of the points so far. They are comparable, so that lookups stay fast when hash codes collide. */
    private final Set<Long> seenPoints = new HashSet<>();

    private final List<Warning> warnings = new ArrayList<>();
    private RefusedPoints refused = RefusedPoints.NONE;

    // The remaining capacity of the last chunk.
    private int pointsLeft;
    private int bytesLeft;

    /** A split export: the metrics for each {@link Command.Export}, and the points that were rejected. */
    public record ChunkedExport(List<List<Command.Points>> chunks, RefusedPoints refused, List<Warning> warnings) {}

    private ExportCommands(GroupingKey key, ExportingProcess process, PushPolicy rules) {
        this.process = process;
        this.key = key;
        this.rules = rules;
        this.validator = PushCommands.forDataPoints(key, rules);
    }

    public static ChunkedExport splitIntoChunks(
            GroupingKey key, ExportingProcess process, List<ExportedFamily> families, PushPolicy rules) {
        long points =
                families.stream().mapToLong(family -> family.points().size()).sum();
        try {
            PushSizeCheck.checkSeriesCount(points, rules.pushLimits());
        } catch (LimitExceededException e) {
            return new ChunkedExport(List.of(), RefusedPoints.NONE.plus(points, e.reason()), List.of());
        }
        ExportCommands commands = new ExportCommands(key, process, rules);
        families.stream().map(commands::renameIfReserved).forEachOrdered(commands::add);
        return new ChunkedExport(commands.chunks, commands.refused, commands.warnings);
    }

    private ExportedFamily renameIfReserved(ExportedFamily family) {
        validator.checkFamilyName(family.metadata(), other -> null);
        return validator.takeErrors().isPresent()
                        || PushTimeGauges.isReservedName(family.metadata().name())
                ? new ExportedFamily(
                        ReservedNameRewriter.addExportedPrefix(family.metadata()),
                        family.temporality(),
                        family.isUpDownCounter(),
                        family.points())
                : family;
    }

    private void add(ExportedFamily family) {
        List<ExportedFamily.Point> points = mergeEqualPoints(family);
        addToChunks(
                family,
                validatePoints(family, points),
                points.size() < family.points().size());
    }

    /**
     * Adds up the points of a sum that differ only in their values, as after a collector has deleted an attribute. A
     * cumulative point with another start time is a stream of its own.
     */
    private List<ExportedFamily.Point> mergeEqualPoints(ExportedFamily family) {
        boolean isCumulative = family.temporality() == ExportedFamily.Temporality.CUMULATIVE;
        if (family.points().size() == 1 || !(isCumulative || family.isUpDownCounter())) {
            return family.points();
        }
        Map<Long, ExportedFamily.Point> byKey = new LinkedHashMap<>();
        for (ExportedFamily.Point point : family.points()) {
            DataPointKey pointKey = point.key();
            long stream = Hash64.mix(pointKey.seriesHash(), isCumulative ? pointKey.startNanos() : 0);
            byKey.merge(
                    Hash64.mix(stream, pointKey.timeNanos()), point, (first, second) -> merge(family, first, second));
        }
        return List.copyOf(byKey.values());
    }

    private ExportedFamily.Point merge(ExportedFamily family, ExportedFamily.Point first, ExportedFamily.Point second) {
        ExportedFamily.Point older = first.key().startNanos() <= second.key().startNanos() ? first : second;
        if (Arrays.equals(first.metric().value(), ExportedFamily.staleMarker())) {
            return second;
        }
        if (Arrays.equals(second.metric().value(), ExportedFamily.staleMarker())) {
            return first;
        }
        try {
            byte[] sum = CumulativeToDelta.addParts(
                    family.metadata().type(),
                    first.metric().value(),
                    second.metric().value());
            return new ExportedFamily.Point(
                    new PushedMetric(first.metric().labels(), sum, Optional.empty(), true), older.key());
        } catch (NotAddableException e) {
            refused = refused.plus(
                    1,
                    Reason.of(
                            "the metric %s has several points for one series, which cannot be added: %s",
                            ReasonParts.metric(family.metadata().name()), e.reason()));
            return first;
        }
    }

    /** Returns the valid points, sorted by their stored labels. */
    private List<ExportedFamily.Point> validatePoints(ExportedFamily family, List<ExportedFamily.Point> points) {
        String name = family.metadata().name();
        List<ExportedFamily.Point> valid = new ArrayList<>();
        for (ExportedFamily.Point point : points) {
            PushedFamily singlePoint = new PushedFamily(family.metadata(), List.of(point.metric()));
            try {
                PushSizeCheck.check(key, List.of(singlePoint), rules.pushLimits());
                PushedMetric labelled = validator.labelAndValidate(
                        singlePoint,
                        ReservedNameRewriter.renameReservedLabels(point.metric(), singlePoint.type(), key));
                if (warnings.isEmpty() && isDuplicate(family, labelled, point.key())) {
                    warnings.add(new Warning(Warning.Kind.SAME_SERIES, name));
                }
                validator
                        .takeErrors()
                        .ifPresentOrElse(
                                reason -> refused = refused.plus(1, reason),
                                () -> valid.add(new ExportedFamily.Point(labelled, point.key())));
            } catch (LimitExceededException e) {
                refused = refused.plus(1, e.reason());
            }
        }
        valid.sort(Comparator.comparing(ExportedFamily.Point::metric, PushedMetric.EXPOSITION_ORDER));
        return valid;
    }

    /** Returns whether an earlier point hides this one. Only gauges do, because all other points are added up. */
    private boolean isDuplicate(ExportedFamily family, PushedMetric labelled, DataPointKey pointKey) {
        return family.temporality() == ExportedFamily.Temporality.CURRENT
                && !family.isUpDownCounter()
                && !seenPoints.add(
                        Hash64.mix(Label.seriesId(family.metadata().name(), labelled.labels()), pointKey.timeNanos()));
    }

    private void addToChunks(ExportedFamily family, List<ExportedFamily.Point> sorted, boolean hasMergedPoints) {
        for (int next = 0; next < sorted.size(); ) {
            if (pointsLeft == 0 || bytesLeft <= 0) {
                chunks.add(new ArrayList<>());
                pointsLeft = PART_POINTS_MAX;
                bytesLeft = PART_VALUE_BYTES_MAX;
            }
            MetricFamily.Builder metrics = new MetricFamily.Builder();
            List<StreamIds> streams = new ArrayList<>();
            List<DataPointKey> pointKeys = new ArrayList<>();
            for (; next < sorted.size() && pointsLeft > 0 && bytesLeft > 0; next++, pointsLeft--) {
                PushedMetric metric = sorted.get(next).metric();
                metrics.add(metric.labels(), metric.value());
                bytesLeft -= metric.value().length;
                pointKeys.add(sorted.get(next).key());
                if (family.temporality() == ExportedFamily.Temporality.CUMULATIVE) {
                    streams.add(process.streamIdsOf(sorted.get(next).key()));
                }
            }
            chunks.get(chunks.size() - 1)
                    .add(new Command.Points(
                            metrics.build(family.metadata()),
                            family.temporality(),
                            streams,
                            pointKeys,
                            family.isUpDownCounter(),
                            hasMergedPoints));
        }
    }
}
