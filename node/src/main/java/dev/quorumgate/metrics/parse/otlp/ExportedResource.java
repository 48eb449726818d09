package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.RefusedPoints;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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
    /** Returns the resources of one request. Those that a collector has made together must not be taken for one changing process. */
    static List<ExportedResource> markingSiblings(List<ExportedResource> all) {
        if (all.size() < 2) {
            return all;
        }
        Map<List<?>, Set<Long>> alike = all.stream()
                .collect(Collectors.groupingBy(
                        ExportedResource::moment,
                        Collectors.mapping(each -> each.process.resource(), Collectors.toSet())));
        return all.stream()
                .map(each -> alike.getOrDefault(each.moment(), Set.of()).size() < 2
                        ? each
                        : new ExportedResource(
                                each.job,
                                each.attributes,
                                each.process.asSibling(),
                                each.families,
                                each.refused,
                                each.fingerprint,
                                each.isDistinct))
                .toList();
    }

    private List<?> moment() {
        return List.<Object>of(job, process.name(), process.timeNanos());
    }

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
