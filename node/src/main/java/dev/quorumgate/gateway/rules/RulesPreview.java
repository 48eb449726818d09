package dev.quorumgate.gateway.rules;

import dev.quorumgate.cluster.leader.ExpiredSeriesFinder;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorIndex;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The effects that a rules document would have on the stored groups if it were applied now.
 *
 * @param rules the group and series counts of each rule without expired groups, in document order
 * @param affected the sorted keys of the affected groups, by effect
 * @param takeovers the groups of each takeover
 */
public record RulesPreview(
        List<RuleUsage> rules, Map<Effect, List<GroupingKey>> affected, Map<Takeover, List<GroupingKey>> takeovers) {
    /** An effect that new rules would have on a stored group. */
    public enum Effect {
        EXPIRES,
        /** The group has already expired, and would now also lose its push time. */
        LOSES_PUSH_TIME,
        /** Some of the group's series would expire, because they were not pushed within their TTL. */
        LOSES_SERIES,
        /** No user would be allowed to push to the group. */
        DENIED,
        /** A rule that matches the group is at its limit, so new groups or series would be rejected. */
        AT_LIMIT,
        /** Pushes to the group would be aggregated instead of replacing the stored values. */
        STARTS_ADDING,
        /** The next push would overwrite some or all of the group's totals. */
        STOPS_ADDING,
        /** The group is subject to a {@link Takeover}. */
        TAKEN_OVER
    }

    /** The number of groups and series that a rule matches. */
    public record RuleUsage(Rule rule, long groups, long series) {
        /** Returns the usage of each rule by the given groups, in document order. */
        public static List<RuleUsage> count(Rules rules, List<Group> groups) {
            List<Rule> list = rules.list();

            long[] groupCounts = new long[list.size()];
            long[] seriesCounts = new long[list.size()];
            for (Group group : groups) {
                for (int i : rules.index().findMatches(group.key())) {
                    groupCounts[i]++;
                    seriesCounts[i] += group.families().seriesCount();
                }
            }
            return IntStream.range(0, list.size())
                    .mapToObj(i -> new RuleUsage(list.get(i), groupCounts[i], seriesCounts[i]))
                    .toList();
        }

        boolean isAtLimit() {
            return groups >= rule.limits().groups() || series >= rule.limits().series();
        }
    }

    /**
     * Evaluates a rules document against the stored groups, without changing any state.
     *
     * @throws SelectorTooExpensiveException if matching the document's new patterns against the stored groups takes
     *     too long
     */
    public static RulesPreview of(StateView view, Rules newRules, Instant now) throws SelectorTooExpensiveException {
        List<Group> allGroups = SearchQuery.ALL.findGroups(view);
        checkNewSelectors(view, newRules, allGroups);
        List<RuleUsage> usages = RuleUsage.count(
                newRules, allGroups.stream().filter(group -> !group.isExpired()).toList());
        SelectorIndex rulesAtLimit = new SelectorIndex(usages.stream()
                .filter(RuleUsage::isAtLimit)
                .map(usage -> usage.rule().selector())
                .toList());
        SelectorIndex pushGrants = new SelectorIndex(newRules.access().stream()
                .filter(grant -> grant.allows(Permission.PUSH))
                .map(Grant::selector)
                .distinct()
                .toList());
        ActiveRules activeRules = view.rules()
                .withDocument(
                        newRules,
                        Math.max(
                                ChronoUnit.NANOS.between(Instant.EPOCH, now),
                                view.position().timeNanos()),
                        /* includesIntervals= */ true,
                        /* includesListedJobs= */ true);
        Rules oldRules = view.rules().document();
        Map<Takeover, List<GroupingKey>> takeovers = Takeover.findAll(oldRules, newRules, allGroups);
        Set<GroupingKey> takenOver =
                takeovers.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        Map<Effect, List<GroupingKey>> affected = new EnumMap<>(Effect.class);
        for (Effect effect : Effect.values()) {
            Predicate<Group> applies = switch (effect) {
                case EXPIRES, LOSES_PUSH_TIME -> activeRules::isExpiryDue;
                case LOSES_SERIES ->
                    group -> ExpiredSeriesFinder.find(group, activeRules).seriesCount() > 0;
                case DENIED ->
                    group -> newRules.checkKeyLength(group.key()).isPresent()
                            || (!newRules.access().isEmpty() && pushGrants.findMatches(group.key()).length == 0);
                case AT_LIMIT -> group -> rulesAtLimit.findMatches(group.key()).length > 0;
                case STARTS_ADDING -> group -> isAggregated(newRules, group) && !isAggregated(oldRules, group);
                case STOPS_ADDING -> group -> wouldLoseTotals(group, oldRules, newRules);
                case TAKEN_OVER -> group -> takenOver.contains(group.key());
            };
            affected.put(
                    effect,
                    allGroups.stream()
                            .filter(group -> effect == Effect.TAKEN_OVER
                                    || group.isExpired() == (effect == Effect.LOSES_PUSH_TIME))
                            .filter(applies)
                            .map(Group::key)
                            .toList());
        }
        return new RulesPreview(usages, affected, takeovers);
    }

    /**
     * Rejects slow patterns, except those that are in effect. The store may have outgrown one of them, and that must
     * not block other changes, such as revoking a permission.
     */
    private static void checkNewSelectors(StateView view, Rules newRules, List<Group> groups)
            throws SelectorTooExpensiveException {
        IntSummaryStatistics keyBytes =
                groups.stream().mapToInt(group -> group.key().encoded().length).summaryStatistics();
        List<GroupSelector> inEffect = view.rules().document().selectors().toList();
        SelectorIndex index = new SelectorIndex(inEffect);
        for (GroupSelector selector : newRules.selectors()
                .filter(each -> each.programSize() > 0)
                .distinct()
                .toList()) {
            if (IntStream.of(index.findCandidates(selector))
                    .noneMatch(old -> addsOnlyEqualities(selector, inEffect.get(old)))) {
                Selection.checkForRules(selector, view.byKey(), keyBytes);
            }
        }
    }

    private static boolean addsOnlyEqualities(GroupSelector selector, GroupSelector old) {
        return selector.matchers().containsAll(old.matchers()) && selector.programSize() == old.programSize();
    }

    private static boolean isAggregated(Rules rules, Group group) {
        return rules.aggregationOf(group.key()).isPresent();
    }

    private static boolean wouldLoseTotals(Group group, Rules oldRules, Rules newRules) {
        Optional<Aggregation> oldAggregation = oldRules.aggregationOf(group.key());
        Optional<Aggregation> newAggregation = newRules.aggregationOf(group.key());
        if (oldAggregation.isEmpty() || oldAggregation.equals(newAggregation)) {
            return false;
        }
        if (newAggregation.isEmpty()) {
            return Omission.findEffectOfRemoval(group, oldAggregation.get()).isPresent();
        }
        for (GroupFamily stored : group.families().toList()) {
            MetricFamily family = stored.family();
            if (Increment.isSummed(family, oldAggregation.get()) && !Increment.isSummed(family, newAggregation.get())) {
                return true;
            }
        }
        return false;
    }
}
