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
 */
public final class ExportCommands {
    private static final int PART_POINTS_MAX = 1000;
    private static final int PART_VALUE_BYTES_MAX = 64 << 10;

    private final GroupingKey key;
    private final ExportingProcess process;
    private final PushRules rules;
    private final PushCommands checks;
    private final List<List<Command.Points>> parts = new ArrayList<>();
    private final Set<List<?>> levels = new HashSet<>();
    private final List<Warning> warnings = new ArrayList<>();
    private RefusedPoints refused = RefusedPoints.NONE;

    // The remaining capacity of the last chunk.
    private int pointsLeft;
    private int bytesLeft;

    /** A split export: the metrics for each {@link Command.Export}, and the points that were rejected. */
    public record Parts(List<List<Command.Points>> each, RefusedPoints refused, List<Warning> warnings) {}

    private ExportCommands(GroupingKey key, ExportingProcess process, PushRules rules) {
        this.process = process;
        this.key = key;
        this.rules = rules;
        this.checks = PushCommands.forPoints(key, rules);
    }

    public static Parts parts(
            GroupingKey key, ExportingProcess process, List<ExportedFamily> families, PushRules rules) {
        long points =
                families.stream().mapToLong(family -> family.points().size()).sum();
        try {
            PushSizeCheck.checkSeries(points, rules.push());
        } catch (LimitExceededException e) {
            return new Parts(List.of(), RefusedPoints.NONE.plus(points, String.valueOf(e.getMessage())), List.of());
        }
        ExportCommands commands = new ExportCommands(key, process, rules);
        families.stream()
                .map(commands::withFreeName)
                .forEachOrdered(family -> commands.add(family, commands.checked(family)));
        return new Parts(commands.parts, commands.refused, commands.warnings);
    }

    private ExportedFamily withFreeName(ExportedFamily family) {
        checks.checkNames(family.metadata(), other -> null);
        return checks.takeErrors().isPresent()
                        || TimeFamilies.reserves(family.metadata().name())
                ? new ExportedFamily(
                        ReservedNameRewriter.renamed(family.metadata()), family.temporality(), family.points())
                : family;
    }

    /** Validates a family's data points, and returns the valid points sorted by their stored labels. */
    private List<ExportedFamily.Point> checked(ExportedFamily family) {
        String name = family.metadata().name();
        List<ExportedFamily.Point> valid = new ArrayList<>();
        for (ExportedFamily.Point point : family.points()) {
            PushedFamily alone = new PushedFamily(family.metadata(), List.of(point.metric()));
            try {
                PushSizeCheck.check(key, List.of(alone), rules.push());
                PushedMetric labelled =
                        checks.labelled(alone, ReservedNameRewriter.withFreeLabels(point.metric(), alone.type(), key));
                if (family.temporality() == ExportedFamily.Temporality.CURRENT
                        && warnings.isEmpty()
                        && !levels.add(List.<Object>of(
                                name, labelled.labels(), point.place().timeNanos()))) {
                    warnings.add(new Warning(Warning.Kind.SAME_SERIES, name));
                }
                checks.takeErrors()
                        .ifPresentOrElse(
                                reason -> refused = refused.plus(1, reason),
                                () -> valid.add(new ExportedFamily.Point(labelled, point.place())));
            } catch (LimitExceededException e) {
                refused = refused.plus(1, String.valueOf(e.getMessage()));
            }
        }
        valid.sort(Comparator.comparing(ExportedFamily.Point::metric, PushedMetric.EXPOSITION_ORDER));
        return valid;
    }

    private void add(ExportedFamily family, List<ExportedFamily.Point> sorted) {
        for (int next = 0; next < sorted.size(); ) {
            if (pointsLeft == 0 || bytesLeft <= 0) {
                parts.add(new ArrayList<>());
                pointsLeft = PART_POINTS_MAX;
                bytesLeft = PART_VALUE_BYTES_MAX;
            }
            MetricFamily.Builder metrics = new MetricFamily.Builder();
            List<StreamIds> streams = new ArrayList<>();
            List<DataPointKey> places = new ArrayList<>();
            for (; next < sorted.size() && pointsLeft > 0 && bytesLeft > 0; next++, pointsLeft--) {
                PushedMetric metric = sorted.get(next).metric();
                metrics.add(metric.labels(), metric.value());
                bytesLeft -= metric.value().length;
                places.add(sorted.get(next).place());
                if (family.temporality() == ExportedFamily.Temporality.CUMULATIVE) {
                    streams.add(process.streamOf(sorted.get(next).place()));
                }
            }
            parts.get(parts.size() - 1)
                    .add(new Command.Points(metrics.build(family.metadata()), family.temporality(), streams, places));
        }
    }
}
