package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.common.text.Utf16;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Shows which jobs still push without a password, on a node that has passwords. Thread-safe. */
final class AnonymousPushes {
    private static final int JOBS_MAX = 10_000;
    private static final int JOB_LENGTH_MAX = 200;

    /** The time of each job's last anonymous push in Unix seconds, oldest first. */
    private final Map<String, Long> lastPushes = new LinkedHashMap<>();

    AnonymousPushes(PrometheusRegistry registry) {
        GaugeWithCallback.builder()
                .name("quorumgate_anonymous_push_time_seconds")
                .help("When this node last accepted a push of the job without credentials, although it has passwords.")
                .labelNames("pushed_job")
                .callback(callback -> copy().forEach((job, seconds) -> callback.call((double) seconds, job)))
                .register(registry);
    }

    synchronized void record(String job) {
        String label = Utf16.truncate(job, JOB_LENGTH_MAX);
        lastPushes.remove(label);
        lastPushes.put(label, Instant.now().getEpochSecond());
        if (lastPushes.size() > JOBS_MAX) {
            lastPushes.remove(lastPushes.keySet().iterator().next());
        }
    }

    private synchronized Map<String, Long> copy() {
        return new HashMap<>(lastPushes);
    }
}
