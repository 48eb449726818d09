package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.OutdatedLogin;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers which jobs still use no password or an old one, on a node that has passwords. Thread-safe. */
public final class OutdatedLogins {
    private static final int ENTRIES_MAX = 10_000;
    private static final int JOB_LENGTH_MAX = 200;

    /** Bounds the memory of an entry. Of a longer grouping key, only the job is kept. */
    private static final int KEY_BYTES_MAX = 256;

    /** The entries by their ID, oldest first. */
    private final Map<List<String>, OutdatedLogin> entries = new LinkedHashMap<>();

    OutdatedLogins(PrometheusRegistry registry) {
        GaugeWithCallback.builder()
                .name("quorumgate_anonymous_push_time_seconds")
                .help("When this node last accepted a push of the job without credentials, although it has passwords.")
                .labelNames("pushed_job")
                .callback(callback -> entries().stream()
                        .filter(OutdatedLogin::isAnonymous)
                        .forEach(login -> callback.call((double) login.time().getEpochSecond(), login.job())))
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_old_password_time_seconds")
                .help(
                        "When this node last accepted an old password of the user from the job. Without a job: in any request.")
                .labelNames("user", "pushed_job")
                .callback(callback -> entries().stream()
                        .filter(login -> !login.isAnonymous())
                        .forEach(login ->
                                callback.call((double) login.time().getEpochSecond(), login.user(), login.job())))
                .register(registry);
    }

    public void recordPush(String user, GroupingKey key) {
        boolean isShort = key.encoded().length <= KEY_BYTES_MAX && key.job().length() <= JOB_LENGTH_MAX;
        record(user, Optional.of(isShort ? key : GroupingKey.ofJob(Utf16.truncate(key.job(), JOB_LENGTH_MAX))));
    }

    public void recordRequest(String user) {
        record(user, Optional.empty());
    }

    private synchronized void record(String user, Optional<GroupingKey> key) {
        OutdatedLogin login = new OutdatedLogin(user, key, Instant.now());
        entries.remove(login.id());
        entries.put(login.id(), login);
        if (entries.size() > ENTRIES_MAX) {
            entries.remove(entries.keySet().iterator().next());
        }
    }

    public synchronized List<OutdatedLogin> entries() {
        return List.copyOf(entries.values());
    }
}
