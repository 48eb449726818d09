package dev.quorumgate.storage.codec;

import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.proto.log.Rules.Condition;
import dev.quorumgate.proto.log.Rules.Conditions;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.rules.Timing;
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
        rule.timing()
                .filter(Timing::hasCron)
                .ifPresent(timing -> encoded.setSchedule(timing.cron()).setTimezone(timing.zone()));
        rule.timing()
                .filter(timing -> !timing.hasCron())
                .ifPresent(timing ->
                        encoded.setExpectedEveryNanos(timing.interval().toNanos()));
        rule.grace().map(Duration::toNanos).ifPresent(encoded::setGraceNanos);
        rule.eachGroup().ifPresent(encoded::setEachGroup);
        rule.failedWhen()
                .ifPresent(conditions -> encoded.setFailedWhen(Conditions.newBuilder()
                        .addAllConditions(
                                conditions.stream().map(RulesCodec::encode).toList())));
        rule.resourceLabels()
                .ifPresent(names -> encoded.getResourceLabelsBuilder().addAllNames(names));
        rule.levels().ifPresent(names -> encoded.getLevelsBuilder().addAllNames(names));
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
        if (encoded.getRulesList().stream().anyMatch(rule -> rule.hasLevels())) {
            return LogFormat.FITTING_KEYS;
        }
        boolean isBeyondRules = encoded.getRulesList().stream()
                .anyMatch(rule -> rule.hasExpireSeriesAfterNanos()
                        || (rule.hasExpectedEveryNanos() && rule.getExpectedEveryNanos() == 0)
                        || !rule.getSchedule().isEmpty()
                        || rule.hasGraceNanos()
                        || rule.hasEachGroup()
                        || rule.hasFailedWhen()
                        || rule.hasResourceLabels()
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
                timing(rule),
                rule.hasGraceNanos() ? Optional.of(Duration.ofNanos(rule.getGraceNanos())) : Optional.empty(),
                rule.hasEachGroup() ? Optional.of(rule.getEachGroup()) : Optional.empty(),
                rule.hasFailedWhen()
                        ? Optional.of(rule.getFailedWhen().getConditionsList().stream()
                                .map(RulesCodec::decode)
                                .toList())
                        : Optional.empty(),
                new StoreLimits(
                        rule.hasMaxGroups() ? rule.getMaxGroups() : StoreLimits.NONE,
                        rule.hasMaxSeries() ? rule.getMaxSeries() : StoreLimits.NONE),
                rule.hasAggregate()
                        ? Optional.of(
                                new Aggregation(rule.getAggregate(), gauges, Set.copyOf(rule.getDropLabelsList())))
                        : Optional.empty(),
                rule.hasResourceLabels()
                        ? Optional.of(List.copyOf(rule.getResourceLabels().getNamesList()))
                        : Optional.empty(),
                rule.hasLevels() ? Optional.of(List.copyOf(rule.getLevels().getNamesList())) : Optional.empty());
    }

    private static Optional<Timing> timing(dev.quorumgate.proto.log.Rules.Rule rule) {
        if (!rule.getSchedule().isEmpty()) {
            return Optional.of(Timing.by(rule.getSchedule(), rule.getTimezone()));
        }
        return rule.hasExpectedEveryNanos()
                ? Optional.of(Timing.every(Duration.ofNanos(rule.getExpectedEveryNanos())))
                : Optional.empty();
    }

    private static Condition encode(FailureCondition condition) {
        return Condition.newBuilder()
                .setMetric(condition.metric())
                .setComparison(condition.comparison().name())
                .setNumber(condition.number())
                .setText(condition.text())
                .build();
    }

    private static FailureCondition decode(Condition condition) {
        return new FailureCondition(
                condition.getMetric(),
                FailureCondition.Comparison.valueOf(condition.getComparison()),
                condition.getNumber(),
                condition.getText());
    }
}
