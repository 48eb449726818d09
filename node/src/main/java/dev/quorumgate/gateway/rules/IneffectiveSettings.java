package dev.quorumgate.gateway.rules;

import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.OtlpNames;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.state.command.ReservedFamilies;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds settings in a valid rules document that have no effect, or not the effect that they appear to have. */
public final class IneffectiveSettings {
    private static final Pattern REGULAR_EXPRESSION = Pattern.compile("[|?+(\\[{^$,\\s]|\\.\\*");

    /** The maximum bytes of stored series to scan, for all {@code failed_when} conditions combined. */
    private static final long SERIES_BYTES_MAX = 16 << 20;

    private final StateView view;
    private final long bytesPerCondition;
    private final List<String> warnings = new ArrayList<>();

    private IneffectiveSettings(Rules newRules, StateView view) {
        long conditions = newRules.list().stream()
                .mapToLong(rule -> rule.failedWhen().orElse(List.of()).size())
                .sum();
        this.view = view;
        this.bytesPerCondition = SERIES_BYTES_MAX / Math.max(1, conditions);
    }

    /** Returns a warning for each ineffective setting. The state view supplies the types of the stored metrics. */
    public static List<String> findWarnings(Rules newRules, StateView view) {
        IneffectiveSettings checker = new IneffectiveSettings(newRules, view);
        for (int i = 0; i < newRules.list().size(); i++) {
            checker.checkRule(newRules.list().get(i), " of rule " + (i + 1) + " ");
            checker.checkAccess(newRules.list().get(i), newRules.access(), i + 1);
        }
        return checker.warnings.stream().distinct().toList();
    }

    private void checkRule(Rule rule, String ruleSuffix) {
        rule.expiry()
                .filter(expiry ->
                        expiry.ttl().isZero() && !expiry.keepPushTime().equals(RulesParser.KEEP_PUSH_TIME_DEFAULT_MIN))
                .ifPresent(any ->
                        warnings.add("keep_push_time" + ruleSuffix + "has no effect, because its groups never expire"));
        rule.runLabels()
                .ifPresent(names -> UnknownLabels.findInGroups(names, rule.selector(), view)
                        .forEach(finding -> warnings.add("run_labels" + ruleSuffix + finding)));
        if (rule.resourceLabels().isPresent()) {
            rule.selector().matchers().stream()
                    .filter(matcher -> !matcher.name().equals(GroupingKey.JOB) && !matcher.matches(""))
                    .findFirst()
                    .ifPresent(matcher -> warnings.add(
                            "resource_labels" + ruleSuffix + "has no effect, because an export has no label "
                                    + matcher.name() + " until a rule adds it; match only the job"));
        }
        rule.failedWhen()
                .orElse(List.of())
                .forEach(condition -> checkCondition(condition, "'" + condition.text() + "'" + ruleSuffix));
        rule.levels().orElse(List.of()).stream()
                .filter(name -> view.byName().get(name) == null && view.byName().get(name + "_total") != null)
                .forEach(name -> warnings.add("'" + name + "' in levels" + ruleSuffix
                        + "has no effect; a scrape shows that counter as " + name + "_total"));
        rule.lastSuccess().ifPresent(metric -> checkMetric(metric, "last_success" + ruleSuffix));
        rule.aggregation().ifPresent(aggregation -> {
            aggregation.droppedLabels().stream()
                    .filter(name -> !NameRules.LEGACY.isValidLabelName(name))
                    .forEach(name -> warnings.add("'" + name + "' in drop_labels" + ruleSuffix
                            + "has no effect on OTLP exports, whose label is " + OtlpNames.toLabelName(name)));
            aggregation.gauges().keySet().forEach(key -> checkGauge(key, "'" + key + "' in gauges" + ruleSuffix));
            rule.selector().matchers().stream()
                    .filter(matcher -> aggregation.droppedLabels().contains(matcher.name()) && !matcher.matches(""))
                    .forEach(
                            matcher -> warnings.add(
                                    "drop_labels" + ruleSuffix + "removes " + matcher.name()
                                            + ", so the totals are in a group that the rule does not match; its expiry and limits do not apply there"));
        });
    }

    /**
     * Warns if a rule drops or ignores a label that restricts a user's access. The push permission is checked against
     * the labels that the client sends, before any are dropped.
     */
    private void checkAccess(Rule rule, List<Grant> access, int ruleNumber) {
        Set<String> droppedLabels =
                rule.aggregation().map(Aggregation::droppedLabels).orElse(Set.of());
        for (Grant grant : access) {
            if (excludesJob(grant.selector(), rule.selector()) || excludesJob(rule.selector(), grant.selector())) {
                continue;
            }
            grant.selector().matchers().stream()
                    .filter(matcher -> droppedLabels.contains(matcher.name())
                            && !matcher.matches("")
                            && grant.allows(Permission.PUSH))
                    .forEach(matcher -> warnings.add("drop_labels of rule " + ruleNumber + " removes " + matcher.name()
                            + ", so user \"" + grant.user() + "\" adds to totals outside its own groups"));
            grant.selector().matchers().stream()
                    .filter(matcher -> rule.runLabels().orElse(List.of()).contains(matcher.name()))
                    .forEach(
                            matcher -> warnings.add("run_labels of rule " + ruleNumber + " leaves out " + matcher.name()
                                    + ", so the groups of user \"" + grant.user()
                                    + "\" share a check with others, and they clear each other's failures"));
        }
    }

    private static boolean excludesJob(GroupSelector selector, GroupSelector jobSelector) {
        return jobSelector
                .exactJobName()
                .filter(job -> selector.matchers().stream()
                        .anyMatch(matcher -> matcher.name().equals(GroupingKey.JOB) && !matcher.matches(job)))
                .isPresent();
    }

    private void checkCondition(FailureCondition condition, String subject) {
        Optional.ofNullable(view.byName().get(condition.distributionName()))
                .filter(stored -> !stored.type().isScalar())
                .or(() -> checkMetric(condition.metric(), subject))
                .ifPresent(stored -> UnknownLabels.findInSeries(condition.labels(), stored, view, bytesPerCondition)
                        .forEach(finding -> warnings.add(subject + finding)));
    }

    /**
     * Returns the stored metric if it has a single value to compare, and otherwise adds a warning. A misspelled metric
     * name would make a failing job appear healthy.
     */
    private Optional<FamilyIndexEntry> checkMetric(String metric, String subject) {
        FamilyIndexEntry stored = view.byName().get(metric);
        if (ReservedFamilies.isSetByGateway(metric)) {
            warnings.add(
                    subject
                            + "does not refer to a pushed metric; rejected pushes and exit codes make a job fail without a rule");
        } else if (stored == null) {
            warnings.add(subject + "names a metric that no group has so far; check its spelling");
        } else if (!stored.type().isScalar()) {
            warnings.add(subject + "has no effect, because a " + stored.type().lowerCaseName()
                    + " has no single value; name its _count or _sum");
        } else {
            return Optional.of(stored);
        }
        return Optional.empty();
    }

    private void checkGauge(String key, String subject) {
        FamilyIndexEntry stored = view.byName().get(key);
        if (stored == null && REGULAR_EXPRESSION.matcher(key).find()) {
            warnings.add(subject + "cannot be a regular expression; write one name, with * as a wildcard");
        } else if (stored == null && !key.contains("*")) {
            warnings.add(
                    subject + "names a metric that no group has so far; use the name that scrapes show, with its unit");
        } else if (stored != null && GaugeMode.isIgnoredFor(stored.type())) {
            warnings.add(subject + "has no effect, because a " + stored.type().lowerCaseName() + " is always added up");
        } else if (Aggregation.isPattern(key) && matchesOnlyNonGauges(key)) {
            warnings.add(subject + "matches no stored gauge, but only metrics that are always added up");
        }
    }

    private boolean matchesOnlyNonGauges(String pattern) {
        Set<Boolean> ignoredFlags = new HashSet<>();
        view.byName().forEachEntry((name, stored) -> {
            if (Aggregation.matchesPattern(pattern, name)) {
                ignoredFlags.add(GaugeMode.isIgnoredFor(stored.type()));
            }
        });
        return ignoredFlags.equals(Set.of(true));
    }
}
