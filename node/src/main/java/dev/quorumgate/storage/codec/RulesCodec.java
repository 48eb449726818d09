package dev.quorumgate.storage.codec;

import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.InvalidSelectorException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Encodes and decodes the rules document. */
public final class RulesCodec {
    private RulesCodec() {}

    public static dev.quorumgate.proto.log.Rules encode(Rules rules) {
        var encoded = dev.quorumgate.proto.log.Rules.newBuilder().setText(rules.text());
        rules.list().forEach(rule -> encode(rule, encoded.addRulesBuilder()));
        for (Grant grant : rules.access()) {
            encoded.addAccessBuilder()
                    .setUser(grant.user())
                    .addAllMatchers(SelectorCodec.encode(grant.selector()))
                    .addAllRights(grant.rights().stream().map(Right::name).toList());
        }
        return encoded.build();
    }

    private static void encode(Rule rule, dev.quorumgate.proto.log.Rules.Rule.Builder encoded) {
        encoded.addAllMatchers(SelectorCodec.encode(rule.selector()));
        rule.expiry()
                .ifPresent(expiry -> encoded.setExpireAfterNanos(expiry.after().toNanos())
                        .setKeepPushTimeNanos(expiry.keepPushTime().toNanos()));
        rule.seriesExpiry().map(Duration::toNanos).ifPresent(encoded::setExpireSeriesAfterNanos);
        rule.expectedEvery().map(Duration::toNanos).ifPresent(encoded::setExpectedEveryNanos);
        if (rule.hasLimits()) {
            encoded.setMaxGroups(rule.limits().groups())
                    .setMaxSeries(rule.limits().series());
        }
        rule.aggregation().ifPresent(aggregation -> {
            encoded.setAggregate(aggregation.isOn()).addAllDropLabels(aggregation.droppedLabels());
            aggregation.gauges().forEach((name, mode) -> encoded.putGauges(name, mode.name()));
        });
    }

    /**
     * Decodes a document.
     *
     * @throws IllegalArgumentException if it has a value that this version does not know
     */
    public static Rules decode(dev.quorumgate.proto.log.Rules encoded) {
        try {
            List<Rule> rules = new ArrayList<>();
            for (var rule : encoded.getRulesList()) {
                rules.add(decode(rule));
            }
            List<Grant> access = new ArrayList<>();
            for (var grant : encoded.getAccessList()) {
                access.add(new Grant(
                        grant.getUser(),
                        SelectorCodec.decode(grant.getMatchersList()),
                        grant.getRightsList().stream().map(Right::valueOf).toList()));
            }
            return new Rules(encoded.getText(), rules, access);
        } catch (InvalidSelectorException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns the lowest format in which all settings have their effect. */
    static int formatOf(dev.quorumgate.proto.log.Rules encoded) {
        boolean isBeyondRules = encoded.getRulesList().stream()
                .anyMatch(rule -> rule.hasExpireSeriesAfterNanos()
                        || rule.getDropLabelsCount() > 0
                        || rule.getGaugesMap().keySet().stream().anyMatch(Aggregation::isPattern));
        return isBeyondRules ? LogFormat.BOUNDED_WORK : LogFormat.RULES;
    }

    private static Rule decode(dev.quorumgate.proto.log.Rules.Rule rule) throws InvalidSelectorException {
        Map<String, GaugeMode> gauges = new TreeMap<>();
        rule.getGaugesMap().forEach((name, mode) -> gauges.put(name, GaugeMode.valueOf(mode)));
        return new Rule(
                SelectorCodec.decode(rule.getMatchersList()),
                rule.hasExpireAfterNanos()
                        ? Optional.of(new Rule.Expiry(
                                Duration.ofNanos(rule.getExpireAfterNanos()),
                                Duration.ofNanos(rule.getKeepPushTimeNanos())))
                        : Optional.empty(),
                rule.hasExpireSeriesAfterNanos()
                        ? Optional.of(Duration.ofNanos(rule.getExpireSeriesAfterNanos()))
                        : Optional.empty(),
                rule.hasExpectedEveryNanos()
                        ? Optional.of(Duration.ofNanos(rule.getExpectedEveryNanos()))
                        : Optional.empty(),
                new StoreLimits(
                        rule.hasMaxGroups() ? rule.getMaxGroups() : StoreLimits.NONE,
                        rule.hasMaxSeries() ? rule.getMaxSeries() : StoreLimits.NONE),
                rule.hasAggregate()
                        ? Optional.of(
                                new Aggregation(rule.getAggregate(), gauges, Set.copyOf(rule.getDropLabelsList())))
                        : Optional.empty());
    }
}
