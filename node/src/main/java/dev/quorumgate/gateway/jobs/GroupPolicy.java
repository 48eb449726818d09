package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.LastSuccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The time-independent result of applying the job monitoring rules to one group. Lists and scrapes need it for every
 * group, so each tree leaf of the state view caches it until the leaf's groups or the rules change. Adjacent groups
 * with equal policies share one instance.
 *
 * @param pingSettings the settings from the group's pings, including removals of settings, which sampling must not lose
 * @param checkKeyHash the hash of the group's check key, or 0 if the check key equals the grouping key
 * @param isFailureFree true if the group has no recorded failure, and cannot fail without another push
 * @param conditionFailure the failure caused by the group's current values, or null if they meet no failure
 *     condition
 * @param lastSuccessSeconds the {@code last_success} gauge's value in Unix seconds, 0 if the gauge is missing, or empty
 *     if none is required
 */
record GroupPolicy(
        JobPolicy jobPolicy,
        JobSettings pingSettings,
        long checkKeyHash,
        boolean isFailureFree,
        List<FailureCondition> conditions,
        @Nullable FailureCause conditionFailure,
        Optional<Long> lastSuccessSeconds) {
    private static final GroupPolicy DEFAULT =
            new GroupPolicy(JobPolicy.NONE, JobSettings.NONE, 0, true, List.of(), null, Optional.empty());

    /**
     * The policies of the groups in one tree leaf, in leaf order.
     *
     * @param healthyUntilSeconds the time, in Unix seconds, before which no group in the leaf is failing or overdue,
     *     unless its whole job misses the learned interval
     */
    record LeafPolicies(ActiveRules rules, List<GroupPolicy> policies, long healthyUntilSeconds) {}

    private static final class LeafCache {
        private volatile @Nullable LeafPolicies latest;
    }

    static LeafPolicies of(Leaf<GroupingKey, Group> leaf, JobPolicyFactory factory) {
        LeafCache cache = leaf.computeIfAbsent(LeafCache.class, any -> new LeafCache());
        LeafPolicies cached = cache.latest;
        if (cached == null || !factory.hasRulesOf(cached.rules)) {
            List<GroupPolicy> policies = new ArrayList<>(leaf.size());
            GroupPolicy previous = DEFAULT;
            long healthyUntilSeconds = Long.MAX_VALUE;
            for (int i = 0; i < leaf.size(); i++) {
                GroupPolicy current = of(leaf.value(i), factory);
                previous = Objects.equals(current, previous) ? previous : current;
                policies.add(previous);
                healthyUntilSeconds = Objects.equals(previous, DEFAULT)
                        ? Math.min(
                                healthyUntilSeconds,
                                Deadline.afterLongestGap(leaf.value(i).runIntervals())
                                        .orElse(healthyUntilSeconds))
                        : 0;
            }
            cached = new LeafPolicies(factory.activeRules(), policies, healthyUntilSeconds);
            cache.latest = cached;
        }
        return cached;
    }

    static GroupPolicy of(Group group, JobPolicyFactory factory) {
        GroupingKey key = group.key();
        JobPolicy jobPolicy = factory.policyOf(group);
        GroupingKey checkKey = CheckKey.of(key, jobPolicy).labels();
        if (!factory.hasJobRules() && group.runs().isEmpty() && group.isLastPushSuccessful() && checkKey.equals(key)) {
            return DEFAULT;
        }
        List<FailureCondition> conditions = factory.rules().failureConditionsOf(key, SelectorMatcher.DIRECT);
        FailureCause failure = conditions.isEmpty()
                ? null
                : findConditionFailure(group, conditions, factory.rules()).orElse(null);
        Optional<String> gauge = factory.findRuleSetting(key, Rule::lastSuccess);
        Optional<Long> lastSuccessSeconds =
                gauge.isEmpty() ? Optional.empty() : LastSuccess.readSeconds(group, gauge.get());
        return new GroupPolicy(
                jobPolicy,
                group.runs().settings(),
                checkKey.equals(key) ? 0 : checkKey.hash64(),
                failure == null && lastSuccessSeconds.isEmpty() && GroupRuns.hasOnlySuccesses(group, jobPolicy),
                conditions,
                failure,
                lastSuccessSeconds);
    }

    /**
     * Returns whether both policies have the same settings. For failure-free groups of one check, this is a faster
     * {@code equals}.
     */
    boolean hasSameSettings(GroupPolicy other) {
        return Objects.equals(jobPolicy, other.jobPolicy)
                && Objects.equals(pingSettings, other.pingSettings)
                && Objects.equals(conditions, other.conditions);
    }

    GroupPolicy withoutCheckKeyHash() {
        return checkKeyHash == 0
                ? this
                : new GroupPolicy(
                        jobPolicy, pingSettings, 0, isFailureFree, conditions, conditionFailure, lastSuccessSeconds);
    }

    /**
     * Returns the failure for a {@code failed_when} condition that the group meets. Tests the stored values, so that a
     * new rule takes effect immediately. For a total or a removed metric, uses the result recorded at the last push
     * instead.
     */
    private static Optional<FailureCause> findConditionFailure(
            Group group, List<FailureCondition> conditions, Rules rules) {
        boolean isAggregated = group.isAggregated(rules);
        Optional<FailureCause> recorded = group.runs()
                .lastPushFailure()
                .filter(run -> run.kind() == Run.Kind.CONDITION_MET
                        && conditions.stream()
                                .anyMatch(condition -> condition.text().equals(run.detail())
                                        && (isAggregated || group.familyTestedBy(condition) == null)))
                .map(run -> FailureCause.of(group.key(), run, ""));
        if (isAggregated || recorded.isPresent()) {
            return recorded;
        }
        return conditions.stream()
                .flatMap(condition -> Stream.ofNullable(group.familyTestedBy(condition))
                        .flatMap(stored -> condition
                                .findFirstMatch(stored.family())
                                .map(match -> FailureCause.of(group.key(), match, stored.pushedAtNanos()))
                                .stream()))
                .findFirst();
    }
}
