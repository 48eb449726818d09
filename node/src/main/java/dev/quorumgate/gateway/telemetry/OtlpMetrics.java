package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.state.senders.Senders;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metrics of OTLP exports. Thread-safe. */
final class OtlpMetrics {
    private final PrometheusRegistry registry;
    private final Counter points;

    OtlpMetrics(PrometheusRegistry registry) {
        this.registry = registry;
        this.points = Counter.builder()
                .name("quorumgate_otlp_points_total")
                .help(
                        "Points in the OTLP exports that this node has answered with a success: accepted, refused, or forgotten"
                                + " if they added nothing because their sender may have counted before.")
                .labelNames("result")
                .register(registry);
        count(0, 0, 0); // so that an alert notices the first one
    }

    /** @param refused includes the forgotten ones */
    void count(long all, long refused, long forgotten) {
        points.labelValues("accepted").inc(all - refused);
        points.labelValues("refused").inc(refused - forgotten);
        points.labelValues("forgotten").inc(forgotten);
    }

    void showSenders(Supplier<Senders> latest, LongSupplier bytesMax) {
        gauge(
                "senders",
                "Entries that the cluster remembers about the senders of OTLP exports.",
                () -> latest.get().byId().size());
        gauge(
                "sender_memory_bytes",
                "Estimated size of these entries.",
                () -> latest.get().bytes());
        gauge(
                "sender_memory_max_bytes",
                "Size beyond which the oldest entries are forgotten: --otlp.sender-memory, or less if a member lacks the memory.",
                bytesMax);
    }

    private void gauge(String name, String help, LongSupplier value) {
        GaugeWithCallback.builder()
                .name("quorumgate_otlp_" + name)
                .help(help)
                .callback(callback -> callback.call((double) value.getAsLong()))
                .register(registry);
    }
}
