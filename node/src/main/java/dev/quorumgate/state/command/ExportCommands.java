package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PointStream;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.RefusedPoints;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prepares the points of one resource for the log, with the labels and the checks of {@link PushCommands}. A large export is cut into parts, so
 * that each is little work for the state machine. For one use.
 */
public final class ExportCommands {
    private static final int PART_POINTS_MAX = 1000;
    private static final int PART_VALUE_BYTES_MAX = 64 << 10;

    private final GroupingKey key;
    private final PushRules rules;
    private final PushCommands checks;
    private final List<List<Command.Points>> parts = new ArrayList<>();
    private RefusedPoints refused = RefusedPoints.NONE;

    // The room that is left in the last part.
    private int pointsLeft;
    private int bytesLeft;

    /** The metrics for each {@link Command.Export}, and the points that were left out. */
    public record Parts(List<List<Command.Points>> each, RefusedPoints refused) {}

    private ExportCommands(GroupingKey key, PushRules rules) {
        this.key = key;
        this.rules = rules;
        this.checks = PushCommands.forPoints(key, rules);
    }

    public static Parts parts(GroupingKey key, List<ExportedFamily> families, PushRules rules) {
        long points =
                families.stream().mapToLong(family -> family.points().size()).sum();
        try {
            PushSize.checkSeries(points, rules.push());
        } catch (LimitExceededException e) {
            return new Parts(List.of(), RefusedPoints.NONE.plus(points, String.valueOf(e.getMessage())));
        }
        ExportCommands commands = new ExportCommands(key, rules);
        families.forEach(family -> commands.add(family, commands.checked(family)));
        return new Parts(commands.parts, commands.refused);
    }

    /** Returns the points that can be stored, sorted by their stored labels. */
    private List<ExportedFamily.Point> checked(ExportedFamily family) {
        String name = family.metadata().name();
        checks.checkNames(family.metadata(), Map.of());
        Optional<String> mistake = checks.takeMistakes()
                .or(() -> Optional.of("the gateway sets the metric " + name + " itself")
                        .filter(any -> TimeFamilies.reserves(name)));
        if (mistake.isPresent()) {
            refused = refused.plus(family.points().size(), mistake.get());
            return List.of();
        }
        List<ExportedFamily.Point> valid = new ArrayList<>();
        for (ExportedFamily.Point point : family.points()) {
            PushedFamily alone = new PushedFamily(family.metadata(), List.of(point.metric()));
            try {
                PushSize.check(key, List.of(alone), rules.push());
                PushedMetric labelled = checks.labelled(alone, point.metric());
                checks.takeMistakes()
                        .ifPresentOrElse(
                                reason -> refused = refused.plus(1, reason),
                                () -> valid.add(new ExportedFamily.Point(labelled, point.stream())));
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
            List<PointStream> streams = new ArrayList<>();
            for (; next < sorted.size() && pointsLeft > 0 && bytesLeft > 0; next++, pointsLeft--) {
                PushedMetric metric = sorted.get(next).metric();
                metrics.add(metric.labels(), metric.value());
                bytesLeft -= metric.value().length;
                if (family.temporality() == ExportedFamily.Temporality.CUMULATIVE) {
                    streams.add(sorted.get(next).stream());
                }
            }
            parts.get(parts.size() - 1)
                    .add(new Command.Points(metrics.build(family.metadata()), family.temporality(), streams));
        }
    }
}
