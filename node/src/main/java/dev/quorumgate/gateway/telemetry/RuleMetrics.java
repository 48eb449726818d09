package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Groups;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/** The metrics of expiry, limits and idempotency keys. */
public final class RuleMetrics {
    private final Counter expired;

    RuleMetrics(PrometheusRegistry registry, Supplier<Groups> latest) {
        expired = Counter.builder()
                .name("quorumgate_groups_expired_total")
                .help("Groups whose metrics or push times expired while this node was the leader.")
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_rule_limit_usage_ratio")
                .help("The used part of a limit in the rules. At 1, new groups or series are refused.")
                .labelNames("rule", "match", "limit")
                .callback(callback -> usage(latest.get().rules(), callback))
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_idempotency_window_seconds")
                .help("Time for which a retry with an Idempotency-Key is recognized.")
                .callback(callback -> {
                    Groups view = latest.get();
                    callback.call((double) view.history()
                            .keys()
                            .window(view.position().timeNanos())
                            .toSeconds());
                })
                .register(registry);
    }

    public void countExpired(long groups) {
        expired.inc(groups);
    }

    private static void usage(ActiveRules rules, GaugeWithCallback.Callback callback) {
        for (int i = 0; i < rules.usage().size(); i++) {
            Rule rule = rules.document().list().get(i);
            String number = Integer.toString(i + 1);
            String match = rule.selector().toString();
            ratio(rules.usage().get(i).groups(), rule.limits().groups())
                    .ifPresent(ratio -> callback.call(ratio, number, match, "max_groups"));
            ratio(rules.usage().get(i).series(), rule.limits().series())
                    .ifPresent(ratio -> callback.call(ratio, number, match, "max_series"));
        }
    }

    private static Optional<Double> ratio(long used, long limit) {
        return limit == StoreLimits.NONE ? Optional.empty() : Optional.of(limit == 0 ? 1 : (double) used / limit);
    }
}
