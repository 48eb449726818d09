package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.RefusedPoints;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The metrics of one resource (the exporting process) in an OTLP export.
 *
 * @param job the service name, prefixed with the service namespace if there is one
 * @param attributes the resource attributes
 * @param refused the data points that were rejected during parsing
 * @param fingerprint a hash of the resource and all data points with their timestamps; a retry has the same hash
 * @param hasUniqueContent true if the resource attributes or high-resolution timestamps rule out an identical export
 *     from another process
 */
public record ExportedResource(
        String job,
        List<KeyValue> attributes,
        ExportingProcess process,
        List<ExportedFamily> families,
        RefusedPoints refused,
        long fingerprint,
        boolean hasUniqueContent) {
    /**
     * The prefix of the attributes that state grouping labels, with which a wrapped job exports to the group of its
     * pings.
     */
    static final String GROUPING_PREFIX = "quorumgate.label.";

    /**
     * Returns the resources of a request with siblings marked. Siblings share a job, process name and timestamp, but
     * differ in their attributes. Collectors produce them, and they must not be mistaken for one process whose
     * attributes change.
     */
    static List<ExportedResource> markSiblings(List<ExportedResource> resources) {
        if (resources.size() < 2) {
            return resources;
        }
        Map<Long, Set<Long>> hashesBySiblingKey = resources.stream()
                .collect(Collectors.groupingBy(
                        ExportedResource::siblingKey,
                        Collectors.mapping(resource -> resource.process.resourceHash(), Collectors.toSet())));
        return resources.stream()
                .map(resource -> hashesBySiblingKey
                                        .getOrDefault(resource.siblingKey(), Set.of())
                                        .size()
                                < 2
                        ? resource
                        : new ExportedResource(
                                resource.job,
                                resource.attributes,
                                resource.process.withSiblingTrait(),
                                resource.families,
                                resource.refused,
                                resource.fingerprint,
                                resource.hasUniqueContent))
                .toList();
    }

    /** Returns a comparable key, so that lookups stay fast when hash codes collide. */
    private long siblingKey() {
        return Hash64.mix(Hash64.mix(Hash64.of(job), process.nameHash()), process.timeNanos());
    }

    /**
     * Returns the grouping key: the job, the labels that the resource states, and each of the given labels for which it
     * has a non-empty attribute.
     */
    public GroupingKey groupingKey(List<String> labelNames) {
        Map<String, String> labels = new TreeMap<>();
        if (!labelNames.isEmpty()) {
            OtlpAttributes.toLabels(attributes, OtlpNames::toResourceLabelName).stream()
                    .filter(label ->
                            labelNames.contains(label.name()) && !label.value().isEmpty())
                    .forEach(label -> labels.put(label.name(), label.value()));
        }
        for (KeyValue attribute : attributes) {
            if (attribute.getKey().startsWith(GROUPING_PREFIX)) {
                String name = attribute.getKey().substring(GROUPING_PREFIX.length());
                if (NameRules.LEGACY.isValidLabelName(name) && !name.startsWith("__")) {
                    labels.put(name, OtlpAttributes.formatValue(attribute.getValue()));
                }
            }
        }
        labels.put(GroupingKey.JOB, job);
        return GroupingKey.of(labels);
    }

    /** Returns the number of data points, including rejected points. */
    public long pointCount() {
        return refused.count()
                + families.stream().mapToLong(family -> family.points().size()).sum();
    }
}
