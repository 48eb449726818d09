package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.StateView;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Exposes the limits that flags and rules set on stored groups and series, and the usage of each limit. */
final class LimitMetrics {
    private final PrometheusRegistry registry;
    private final Supplier<StateView> latest;
    private final StoreLimits ofFlags;

    /** A group or series limit and its usage. {@code rule} and {@code match} are empty if a flag sets the limit. */
    private record Limit(String rule, String match, String name, long used, long max) {}

    LimitMetrics(PrometheusRegistry registry, Supplier<StateView> latest, StoreLimits ofFlags) {
        this.registry = registry;
        this.latest = latest;
        this.ofFlags = ofFlags;
    }

    void register() {
        gauge(
                "quorumgate_limit_max",
                "A limit on stored groups or series: --limit.groups, --limit.series, or max_groups or max_series of a rule.",
                limit -> true,
                Limit::max);
        gauge(
                "quorumgate_limit_used",
                "The groups or series that count towards quorumgate_limit_max.",
                limit -> true,
                Limit::used);
        gauge(
                "quorumgate_rule_limit_usage_ratio",
                "Fraction of a rule's limit that is in use. At 1, new groups or series are rejected.",
                limit -> !limit.rule.isEmpty(),
                limit -> limit.max == 0 ? 1 : (double) limit.used / limit.max);
    }

    private void gauge(String name, String help, Predicate<Limit> isShown, ToDoubleFunction<Limit> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("rule", "match", "limit")
                .callback(callback -> limits().stream()
                        .filter(isShown)
                        .forEach(limit ->
                                callback.call(value.applyAsDouble(limit), limit.rule, limit.match, limit.name)))
                .register(registry);
    }

    private List<Limit> limits() {
        StateView view = latest.get();
        List<Limit> limits = new ArrayList<>();
        limits.add(new Limit("", "", "--limit.groups", view.byKey().size(), ofFlags.groups()));
        limits.add(new Limit("", "", "--limit.series", view.seriesCount(), ofFlags.series()));
        ActiveRules rules = view.rules();
        for (int i = 0; i < rules.usage().size(); i++) {
            Rule rule = rules.document().list().get(i);
            ActiveRules.Usage used = rules.usage().get(i);
            String number = Integer.toString(i + 1);
            String match = rule.selector().toString();
            limits.add(new Limit(
                    number, match, "max_groups", used.groups(), rule.limits().groups()));
            limits.add(new Limit(
                    number, match, "max_series", used.series(), rule.limits().series()));
        }
        limits.removeIf(limit -> limit.max == StoreLimits.NONE);
        return limits;
    }
}
