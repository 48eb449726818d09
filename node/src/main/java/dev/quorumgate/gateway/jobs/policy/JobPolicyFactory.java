package dev.quorumgate.gateway.jobs.policy;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates {@link JobPolicy} instances from the active rules. Equal policies are created only once, because parsing a
 * schedule is slow. Not thread-safe.
 */
public final class JobPolicyFactory {
    private final ActiveRules activeRules;
    private final boolean hasJobRules;
    private final long fingerprint;
    private final Map<List<?>, JobPolicy> policies = new HashMap<>();

    // A policy has several settings, and the rules are matched once for all of them.
    private @Nullable GroupingKey lastKey;
    private int[] lastMatches = {};

    public JobPolicyFactory(ActiveRules activeRules) {
        this.activeRules = activeRules;
        this.fingerprint = activeRules.scheduledSince().stream().reduce(rules().hash(), Hash64::mix);
        this.hasJobRules = rules().recordsRuns()
                || rules().list().stream()
                        .flatMap(rule -> Stream.of(
                                rule.schedule(),
                                rule.grace(),
                                rule.maxDuration(),
                                rule.failAfter(),
                                rule.lastSuccess(),
                                rule.runLabels()))
                        .anyMatch(Optional::isPresent);
    }

    public Rules rules() {
        return activeRules.document();
    }

    /** Returns whether any rule has a job monitoring setting, such as a schedule or failure condition. */
    public boolean hasJobRules() {
        return hasJobRules;
    }

    /** Returns a hash that differs between rules that may give different policies. */
    public long fingerprint() {
        return fingerprint;
    }

    public <T> Optional<T> findRuleSetting(GroupingKey key, Function<Rule, Optional<T>> setting) {
        int ruleIndex = findRuleIndex(key, setting);
        return ruleIndex < 0 ? Optional.empty() : setting.apply(rules().list().get(ruleIndex));
    }

    private int findRuleIndex(GroupingKey key, Function<Rule, ? extends Optional<?>> setting) {
        if (hasJobRules && !Objects.equals(key, lastKey)) {
            lastKey = key;
            lastMatches = rules().index().findMatches(key);
        }
        for (int i : lastMatches) {
            if (setting.apply(rules().list().get(i)).isPresent()) {
                return i;
            }
        }
        return -1;
    }

    /** Returns a group's policy from the rules and the group's pings, ignoring the other groups of its check. */
    public JobPolicy policyOf(Group group) {
        return !hasJobRules && group.runs().pingSettings().isEmpty()
                ? JobPolicy.NONE
                : policyOf(group.key(), JobSettings.NONE.with(group.runs().settings()));
    }

    public JobPolicy policyOf(GroupingKey key, JobSettings pingSettings) {
        return policyOf(key, findRuleIndex(key, Rule::schedule), pingSettings);
    }

    private JobPolicy policyOf(GroupingKey key, int ruleIndex, JobSettings pingSettings) {
        JobPolicy.ScheduleKey scheduleKey = ruleIndex < 0
                ? new JobPolicy.ScheduleKey(pingSettings.schedule(), Optional.empty(), 0)
                : new JobPolicy.ScheduleKey(
                        rules().list().get(ruleIndex).schedule(),
                        Optional.of(ruleIndex + 1),
                        TimeUnit.NANOSECONDS.toSeconds(activeRules.scheduledSinceOf(ruleIndex, key.job())));
        JobSettings ruleSettings = new JobSettings(
                false,
                scheduleKey.spec().filter(any -> ruleIndex >= 0),
                findRuleSetting(key, Rule::grace),
                findRuleSetting(key, Rule::maxDuration),
                findRuleSetting(key, Rule::failAfter),
                findRunLabels(key));
        return policies.computeIfAbsent(
                List.of(ruleIndex, scheduleKey.appliedAtSeconds(), ruleSettings, pingSettings),
                any -> JobPolicy.of(scheduleKey, ruleSettings, pingSettings));
    }

    /** Reads {@code each_group: true} as an empty list, unless an earlier stored rule exempts the group with false. */
    private Optional<List<String>> findRunLabels(GroupingKey key) {
        boolean isEachGroup = findRuleSetting(key, Rule::eachGroup).orElse(false);
        return findRuleSetting(
                key,
                rule -> rule.runLabels()
                        .or(() -> rule.eachGroup().filter(any -> isEachGroup).map(any -> List.of())));
    }

    /** Returns the policy of a job that a rule expects, and that has no groups. */
    public JobPolicy policyOf(Rules.Expectation expectation) {
        return policyOf(expectation.selector().commonKey(), expectation.ruleIndex(), JobSettings.NONE);
    }
}
