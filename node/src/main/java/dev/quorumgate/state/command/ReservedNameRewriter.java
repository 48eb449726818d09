package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Renames OTLP metrics and attributes whose names are reserved. As in Prometheus, the new name starts with
 * {@code exported_}.
 */
final class ReservedNameRewriter {
    private static final String PREFIX = "exported_";

    private ReservedNameRewriter() {}

    static FamilyMetadata renamed(FamilyMetadata metric) {
        return new FamilyMetadata(PREFIX + metric.name(), metric.type(), metric.help(), metric.unit());
    }

    /**
     * Renames the labels of a data point that are reserved or conflict with the grouping key. A grouping label would
     * otherwise overwrite the attribute with the same name, and merge distinct series.
     */
    static PushedMetric withFreeLabels(PushedMetric point, MetricType type, GroupingKey key) {
        if (point.labels().stream().noneMatch(label -> isTaken(label, type, key))) {
            return point;
        }
        Set<String> used = new HashSet<>(key.names());
        point.labels().forEach(label -> used.add(label.name()));
        List<Label> labels = new ArrayList<>();
        for (Label label : point.labels()) {
            String name = label.name();
            if (isTaken(label, type, key)) {
                do {
                    name = PREFIX + name;
                } while (!used.add(name));
            }
            labels.add(new Label(name, label.value()));
        }
        return point.withLabels(labels);
    }

    private static boolean isTaken(Label label, MetricType type, GroupingKey key) {
        return switch (label.name()) {
            case "", "clearmode" -> true;
            case "le" -> type.hasBuckets();
            case "quantile" -> type == MetricType.SUMMARY;
            default ->
                label.name().startsWith("__")
                        || (key.has(label.name())
                                && !label.value().isEmpty()
                                && !key.labels().contains(label));
        };
    }
}
