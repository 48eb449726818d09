package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Exposes the number of expired groups and series, and the time window for idempotency keys. */
public final class RuleMetrics {
    private final Counter expiredGroups;
    private final Counter expiredSeries;

    RuleMetrics(PrometheusRegistry registry, Supplier<StateView> latestView, Supplier<TableQuota> quota) {
        expiredGroups = Counter.builder()
                .name("quorumgate_groups_expired_total")
                .help("Groups whose metrics or push times expired while this node was the leader.")
                .register(registry);
        expiredSeries = Counter.builder()
                .name("quorumgate_series_expired_total")
                .help("Series that expire_series_after removed while this node was the leader.")
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_idempotency_window_seconds")
                .help("Time for which the busiest job's retries with an Idempotency-Key are recognized.")
                .callback(callback -> {
                    StateView view = latestView.get();
                    // The window also grows while nothing is pushed.
                    long nowNanos = Math.max(
                            view.position().timeNanos(), TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
                    callback.call((double) view.history()
                            .idempotencyKeys()
                            .deduplicationWindow(nowNanos, quota.get().keys())
                            .toSeconds());
                })
                .register(registry);
    }

    /** Counts the groups or series that one step of the leader's expiry command has removed. */
    public void recordExpired(Command step, Outcome outcome) {
        Outcome effect = Outcome.Unfinished.outcomeSoFar(outcome);
        if (effect instanceof Outcome.Accepted accepted) {
            expiredGroups.inc(accepted.deletedGroups());
        } else if (effect instanceof Outcome.SeriesChanged changed
                && step instanceof Command.ChangeSeries change
                && change.action() == Command.SeriesAction.EXPIRE) {
            expiredSeries.inc(changed.series());
        }
    }
}
