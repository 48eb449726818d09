package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.alarms.HeapUsage;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;

/** Exposes the heap usage and budget of each component, and the number of pushes that are waiting for memory. */
final class HeapMetrics {
    private HeapMetrics() {}

    static void register(PrometheusRegistry registry, HeapUsage usage, IntSupplier waitingPushes) {
        registerComponentGauge(
                registry,
                usage,
                "quorumgate_heap_used_bytes",
                "Estimated heap usage of the groups, of the rules, of each table, and of each request type.",
                component -> component.usedBytes().getAsLong());
        registerComponentGauge(
                registry,
                usage,
                "quorumgate_heap_share_bytes",
                "Heap budget of each part. The groups may also use what the other parts leave free. Rules get less as the stored data grows. The budgets for trash, senders and keys depend on the flags and on the smallest member's heap.",
                HeapUsage.ComponentUsage::budgetBytes);
        GaugeWithCallback.builder()
                .name("quorumgate_pushes_waiting")
                .help("HTTP pushes, pings, exports and deletions that are queued on this node.")
                .callback(callback -> callback.call(waitingPushes.getAsInt()))
                .register(registry);
    }

    private static void registerComponentGauge(
            PrometheusRegistry registry,
            HeapUsage usage,
            String name,
            String help,
            ToLongFunction<HeapUsage.ComponentUsage> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("part")
                .callback(callback -> usage.componentUsages()
                        .forEach(component -> callback.call((double) value.applyAsLong(component), component.label())))
                .register(registry);
    }
}
