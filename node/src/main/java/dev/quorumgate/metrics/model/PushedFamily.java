package dev.quorumgate.metrics.model;

import java.util.List;

/** A metric family as a client pushed it. Its syntax is correct. Whether it can be stored is decided later. */
public record PushedFamily(FamilyMetadata metadata, List<PushedMetric> metrics) {
    public String name() {
        return metadata.name();
    }

    public PushedFamily withoutTimestamps() {
        return new PushedFamily(
                metadata, metrics.stream().map(PushedMetric::withoutTimestamp).toList());
    }

    public MetricType type() {
        return metadata.type();
    }
}
