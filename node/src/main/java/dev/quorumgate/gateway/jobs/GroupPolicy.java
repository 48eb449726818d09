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
 * What the rules say about one group, whatever the time is. Lists and scrapes need that for all groups, so the leaves of a view keep
 * it until their groups or the rules change. Neighbours with equal facts share one object.
 *
 * @param stated also has withdrawals, which a sample must not lose
 * @param address the hash of its address; 0 if that is its key
 * @param isCalm whether it shows no failure, and cannot fail without a further push
 * @param metCondition why its present values are a failure; null if they are not
 * @param lastSuccess the value of its gauge {@code last_success} in Unix seconds, or 0 if it lacks that; empty if it needs none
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
     * The facts for each position in a leaf.
     *
     * @param plainUntil before this time, in Unix seconds, its groups have no problem, unless their whole job is overdue by its history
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

    /** For calm groups of one address, this is a quicker {@code equals}. */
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

    /** The stored values decide, so that a new rule has its effect at once. The record of the last push replaces a total, or a value that is gone. */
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
