package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.alarms.HeapUse;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;

/** The metrics of what holds the heap, and of the pushes that wait for room in it. */
final class HeapMetrics {
    private HeapMetrics() {}

    static void register(PrometheusRegistry registry, HeapUse use, IntSupplier waitingPushes) {
        byPart(
                registry,
                use,
                "quorumgate_heap_used_bytes",
                "Estimated part of the heap that the groups, each table and each kind of request hold.",
                holder -> holder.usedBytes().getAsLong());
        byPart(
                registry,
                use,
                "quorumgate_heap_share_bytes",
                "Part of the heap that is planned for each of them. The groups may also use what the others leave free. For trash, senders and keys, it is what the flags and the smallest member allowed at the last change.",
                HeapUse.Holder::shareBytes);
        GaugeWithCallback.builder()
                .name("quorumgate_pushes_waiting")
                .help("Pushes, pings, exports and deletions over HTTP that wait for their turn on this node.")
                .callback(callback -> callback.call(waitingPushes.getAsInt()))
                .register(registry);
    }

    private static void byPart(
            PrometheusRegistry registry, HeapUse use, String name, String help, ToLongFunction<HeapUse.Holder> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("part")
                .callback(callback -> use.holders()
                        .forEach(holder -> callback.call((double) value.applyAsLong(holder), holder.label())))
                .register(registry);
    }
}
