package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.jobs.policy.JobPolicyFactory;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.LastSuccess;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The time-independent result of applying the job monitoring rules to one group. Lists and scrapes need it for every
 * group, so the tree leaves of the state view cache it until the group or the rules change.
 *
 * @param pingSettings the settings from the group's pings, including removals of settings
 * @param checkKeyHash the hash of the group's check key, or 0 if the check key equals the grouping key
 * @param isFailureFree true if the group has no recorded failure, and cannot fail without another push
 * @param conditionFailure the failure caused by the group's current values, or null if they meet no failure
 *     condition
 * @param lastSuccessSeconds the {@code last_success} gauge's value in Unix seconds, 0 if the gauge is missing, or empty
 *     if none is required
 */
public record GroupPolicy(
        JobPolicy jobPolicy,
        JobSettings pingSettings,
        long checkKeyHash,
        StrayGroups.Shape shape,
        boolean isFailureFree,
        List<FailureCondition> conditions,
        @Nullable FailureCause conditionFailure,
        Optional<Long> lastSuccessSeconds) {
    private static final GroupPolicy DEFAULT = new GroupPolicy(
            JobPolicy.NONE, JobSettings.NONE, 0, StrayGroups.Shape.OTHER, true, List.of(), null, Optional.empty());

    /** Returns the policies of the groups in a tree leaf, in leaf order. */
    public static List<GroupPolicy> of(Leaf<GroupingKey, Group> leaf, JobPolicyFactory factory) {
        return leaf.mapValues(GroupPolicy.class, factory.fingerprint(), group -> of(group, factory));
    }

    public long checkKeyHashOf(GroupingKey key) {
        return checkKeyHash == 0 ? key.hash64() : checkKeyHash;
    }

    /** Returns whether no rule or ping has a setting for the group, and it has only ever pushed successfully. */
    public boolean isDefault() {
        return Objects.equals(this, DEFAULT);
    }

    public static GroupPolicy of(Group group, JobPolicyFactory factory) {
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
                StrayGroups.Shape.of(group, checkKey, jobPolicy),
                failure == null && lastSuccessSeconds.isEmpty() && GroupRuns.hasOnlySuccesses(group, jobPolicy),
                conditions,
                failure,
                lastSuccessSeconds);
    }

    /**
     * Returns the failure for a {@code failed_when} condition that the group meets. Tests the stored values, so that a
     * new rule takes effect immediately. For a total or a removed metric, uses the result recorded at the last push
     * instead.
     */
    private static Optional<FailureCause> findConditionFailure(
            Group group, List<FailureCondition> conditions, Rules rules) {
        boolean isAggregated =
                group.lacksOrigins() || rules.aggregationOf(group.key()).isPresent();
        Optional<FailureCause> recorded = group.runs()
                .lastPushFailure()
                .filter(run -> run.kind() == Run.Kind.CONDITION_MET
                        && conditions.stream()
                                .anyMatch(condition -> condition.text().equals(run.detail())
                                        && (isAggregated
                                                || findPushedFamily(group, condition)
                                                        .isEmpty())))
                .map(run -> FailureCause.of(group.key(), run, ""));
        if (isAggregated || recorded.isPresent()) {
            return recorded;
        }
        return conditions.stream()
                .flatMap(condition -> findPushedFamily(group, condition).stream()
                        .flatMap(stored -> condition
                                .findFirstMatch(stored.family())
                                .map(match -> FailureCause.of(group.key(), match, stored.pushedAtNanos()))
                                .stream()))
                .findFirst();
    }

    private static Optional<GroupFamily> findPushedFamily(Group group, FailureCondition condition) {
        return Optional.ofNullable(group.familyTestedBy(condition))
                .filter(family -> !family.origin().isExport());
    }
}
