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
    private final Supplier<StateView> latestView;
    private final StoreLimits flagLimits;

    /**
     * A group or series limit and its usage. {@code rule}, {@code source} and {@code match} are empty if a flag sets
     * the limit.
     */
    private record Limit(String rule, String source, String match, String name, long used, long max) {}

    LimitMetrics(PrometheusRegistry registry, Supplier<StateView> latestView, StoreLimits flagLimits) {
        this.registry = registry;
        this.latestView = latestView;
        this.flagLimits = flagLimits;
    }

    void register() {
        registerGauge(
                "quorumgate_limit_max",
                "A limit on stored groups or series: --limit.groups, --limit.series, or max_groups or max_series of a rule.",
                limit -> true,
                Limit::max);
        registerGauge(
                "quorumgate_limit_used",
                "The groups or series that count towards quorumgate_limit_max.",
                limit -> true,
                Limit::used);
        registerGauge(
                "quorumgate_rule_limit_usage_ratio",
                "Fraction of a rule's limit that is in use. At 1, new groups or series are rejected.",
                limit -> !limit.rule.isEmpty(),
                limit -> limit.max == 0 ? 1 : (double) limit.used / limit.max);
    }

    private void registerGauge(String name, String help, Predicate<Limit> filter, ToDoubleFunction<Limit> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("rule", "source", "match", "limit")
                .callback(callback -> collectLimits().stream()
                        .filter(filter)
                        .forEach(limit -> callback.call(
                                value.applyAsDouble(limit), limit.rule, limit.source, limit.match, limit.name)))
                .register(registry);
    }

    private List<Limit> collectLimits() {
        StateView view = latestView.get();
        List<Limit> limits = new ArrayList<>();
        limits.add(new Limit("", "", "", "--limit.groups", view.byKey().size(), flagLimits.groups()));
        limits.add(new Limit("", "", "", "--limit.series", view.seriesCount(), flagLimits.series()));
        ActiveRules rules = view.rules();
        for (int i : rules.document().limitedRules()) {
            Rule rule = rules.document().list().get(i);
            ActiveRules.Usage used = rules.usage().get(i);
            String ruleNumber = Integer.toString(i + 1);
            String source = rules.document().lines().locateRule(i);
            String match = rule.selector().toUnescapedString();
            limits.add(new Limit(
                    ruleNumber,
                    source,
                    match,
                    "max_groups",
                    used.groups(),
                    rule.limits().groups()));
            limits.add(new Limit(
                    ruleNumber,
                    source,
                    match,
                    "max_series",
                    used.series(),
                    rule.limits().series()));
        }
        limits.removeIf(limit -> limit.max == StoreLimits.NONE);
        return limits;
    }
}
