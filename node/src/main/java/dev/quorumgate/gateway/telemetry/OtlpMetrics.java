package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.state.senders.Senders;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Exposes metrics about OTLP data points and senders. Thread-safe. */
final class OtlpMetrics {
    private final PrometheusRegistry registry;
    private final Counter points;

    OtlpMetrics(PrometheusRegistry registry) {
        this.registry = registry;
        this.points = Counter.builder()
                .name("quorumgate_otlp_points_total")
                .help(
                        "Data points in successful OTLP export requests to this node: accepted, refused, or forgotten (not added, because their sender may already have been counted).")
                .labelNames("result")
                .register(registry);
        recordPoints(0, 0, 0); // start at 0, so that alerts detect the first increment
    }

    /**
     * Counts the data points of an OTLP export.
     *
     * @param refused the number of rejected points, including {@code forgotten}
     * @param forgotten the number of points that were not added because their sender may already have been counted
     */
    void recordPoints(long total, long refused, long forgotten) {
        points.labelValues("accepted").inc(total - refused);
        points.labelValues("refused").inc(refused - forgotten);
        points.labelValues("forgotten").inc(forgotten);
    }

    void registerSenderMetrics(Supplier<Senders> senders, LongSupplier bytesMax) {
        registerGauge(
                "senders",
                "Number of entries in the cluster's table of OTLP senders.",
                () -> senders.get().byId().size());
        registerGauge(
                "sender_memory_bytes",
                "Estimated size of the table of OTLP senders.",
                () -> senders.get().bytes());
        registerGauge(
                "sender_memory_max_bytes",
                "Size up to which the table of OTLP senders can grow, including the heap that it may borrow from the groups.",
                bytesMax);
    }

    private void registerGauge(String name, String help, LongSupplier value) {
        GaugeWithCallback.builder()
                .name("quorumgate_otlp_" + name)
                .help(help)
                .callback(callback -> callback.call((double) value.getAsLong()))
                .register(registry);
    }
}
