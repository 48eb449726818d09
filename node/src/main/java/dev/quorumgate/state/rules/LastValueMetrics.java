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
    private static final List<String> HOST_METRIC_PREFIXES = List.of(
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

    public boolean matches(String name) {
        return patterns.stream()
                .anyMatch(pattern ->
                        pattern.contains("*") ? Aggregation.matchesPattern(pattern, name) : pattern.equals(name));
    }

    /**
     * Returns whether a metric describes its host, so that all processes on the host report the same value.
     *
     * @param wholeWords true if a host metric prefix must end at a word boundary
     */
    public static boolean isHostMetric(String name, boolean wholeWords) {
        return name.startsWith("system_")
                && HOST_METRIC_PREFIXES.stream()
                        .anyMatch(
                                prefix -> name.startsWith(prefix) && (!wholeWords || endsAtWordBoundary(prefix, name)));
    }

    private static boolean endsAtWordBoundary(String prefix, String name) {
        String rest = name.substring(prefix.length()) + "_";
        return prefix.endsWith("_") || rest.startsWith("_") || rest.startsWith("es_");
    }
}
