package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.command.ReservedFamilies;
import java.util.Optional;

/**
 * The gauges that pings set in their group. Pushes cannot use these names, and a PUT does not remove the gauges. The
 * definitions are part of the log format.
 */
public enum PingGauges {
    // Sorted by name.
    DURATION("duration_seconds", "Duration of the last run that has ended, if it has reported its start."),
    END("end_time_seconds", "Unix time when the last run ended."),
    EXIT_CODE(
            "exit_code",
            "Exit code of the last run that has ended: 0 for a success, and 1 for a failure without a code."),
    START("start_time_seconds", "Unix time when the last run started."),
    SUCCESS("success_time_seconds", "Unix time when the last successful run ended.");

    private final String suffix;
    private final String help;

    PingGauges(String suffix, String help) {
        this.suffix = suffix;
        this.help = help;
    }

    public static boolean isPingGauge(String name) {
        return name.startsWith(ReservedFamilies.RUN_PREFIX);
    }

    public String metricName() {
        return ReservedFamilies.RUN_PREFIX + suffix;
    }

    public MetricFamily createGauge(GroupingKey key, double value) {
        return PushTimeGauges.createGauge(
                new FamilyMetadata(metricName(), MetricType.GAUGE, Optional.of(help), Optional.empty()), key, value);
    }
}
