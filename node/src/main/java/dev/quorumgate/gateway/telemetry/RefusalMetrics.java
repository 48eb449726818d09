package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.Hash64;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.LinkedHashSet;
import java.util.Set;

/** Counts pushes that were not stored. Thread-safe. */
final class RefusalMetrics {
    /**
     * The number of recent pushes that are tracked to detect retries. A load balancer retries within seconds, so older
     * pushes are not needed.
     */
    static final int TRACKED_PUSHES_MAX = 10_000;

    private final Counter refused;
    private final Counter overLimit;

    /** The hashes of the most recent pushes that were rejected as unavailable, oldest first. */
    private final Set<Long> unavailablePushes = new LinkedHashSet<>();

    RefusalMetrics(PrometheusRegistry registry) {
        refused = Counter.builder()
                .name("quorumgate_pushes_refused_total")
                .help("Pushes that were not stored, by reason. For the reason unavailable, a node counts attempts with"
                        + " the same Idempotency-Key once.")
                .labelNames("reason")
                .register(registry);
        // An alert detects the first rejection only if the counter already exists with the value 0.
        for (RefusalReason reason : RefusalReason.values()) {
            refused.initLabelValues(reason.metricLabel());
        }
        overLimit = Counter.builder()
                .name("quorumgate_limit_refusals_total")
                .help(
                        "Pushes that were rejected because the stored groups left too little capacity under a limit (quorumgate_limit_max).")
                .register(registry);
    }

    void record(RefusalReason reason, String path, String idempotencyKey) {
        // HAProxy adds an idempotency key to each push, and retries on the same node if no other node is left.
        if (reason == RefusalReason.UNAVAILABLE
                && !idempotencyKey.isEmpty()
                && trackAndDetectRetry(path, idempotencyKey)) {
            return;
        }
        refused.labelValues(reason.metricLabel()).inc();
        if (reason == RefusalReason.STORE_LIMIT || reason == RefusalReason.RULE_LIMIT) {
            overLimit.inc();
        }
    }

    void recordUnauthorized(long count) {
        refused.labelValues(RefusalReason.UNAUTHORIZED.metricLabel()).inc(count);
    }

    private synchronized boolean trackAndDetectRetry(String path, String idempotencyKey) {
        boolean isNew = unavailablePushes.add(Hash64.mix(Hash64.of(path), Hash64.of(idempotencyKey)));
        if (unavailablePushes.size() > TRACKED_PUSHES_MAX) {
            unavailablePushes.remove(unavailablePushes.iterator().next());
        }
        return !isNew;
    }
}
