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
 * The metrics of one resource (the exporting process) in an OTLP export.
 *
 * @param job the service name, prefixed with the service namespace if there is one
 * @param attributes the resource attributes
 * @param refused the data points that were rejected during parsing
 * @param fingerprint a hash of the resource and all data points with their timestamps; a retry has the same hash
 * @param isDistinct true if the resource attributes or high-resolution timestamps rule out an identical export from
 *     another process
 */
public record ExportedResource(
        String job,
        List<KeyValue> attributes,
        ExportingProcess process,
        List<ExportedFamily> families,
        RefusedPoints refused,
        long fingerprint,
        boolean isDistinct) {
    /**
     * Returns the resources of a request with siblings marked. Siblings share a job, process name and timestamp, but
     * differ in their attributes. Collectors produce them, and they must not be mistaken for one process whose
     * attributes change.
     */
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

    /**
     * Returns the grouping key: the job, plus each of the given labels for which the resource has a non-empty
     * attribute.
     */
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

    /** Returns the number of data points, including rejected points. */
    public long points() {
        return refused.count()
                + families.stream().mapToLong(family -> family.points().size()).sum();
    }
}
