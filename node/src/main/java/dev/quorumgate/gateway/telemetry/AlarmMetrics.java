package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Exposes a node's alarms and disk space as gauges that are read on each scrape. */
final class AlarmMetrics {
    private final PrometheusRegistry registry;

    AlarmMetrics(PrometheusRegistry registry) {
        this.registry = registry;
    }

    void register(Supplier<List<Alarm>> alarms, Supplier<Optional<NodeReport.Disk>> disk) {
        GaugeWithCallback.builder()
                .name("quorumgate_alarm")
                .help(
                        "1 while this node has raised an alarm, about itself or another member: no_space, no_memory, corrupt,"
                                + " diverged, clock_skew, slow_disk, bad_config, no_leader, two_leaders, impaired or senders_full. 'quorumgate alarm list' says what to do.")
                .labelNames("kind", "member")
                .callback(callback ->
                        alarms.get().forEach(alarm -> callback.call(1, toLabelValue(alarm.kind()), alarm.member())))
                .register(registry);
        registerDiskGauge(
                "quorumgate_storage_free_bytes",
                "Free space on the disk of --storage.path.",
                disk,
                NodeReport.Disk::freeBytes);
        registerDiskGauge(
                "quorumgate_storage_reserve_bytes",
                "Disk space to keep free: --storage.reserve.",
                disk,
                NodeReport.Disk::reserveBytes);
    }

    private void registerDiskGauge(
            String name, String help, Supplier<Optional<NodeReport.Disk>> disk, ToLongFunction<NodeReport.Disk> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> disk.get().ifPresent(usage -> callback.call((double) value.applyAsLong(usage))))
                .register(registry);
    }

    private static String toLabelValue(Alarm.Kind kind) {
        return switch (kind) {
            case NOSPACE -> "no_space";
            case NOMEMORY -> "no_memory";
            default -> kind.name().toLowerCase(Locale.ROOT);
        };
    }
}
