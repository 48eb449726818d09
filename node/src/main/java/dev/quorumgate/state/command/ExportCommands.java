package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.model.Warning;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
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
    private final Set<Object> seenPoints = new HashSet<>();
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
            return new ChunkedExport(
                    List.of(), RefusedPoints.NONE.plus(points, String.valueOf(e.getMessage())), List.of());
        }
        ExportCommands commands = new ExportCommands(key, process, rules);
        families.stream()
                .map(commands::renameIfReserved)
                .forEachOrdered(family -> commands.addToChunks(family, commands.validatePoints(family)));
        return new ChunkedExport(commands.chunks, commands.refused, commands.warnings);
    }

    private ExportedFamily renameIfReserved(ExportedFamily family) {
        validator.checkFamilyName(family.metadata(), other -> null);
        return validator.takeErrors().isPresent()
                        || PushTimeGauges.isReservedName(family.metadata().name())
                ? new ExportedFamily(
                        ReservedNameRewriter.addExportedPrefix(family.metadata()),
                        family.temporality(),
                        family.points())
                : family;
    }

    /** Validates a family's data points, and returns the valid points sorted by their stored labels. */
    private List<ExportedFamily.Point> validatePoints(ExportedFamily family) {
        String name = family.metadata().name();
        List<ExportedFamily.Point> valid = new ArrayList<>();
        for (ExportedFamily.Point point : family.points()) {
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
                refused = refused.plus(1, String.valueOf(e.getMessage()));
            }
        }
        valid.sort(Comparator.comparing(ExportedFamily.Point::metric, PushedMetric.EXPOSITION_ORDER));
        return valid;
    }

    /** Returns whether an earlier point hides this one. Deltas are all added, so they hide nothing. */
    private boolean isDuplicate(ExportedFamily family, PushedMetric labelled, DataPointKey pointKey) {
        return switch (family.temporality()) {
            case CURRENT ->
                !seenPoints.add(List.<Object>of(family.metadata().name(), labelled.labels(), pointKey.timeNanos()));
            case CUMULATIVE -> !seenPoints.add(pointKey);
            default -> false;
        };
    }

    private void addToChunks(ExportedFamily family, List<ExportedFamily.Point> sorted) {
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
                            metrics.build(family.metadata()), family.temporality(), streams, pointKeys));
        }
    }
}
