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

    static FamilyMetadata addExportedPrefix(FamilyMetadata metric) {
        return new FamilyMetadata(PREFIX + metric.name(), metric.type(), metric.help(), metric.unit());
    }

    /**
     * Renames the labels of a data point that are reserved or conflict with the grouping key. A grouping label would
     * otherwise overwrite the attribute with the same name, and merge distinct series.
     */
    static PushedMetric renameReservedLabels(PushedMetric point, MetricType type, GroupingKey key) {
        if (point.labels().stream().noneMatch(label -> isReservedLabel(label, type, key))) {
            return point;
        }
        Set<String> usedNames = new HashSet<>(key.labelNames());
        point.labels().forEach(label -> usedNames.add(label.name()));
        List<Label> labels = new ArrayList<>();
        for (Label label : point.labels()) {
            String name = label.name();
            if (isReservedLabel(label, type, key)) {
                do {
                    name = PREFIX + name;
                } while (!usedNames.add(name));
            }
            labels.add(new Label(name, label.value()));
        }
        return point.withLabels(labels);
    }

    private static boolean isReservedLabel(Label label, MetricType type, GroupingKey key) {
        return switch (label.name()) {
            case "", "clearmode" -> true;
            case "le" -> type.hasBuckets();
            case "quantile" -> type == MetricType.SUMMARY;
            default ->
                label.name().startsWith("__")
                        || (key.hasLabel(label.name())
                                && !label.value().isEmpty()
                                && !key.labels().contains(label));
        };
    }
}
