package dev.quorumgate.storage.codec;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.proto.log.Rules.Condition;
import dev.quorumgate.proto.log.Rules.Conditions;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.InvalidSelectorException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Converts the rules document and job settings to and from protobuf messages. */
public final class RulesCodec {
    /**
     * Matches the schedules that log format 7 supports: an empty string, a macro such as {@code @daily}, or a single
     * cron expression without {@code L} as the day of the month.
     */
    private static final Pattern SCHEDULE_OF_FORMAT_7 = Pattern.compile("|@\\w+|([^ ;]+ ){2}[^ ;lL]+( [^ ;]+){2}");

    private RulesCodec() {}

    public static dev.quorumgate.proto.log.Rules encode(Rules rules) {
        var encoded = dev.quorumgate.proto.log.Rules.newBuilder().setText(rules.text());
        rules.list().forEach(rule -> encode(rule, encoded.addRulesBuilder()));
        for (Grant grant : rules.access()) {
            encoded.addAccessBuilder()
                    .setUser(grant.user())
                    .addAllMatchers(SelectorCodec.encode(grant.selector()))
                    .addAllRights(
                            grant.permissions().stream().map(Permission::name).toList());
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
                .filter(ScheduleSpec::hasCron)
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
        rule.runLabels().ifPresent(names -> encoded.getRunLabelsBuilder().addAllNames(names));
        rule.levels().ifPresent(names -> encoded.getLevelsBuilder().addAllNames(names));
        rule.maxDuration().map(Duration::toNanos).ifPresent(encoded::setMaxDurationNanos);
        rule.failAfter().ifPresent(encoded::setFailAfter);
        rule.lastSuccess().ifPresent(encoded::setLastSuccess);
        rule.labels().ifPresent(labels -> {
            var all = encoded.getLabelsBuilder();
            labels.forEach(label -> all.addLabelsBuilder().setName(label.name()).setValue(label.value()));
        });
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
     * Decodes a rules document.
     *
     * @throws IllegalArgumentException if the document contains a value that this version does not support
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
                        grant.getRightsList().stream().map(Permission::valueOf).toList()));
            }
            return new Rules(encoded.getText(), rules, access);
        } catch (InvalidSelectorException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns the lowest log format that supports every setting in the rules. */
    static int formatOf(dev.quorumgate.proto.log.Rules encoded) {
        if (uses(encoded, GaugeMode.SUM_RECENT)) {
            return LogFormat.RECENT_SUMS;
        }
        if (uses(encoded, GaugeMode.LAST_RUN)) {
            return LogFormat.PROCESS_GAUGES;
        }
        if (encoded.getRulesList().stream().anyMatch(rule -> rule.hasRunLabels()) || uses(encoded, GaugeMode.REPLACE)) {
            return LogFormat.CHECKS;
        }
        if (encoded.getRulesList().stream().anyMatch(RulesCodec::needsFormat8)) {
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

    private static boolean uses(dev.quorumgate.proto.log.Rules encoded, GaugeMode mode) {
        return encoded.getRulesList().stream()
                .anyMatch(rule -> rule.getGaugesMap().containsValue(mode.name()));
    }

    private static boolean needsFormat8(dev.quorumgate.proto.log.Rules.Rule rule) {
        return rule.hasLevels()
                || rule.hasMaxDurationNanos()
                || rule.hasFailAfter()
                || rule.hasLastSuccess()
                || rule.hasLabels()
                || !SCHEDULE_OF_FORMAT_7.matcher(rule.getSchedule()).matches()
                || rule.getFailedWhen().getConditionsList().stream()
                        .anyMatch(condition -> condition.getMatchersCount() > 0);
    }

    public static dev.quorumgate.proto.log.JobSettings encodeSettings(JobSettings settings) {
        var encoded = dev.quorumgate.proto.log.JobSettings.newBuilder().setWithdraws(settings.withdraws());
        settings.timing()
                .ifPresent(timing -> encoded.setExpectedEveryNanos(
                                timing.interval().toNanos())
                        .setSchedule(timing.cron())
                        .setTimezone(timing.zone()));
        settings.grace().map(Duration::toNanos).ifPresent(encoded::setGraceNanos);
        settings.maxDuration().map(Duration::toNanos).ifPresent(encoded::setMaxDurationNanos);
        settings.failAfter().ifPresent(encoded::setFailAfter);
        settings.runLabels().ifPresent(names -> encoded.getRunLabelsBuilder().addAllNames(names));
        return encoded.build();
    }

    public static JobSettings decodeSettings(dev.quorumgate.proto.log.JobSettings settings) {
        return new JobSettings(
                settings.getWithdraws(),
                optional(
                        settings.hasExpectedEveryNanos(),
                        new ScheduleSpec(
                                Duration.ofNanos(settings.getExpectedEveryNanos()),
                                settings.getSchedule(),
                                settings.getTimezone())),
                optional(settings.hasGraceNanos(), Duration.ofNanos(settings.getGraceNanos())),
                optional(settings.hasMaxDurationNanos(), Duration.ofNanos(settings.getMaxDurationNanos())),
                optional(settings.hasFailAfter(), settings.getFailAfter()),
                optional(
                        settings.hasRunLabels(),
                        List.copyOf(settings.getRunLabels().getNamesList())));
    }

    private static <T> Optional<T> optional(boolean isPresent, T value) {
        return isPresent ? Optional.of(value) : Optional.empty();
    }

    private static Rule decode(dev.quorumgate.proto.log.Rules.Rule rule) throws InvalidSelectorException {
        Map<String, GaugeMode> gauges = new TreeMap<>();
        rule.getGaugesMap().forEach((name, mode) -> gauges.put(name, GaugeMode.valueOf(mode)));
        List<FailureCondition> conditions = new ArrayList<>();
        for (Condition condition : rule.getFailedWhen().getConditionsList()) {
            conditions.add(decode(condition));
        }
        return new Rule(
                SelectorCodec.decode(rule.getMatchersList()),
                optional(
                        rule.hasExpireAfterNanos(),
                        new Rule.Expiry(
                                Duration.ofNanos(rule.getExpireAfterNanos()),
                                Duration.ofNanos(rule.getKeepPushTimeNanos()))),
                optional(rule.hasExpireSeriesAfterNanos(), Duration.ofNanos(rule.getExpireSeriesAfterNanos())),
                timing(rule),
                optional(rule.hasGraceNanos(), Duration.ofNanos(rule.getGraceNanos())),
                optional(rule.hasEachGroup(), rule.getEachGroup()),
                optional(rule.hasFailedWhen(), List.copyOf(conditions)),
                new StoreLimits(
                        rule.hasMaxGroups() ? rule.getMaxGroups() : StoreLimits.NONE,
                        rule.hasMaxSeries() ? rule.getMaxSeries() : StoreLimits.NONE),
                optional(
                        rule.hasAggregate(),
                        new Aggregation(rule.getAggregate(), gauges, Set.copyOf(rule.getDropLabelsList()))),
                optional(
                        rule.hasResourceLabels(),
                        List.copyOf(rule.getResourceLabels().getNamesList())),
                optional(rule.hasLevels(), List.copyOf(rule.getLevels().getNamesList())),
                optional(rule.hasMaxDurationNanos(), Duration.ofNanos(rule.getMaxDurationNanos())),
                optional(rule.hasFailAfter(), rule.getFailAfter()),
                optional(rule.hasLastSuccess(), rule.getLastSuccess()),
                optional(
                        rule.hasLabels(),
                        rule.getLabels().getLabelsList().stream()
                                .map(label -> new Label(label.getName(), label.getValue()))
                                .toList()),
                optional(rule.hasRunLabels(), List.copyOf(rule.getRunLabels().getNamesList())));
    }

    private static Optional<ScheduleSpec> timing(dev.quorumgate.proto.log.Rules.Rule rule) {
        if (!rule.getSchedule().isEmpty()) {
            return Optional.of(ScheduleSpec.by(rule.getSchedule(), rule.getTimezone()));
        }
        return rule.hasExpectedEveryNanos()
                ? Optional.of(ScheduleSpec.every(Duration.ofNanos(rule.getExpectedEveryNanos())))
                : Optional.empty();
    }

    private static Condition encode(FailureCondition condition) {
        return Condition.newBuilder()
                .setMetric(condition.metric())
                .addAllMatchers(SelectorCodec.encode(condition.labels()))
                .setComparison(condition.comparison().name())
                .setNumber(condition.number())
                .setText(condition.text())
                .build();
    }

    private static FailureCondition decode(Condition condition) throws InvalidSelectorException {
        return new FailureCondition(
                condition.getMetric(),
                SelectorCodec.decode(condition.getMatchersList()),
                FailureCondition.Comparison.valueOf(condition.getComparison()),
                condition.getNumber(),
                condition.getText());
    }
}
