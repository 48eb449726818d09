package dev.quorumgate.gateway.rules;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes the protections among a cluster's rules as YAML: the access section, and the settings that shape totals. */
public final class RulesWriter {
    private RulesWriter() {}

    /** Returns a document with only the protections. It is not parsed again, because stored rules must always open. */
    public static Rules keepOnlyProtections(Rules rules) {
        List<Rule> kept = rules.list().stream()
                .filter(rule -> rule.aggregation().isPresent()
                        || rule.resourceLabels().isPresent()
                        || rule.levels().isPresent())
                .map(RulesWriter::keepOnlyTotals)
                .toList();
        StringBuilder text = new StringBuilder(kept.isEmpty() ? "rules: []\n" : "rules:\n");
        kept.forEach(rule -> writeRule(rule, text));
        text.append(rules.access().isEmpty() ? "" : "access:\n");
        rules.access().forEach(grant -> writeGrant(grant, text));
        return new Rules(text.toString(), kept, rules.access());
    }

    private static Rule keepOnlyTotals(Rule rule) {
        return new Rule(
                rule.selector(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                StoreLimits.UNLIMITED,
                rule.aggregation(),
                rule.resourceLabels(),
                rule.levels(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static void writeRule(Rule rule, StringBuilder text) {
        text.append("  - match: ").append(quote(rule.selector())).append('\n');
        rule.aggregation().ifPresent(aggregation -> writeAggregation(aggregation, text));
        rule.resourceLabels().ifPresent(names -> writeKey("resource_labels", formatList(names), text));
        rule.levels().ifPresent(names -> writeKey("levels", formatList(names), text));
    }

    private static void writeAggregation(Aggregation aggregation, StringBuilder text) {
        writeKey("aggregate", String.valueOf(aggregation.isEnabled()), text);
        if (!aggregation.gauges().isEmpty()) {
            String modes = aggregation.gauges().entrySet().stream()
                    .map(gauge -> quote(gauge.getKey()) + ": " + nameOf(gauge.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
            writeKey("gauges", modes, text);
        }
        if (!aggregation.droppedLabels().isEmpty()) {
            writeKey("drop_labels", formatList(aggregation.droppedLabels()), text);
        }
    }

    private static void writeGrant(Grant grant, StringBuilder text) {
        text.append("  - user: ").append(quote(grant.user())).append('\n');
        writeKey("match", quote(grant.selector()), text);
        writeKey(
                "may",
                grant.permissions().stream().map(RulesWriter::nameOf).toList().toString(),
                text);
    }

    private static void writeKey(String key, String value, StringBuilder text) {
        text.append("    ").append(key).append(": ").append(value).append('\n');
    }

    private static String formatList(Collection<String> values) {
        return values.stream().map(RulesWriter::quote).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a YAML string. YAML's double quotes have all of Go's escapes. */
    static String quote(String text) {
        return GoQuote.quoteWhole(text);
    }

    /** Returns a selector as the value of {@code match}. */
    static String quote(GroupSelector selector) {
        return "'" + selector + "'";
    }
}
