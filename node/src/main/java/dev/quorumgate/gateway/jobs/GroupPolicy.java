package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.gateway.jobs.model.FailureCause;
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
 * @param stated the settings from the group's pings, including removals of settings, which sampling must not lose
 * @param address the hash of the group's check key, or 0 if the check key equals the grouping key
 * @param isCalm true if the group has no recorded failure, and cannot fail without another push
 * @param metCondition the failure caused by the group's current values, or null if they meet no failure condition
 * @param lastSuccess the {@code last_success} gauge's value in Unix seconds, 0 if the gauge is missing, or empty if
 *     none is required
 */
record GroupPolicy(
        JobPolicy policy,
        JobSettings stated,
        long address,
        boolean isCalm,
        List<FailureCondition> conditions,
        @Nullable FailureCause metCondition,
        Optional<Long> lastSuccess) {
    private static final GroupPolicy PLAIN =
            new GroupPolicy(JobPolicy.NONE, JobSettings.NONE, 0, true, List.of(), null, Optional.empty());

    /**
     * The policies of the groups in one tree leaf, in leaf order.
     *
     * @param plainUntil the time, in Unix seconds, before which no group in the leaf is failing or overdue, unless its
     *     whole job misses the learned interval
     */
    record OfLeaf(long rulesVersion, List<GroupPolicy> facts, long plainUntil) {}

    private static final class Kept {
        private volatile @Nullable OfLeaf latest;
    }

    static OfLeaf of(Leaf<GroupingKey, Group> leaf, JobPolicyFactory rules) {
        Kept kept = leaf.derived(Kept.class, any -> new Kept());
        OfLeaf known = kept.latest;
        if (known == null || known.rulesVersion != rules.version()) {
            List<GroupPolicy> all = new ArrayList<>(leaf.size());
            GroupPolicy previous = PLAIN;
            long plainUntil = Long.MAX_VALUE;
            for (int i = 0; i < leaf.size(); i++) {
                GroupPolicy facts = of(leaf.value(i), rules);
                previous = Objects.equals(facts, previous) ? previous : facts;
                all.add(previous);
                plainUntil = Objects.equals(previous, PLAIN)
                        ? Math.min(
                                plainUntil,
                                OverduePrefilter.overdueAt(leaf.value(i).pace()))
                        : 0;
            }
            known = new OfLeaf(rules.version(), all, plainUntil);
            kept.latest = known;
        }
        return known;
    }

    static GroupPolicy of(Group group, JobPolicyFactory rules) {
        GroupingKey key = group.key();
        JobPolicy policy = rules.policyOf(group);
        GroupingKey address = CheckKey.of(key, policy).labels();
        if (!rules.judgesAny() && group.runs().isEmpty() && group.isLastPushSuccessful() && address.equals(key)) {
            return PLAIN;
        }
        List<FailureCondition> conditions = rules.document().conditionsOf(key, SelectorMatcher.DIRECT);
        FailureCause met = conditions.isEmpty()
                ? null
                : metCondition(group, conditions, rules.document()).orElse(null);
        Optional<String> gauge = rules.first(key, Rule::lastSuccess);
        Optional<Long> lastSuccess = gauge.isEmpty() ? Optional.empty() : LastSuccess.of(group, gauge.get());
        return new GroupPolicy(
                policy,
                group.runs().settings(),
                address.equals(key) ? 0 : address.hash64(),
                met == null && lastSuccess.isEmpty() && GroupRuns.areAllGood(group),
                conditions,
                met,
                lastSuccess);
    }

    /**
     * Returns whether both policies have the same settings. For failure-free groups of one check, this is a faster
     * {@code equals}.
     */
    boolean hasSettingsOf(GroupPolicy other) {
        return Objects.equals(policy, other.policy)
                && Objects.equals(stated, other.stated)
                && Objects.equals(conditions, other.conditions);
    }

    GroupPolicy withoutAddress() {
        return address == 0 ? this : new GroupPolicy(policy, stated, 0, isCalm, conditions, metCondition, lastSuccess);
    }

    private static @Nullable GroupFamily familyOf(Group group, FailureCondition condition) {
        GroupFamily plain = group.families().get(condition.metric());
        return plain != null ? plain : group.families().get(condition.distribution());
    }

    /**
     * Returns the failure for a {@code failed_when} condition that the group meets. Tests the stored values, so that a
     * new rule takes effect immediately. For a total or a removed metric, uses the result recorded at the last push
     * instead.
     */
    private static Optional<FailureCause> metCondition(Group group, List<FailureCondition> conditions, Rules rules) {
        boolean isSum = group.isSum(rules);
        Optional<FailureCause> recorded = group.runs()
                .problem()
                .filter(run -> run.kind() == Run.Kind.CONDITION_MET
                        && conditions.stream()
                                .anyMatch(condition -> condition.text().equals(run.detail())
                                        && (isSum || familyOf(group, condition) == null)))
                .map(run -> FailureCause.of(group.key(), run, ""));
        if (isSum || recorded.isPresent()) {
            return recorded;
        }
        return conditions.stream()
                .flatMap(condition -> Stream.ofNullable(familyOf(group, condition))
                        .flatMap(held -> condition
                                .firstIn(held.family())
                                .map(match -> FailureCause.of(group.key(), match, held.pushedAtNanos()))
                                .stream()))
                .findFirst();
    }
}
