package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.OutdatedLogin;
import dev.quorumgate.metrics.model.GroupingKey;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Remembers which jobs still use no password or an old one, on a node that has passwords. Thread-safe. */
public final class OutdatedLogins {
    private static final int ENTRIES_MAX = 10_000;
    private static final int KEY_BYTES_MAX = 2 << 20;

    // Separate tables, so that anonymous clients cannot evict a job whose password is about to be removed.
    private final Table anonymous = new Table();
    private final Table withOldPassword = new Table();

    /** Keeps the latest entries, within a limit on their number and on the total size of their keys. */
    private static final class Table {
        private final Map<List<String>, OutdatedLogin> oldestFirst = new LinkedHashMap<>();
        private long keyBytes;

        void add(OutdatedLogin login) {
            remove(login.id());
            oldestFirst.put(login.id(), login);
            keyBytes += sizeOf(login);
            while (oldestFirst.size() > ENTRIES_MAX || keyBytes > KEY_BYTES_MAX) {
                remove(oldestFirst.keySet().iterator().next());
            }
        }

        private void remove(List<String> id) {
            OutdatedLogin removed = oldestFirst.remove(id);
            keyBytes -= removed == null ? 0 : sizeOf(removed);
        }

        private static int sizeOf(OutdatedLogin login) {
            return login.key().map(key -> key.encoded().length).orElse(0);
        }
    }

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
        record(user, Optional.of(key));
    }

    public void recordRequest(String user) {
        record(user, Optional.empty());
    }

    private synchronized void record(String user, Optional<GroupingKey> key) {
        OutdatedLogin login = new OutdatedLogin(user, key, Instant.now());
        (login.isAnonymous() ? anonymous : withOldPassword).add(login);
    }

    public synchronized List<OutdatedLogin> entries() {
        return Stream.of(anonymous, withOldPassword)
                .flatMap(table -> table.oldestFirst.values().stream())
                .toList();
    }
}
