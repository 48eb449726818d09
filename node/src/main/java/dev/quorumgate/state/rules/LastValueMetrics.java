package dev.quorumgate.state.rules;

import dev.quorumgate.metrics.sum.Aggregation;
import java.util.List;

/**
 * The metrics of OTLP exports that keep their last value instead of being added up.
 *
 * @param patterns names, in which {@code *} stands for any text
 * @param isDefault whether no rule names them
 */
public record LastValueMetrics(List<String> patterns, boolean isDefault) {
    /** What OpenTelemetry's conventions and instrumentations have below {@code system}. This belongs to the format of the log. */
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

    /** Returns whether a level is probably a program's own metric, which only the default has caught. */
    public boolean isUnintended(String name, boolean byWord) {
        return isDefault
                && OF_HOSTS.stream().noneMatch(start -> name.startsWith(start) && (!byWord || endsAWord(start, name)));
    }

    private static boolean endsAWord(String start, String name) {
        String rest = name.substring(start.length()) + "_";
        return start.endsWith("_") || rest.startsWith("_") || rest.startsWith("es_");
    }
}
