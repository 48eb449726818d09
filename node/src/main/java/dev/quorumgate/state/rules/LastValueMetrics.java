package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.sum.Aggregation;
import java.util.List;

/**
 * Selects the OTLP metrics that keep their last value instead of being aggregated, as configured by the {@code levels}
 * rule key.
 *
 * @param patterns metric names, in which {@code *} matches any characters
 * @param isDefault true if the patterns are the built-in default, because no rule sets them
 */
public record LastValueMetrics(List<String> patterns, boolean isDefault) {
    /**
     * The name prefixes of the {@code system} metrics in OpenTelemetry's conventions and instrumentations. Part of the
     * log format.
     */
    private static final List<String> OF_HOSTS = List.of(
            "system_cpu_",
            "system_disk_",
            "system_filesystem_",
            "system_linux_",
            "system_memory_",
            "system_network_",
            "system_paging_",
            "system_process",
            "system_swap_",
            "system_uptime");

    public boolean has(String name) {
        return patterns.stream()
                .anyMatch(pattern -> pattern.contains("*") ? Aggregation.matches(pattern, name) : pattern.equals(name));
    }

    /**
     * Returns whether a matched metric is probably an application metric that the default pattern matched by accident.
     *
     * @param byWord true if a host metric prefix must end at a word boundary
     */
    public boolean isUnintended(String name, boolean byWord) {
        return isDefault
                && OF_HOSTS.stream().noneMatch(start -> name.startsWith(start) && (!byWord || endsAWord(start, name)));
    }

    private static boolean endsAWord(String start, String name) {
        String rest = name.substring(start.length()) + "_";
        return start.endsWith("_") || rest.startsWith("_") || rest.startsWith("es_");
    }
}
