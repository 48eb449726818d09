package dev.quorumgate.metrics.model;

import java.util.List;

/**
 * A metric family as a client pushed it. The family is syntactically valid, but may still be rejected by later checks.
 */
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
