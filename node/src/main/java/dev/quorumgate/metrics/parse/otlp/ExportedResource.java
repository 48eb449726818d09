package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.RefusedPoints;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.util.ArrayList;
import java.util.List;

/**
 * The metrics of one process in an export.
 *
 * @param job the service, after its namespace if it has one
 * @param attributes those of its resource
 * @param refused its points that are invalid by themselves
 * @param fingerprint a hash of the resource and of all points with their times, which a retry repeats
 * @param isDistinct whether another process cannot have sent the same, because the resource or a fine clock sets this one apart
 */
public record ExportedResource(
        String job,
        List<KeyValue> attributes,
        ExportingProcess process,
        List<ExportedFamily> families,
        RefusedPoints refused,
        long fingerprint,
        boolean isDistinct) {
    /** Returns the job, with those of these labels that the resource has. */
    public GroupingKey key(List<String> labelNames) {
        List<Label> labels = new ArrayList<>(List.of(new Label(GroupingKey.JOB, job)));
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
}
