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
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds settings in a valid rules document that have no effect, or not the effect that they appear to have. */
public final class IneffectiveSettings {
    private static final Pattern REGULAR_EXPRESSION = Pattern.compile("[|?+(\\[{^$,\\s]|\\.\\*");

    /** The maximum bytes of stored series to scan, for all {@code failed_when} conditions combined. */
    private static final long SERIES_BYTES_MAX = 16 << 20;

    private static final int ACCESS_WARNINGS_MAX = 1000;

    private final Rules rules;
    private final long bytesPerCondition;
    private final boolean hasExpiryWithoutKeep;
    private final Map<String, List<Grant>> grantsByLabel = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    private IneffectiveSettings(Rules rules) {
        long conditions = rules.list().stream()
                .mapToLong(rule -> rule.failedWhen().orElse(List.of()).size())
                .sum();
        this.rules = rules;
        this.bytesPerCondition = SERIES_BYTES_MAX / Math.max(1, conditions);
        this.hasExpiryWithoutKeep = rules.list().stream()
                .anyMatch(rule -> rule.keepPushTime().isEmpty()
                        && !rule.expireAfter().orElse(Duration.ZERO).isZero());
        for (Grant grant : rules.access()) {
            grant.selector()
                    .matchers()
                    .forEach(matcher -> grantsByLabel
                            .computeIfAbsent(matcher.name(), any -> new ArrayList<>())
                            .add(grant));
        }
    }

    /**
     * Returns a warning for each ineffective setting.
     *
     * @param isCompared selects the rules to compare with the stored groups, by position
     * @param stored the state that supplies the stored metrics and labels, if there is a cluster
     */
    public static List<String> findWarnings(Rules newRules, IntPredicate isCompared, Optional<StateView> stored) {
        IneffectiveSettings checker = new IneffectiveSettings(newRules);
        for (int i = 0; i < newRules.list().size(); i++) {
            Rule rule = newRules.list().get(i);
            String ruleSuffix = " of " + newRules.lines().nameRule(i) + " ";
            checker.checkRule(rule, ruleSuffix);
            if (stored.isPresent() && isCompared.test(i)) {
                checker.compareRule(rule, ruleSuffix, stored.get());
            }
            checker.checkAccess(rule, ruleSuffix);
        }
        return checker.warnings.stream().distinct().toList();
    }

    private void compareRule(Rule rule, String ruleSuffix, StateView view) {
        rule.runLabels()
                .ifPresent(names -> UnknownLabels.findInGroups(names, rule.selector(), view)
                        .forEach(finding -> warnings.add("run_labels" + ruleSuffix + finding)));
        rule.failedWhen()
                .orElse(List.of())
                .forEach(condition -> checkCondition(condition, "'" + condition.text() + "'" + ruleSuffix, view));
        rule.levels().orElse(List.of()).stream()
                .filter(name -> view.byName().get(name) == null && view.byName().get(name + "_total") != null)
                .forEach(name -> warnings.add("'" + name + "' in levels" + ruleSuffix
                        + "has no effect; a scrape shows that counter as " + name + "_total"));
        rule.lastSuccess().ifPresent(metric -> checkMetric(metric, "last_success" + ruleSuffix, view));
        rule.aggregation()
                .ifPresent(aggregation -> aggregation
                        .gauges()
                        .keySet()
                        .forEach(key -> checkGauge(key, "'" + key + "' in gauges" + ruleSuffix, view)));
    }

    private void checkRule(Rule rule, String ruleSuffix) {
        boolean mayExpire = rule.expireAfter()
                .map(ttl -> !ttl.isZero() || hasExpiryWithoutKeep)
                .orElse(rules.shortestExpiry().isPresent());
        // In log format 12, a rule also has the default.
        if (!mayExpire
                && rule.keepPushTime().isPresent()
                && !rule.keepPushTime().equals(rule.expireAfter().map(Rule.Expiry::defaultKeepPushTime))) {
            warnings.add("keep_push_time" + ruleSuffix + "has no effect, because its groups never expire");
        }
        if (rule.resourceLabels().isPresent()) {
            rule.selector().matchers().stream()
                    .filter(matcher -> !matcher.name().equals(GroupingKey.JOB) && !matcher.matches(""))
                    .findFirst()
                    .ifPresent(matcher -> warnings.add(
                            "resource_labels" + ruleSuffix + "has no effect, because an export has no label "
                                    + matcher.name() + " until a rule adds it; match only the job"));
        }
        rule.aggregation().ifPresent(aggregation -> {
            aggregation.droppedLabels().stream()
                    .filter(name -> !NameRules.LEGACY.isValidLabelName(name))
                    .forEach(name -> warnings.add("'" + name + "' in drop_labels" + ruleSuffix
                            + "has no effect on OTLP exports, whose label is " + OtlpNames.toLabelName(name)));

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
    private void checkAccess(Rule rule, String ruleSuffix) {
        if (warnings.size() >= ACCESS_WARNINGS_MAX) {
            return; // rules times grants could be millions of warnings
        }
        Set<String> droppedLabels =
                rule.aggregation().map(Aggregation::droppedLabels).orElse(Set.of());
        List<Grant> restricted = Stream.concat(droppedLabels.stream(), rule.runLabels().orElse(List.of()).stream())
                .flatMap(label -> grantsByLabel.getOrDefault(label, List.of()).stream())
                .toList();
        for (Grant grant : restricted) {
            if (excludesJob(grant.selector(), rule.selector()) || excludesJob(rule.selector(), grant.selector())) {
                continue;
            }
            grant.selector().matchers().stream()
                    .filter(matcher -> droppedLabels.contains(matcher.name())
                            && !matcher.matches("")
                            && grant.allows(Permission.PUSH))
                    .forEach(matcher -> warnings.add("drop_labels" + ruleSuffix + "removes " + matcher.name()
                            + ", so user \"" + grant.user() + "\" adds to totals outside its own groups"));
            grant.selector().matchers().stream()
                    .filter(matcher -> rule.runLabels().orElse(List.of()).contains(matcher.name()))
                    .forEach(matcher -> warnings.add("run_labels" + ruleSuffix + "leaves out " + matcher.name()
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

    private void checkCondition(FailureCondition condition, String subject, StateView view) {
        Optional.ofNullable(view.byName().get(condition.distributionName()))
                .filter(stored -> !stored.type().isScalar())
                .or(() -> checkMetric(condition.metric(), subject, view))
                .ifPresent(stored -> UnknownLabels.findInSeries(condition.labels(), stored, view, bytesPerCondition)
                        .forEach(finding -> warnings.add(subject + finding)));
    }

    /**
     * Returns the stored metric if it has a single value to compare, and otherwise adds a warning. A misspelled metric
     * name would make a failing job appear healthy.
     */
    private Optional<FamilyIndexEntry> checkMetric(String metric, String subject, StateView view) {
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

    private void checkGauge(String key, String subject, StateView view) {
        FamilyIndexEntry stored = view.byName().get(key);
        if (stored == null && REGULAR_EXPRESSION.matcher(key).find()) {
            warnings.add(subject + "cannot be a regular expression; write one name, with * as a wildcard");
        } else if (stored == null && !key.contains("*")) {
            warnings.add(
                    subject + "names a metric that no group has so far; use the name that scrapes show, with its unit");
        } else if (stored != null && GaugeMode.isIgnoredFor(stored.type())) {
            warnings.add(subject + "has no effect, because a " + stored.type().lowerCaseName() + " is always added up");
        } else if (Aggregation.isPattern(key) && matchesOnlyNonGauges(key, view)) {
            warnings.add(subject + "matches no stored gauge, but only metrics that are always added up");
        }
    }

    private static boolean matchesOnlyNonGauges(String pattern, StateView view) {
        Set<Boolean> ignoredFlags = new HashSet<>();
        view.byName().forEachEntry((name, stored) -> {
            if (Aggregation.matchesPattern(pattern, name)) {
                ignoredFlags.add(GaugeMode.isIgnoredFor(stored.type()));
            }
        });
        return ignoredFlags.equals(Set.of(true));
    }
}
