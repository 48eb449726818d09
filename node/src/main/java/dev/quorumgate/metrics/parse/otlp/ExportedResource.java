package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.RefusedPoints;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The metrics of one process in an export.
 *
 * @param attributes those of its resource
 * @param refused its points that are invalid by themselves
 * @param fingerprint a hash of the resource and of all points with their times, which a retry repeats
 * @param isDistinct whether another process cannot have sent the same, because the resource or a fine clock sets this one apart
 */
public record ExportedResource(
        List<KeyValue> attributes,
        List<ExportedFamily> families,
        RefusedPoints refused,
        long fingerprint,
        boolean isDistinct) {
    /** The name that SDKs use in the same case. */
    private static final String NO_NAME = "unknown_service";

    /** Returns the service, after its namespace if it has one. */
    public String job() {
        String name = attribute(attributes, "service.name").orElse(NO_NAME);
        return attribute(attributes, "service.namespace")
                .map(namespace -> namespace + "/" + name)
                .orElse(name);
    }

    /** Returns the job, with those of these labels that the resource has. */
    public GroupingKey key(List<String> labelNames) {
        List<Label> labels = new ArrayList<>(List.of(new Label(GroupingKey.JOB, job())));
        if (!labelNames.isEmpty()) {
            Attributes.labels(attributes, OtlpNames::resourceLabel).stream()
                    .filter(label ->
                            labelNames.contains(label.name()) && !label.value().isEmpty())
                    .forEach(labels::add);
        }
        return GroupingKey.of(labels);
    }

    /** Returns the number of its points, valid or not. */
    public long points() {
        return refused.count()
                + families.stream().mapToLong(family -> family.points().size()).sum();
    }

    static Optional<String> attribute(List<KeyValue> attributes, String key) {
        return attributes.stream()
                .filter(attribute -> attribute.getKey().equals(key))
                .map(attribute -> Attributes.text(attribute.getValue()))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
