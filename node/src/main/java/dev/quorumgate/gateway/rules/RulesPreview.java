package dev.quorumgate.gateway.rules;

import dev.quorumgate.gateway.query.GroupSize;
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
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The effects that a rules document would have on the stored groups if it were applied now.
 *
 * @param rules the group and series counts of each rule, in document order
 * @param affected the sorted keys of the affected groups, by effect
 */
public record RulesPreview(List<RuleUsage> rules, Map<Effect, List<GroupingKey>> affected) {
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
        STOPS_ADDING
    }

    /** The number of groups and series that a rule matches, excluding expired groups. */
    public record RuleUsage(Rule rule, long groups, long series) {
        boolean isAtLimit() {
            return groups >= rule.limits().groups() || series >= rule.limits().series();
        }
    }

    /**
     * Evaluates a rules document against the stored groups, without changing any state.
     *
     * @throws SelectorTooExpensiveException if matching the document's patterns against the stored groups takes too
     *     long
     */
    public static RulesPreview of(StateView view, Rules newRules, Instant now) throws SelectorTooExpensiveException {
        List<RuleUsage> usages = new ArrayList<>();
        Set<GroupingKey> keysAtLimit = new HashSet<>();
        for (Rule rule : newRules.list()) {
            List<Group> groups = findUnexpiredGroups(view, rule.selector());
            RuleUsage usage = new RuleUsage(
                    rule,
                    groups.size(),
                    groups.stream()
                            .mapToLong(group -> GroupSize.of(group).series())
                            .sum());
            usages.add(usage);
            if (usage.isAtLimit()) {
                groups.forEach(group -> keysAtLimit.add(group.key()));
            }
        }
        Set<GroupingKey> pushableKeys = findPushableKeys(view, newRules);
        ActiveRules activeRules = view.rules()
                .withDocument(
                        newRules,
                        Math.max(
                                ChronoUnit.NANOS.between(Instant.EPOCH, now),
                                view.position().timeNanos()),
                        true);
        Rules oldRules = view.rules().document();
        List<Group> allGroups = SearchQuery.ALL.findGroups(view);
        Map<Effect, List<GroupingKey>> affected = new EnumMap<>(Effect.class);
        for (Effect effect : Effect.values()) {
            Predicate<Group> applies = switch (effect) {
                case EXPIRES, LOSES_PUSH_TIME -> activeRules::isExpiryDue;
                case LOSES_SERIES ->
                    group -> ExpiredSeriesFinder.find(group, activeRules).seriesCount() > 0;
                case DENIED ->
                    group -> newRules.checkKeyLength(group.key()).isPresent()
                            || !(newRules.access().isEmpty() || pushableKeys.contains(group.key()));
                case AT_LIMIT -> group -> keysAtLimit.contains(group.key());
                case STARTS_ADDING -> group -> isAggregated(newRules, group) && !isAggregated(oldRules, group);
                case STOPS_ADDING -> group -> wouldLoseTotals(group, oldRules, newRules);
            };
            affected.put(
                    effect,
                    allGroups.stream()
                            .filter(group -> group.isExpired() == (effect == Effect.LOSES_PUSH_TIME))
                            .filter(applies)
                            .map(Group::key)
                            .toList());
        }
        return new RulesPreview(usages, affected);
    }

    private static Set<GroupingKey> findPushableKeys(StateView view, Rules rules) throws SelectorTooExpensiveException {
        Set<GroupingKey> keys = new HashSet<>();
        for (Grant grant : rules.access()) {
            List<Group> groups =
                    findUnexpiredGroups(view, grant.selector()); // for every grant, to reject slow patterns
            if (grant.allows(Permission.PUSH)) {
                groups.forEach(group -> keys.add(group.key()));
            }
        }
        return keys;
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
            return true;
        }
        for (GroupFamily stored : group.families().toList()) {
            MetricFamily family = stored.family();
            if (Increment.isSummed(family, oldAggregation.get()) && !Increment.isSummed(family, newAggregation.get())) {
                return true;
            }
        }
        return false;
    }

    private static List<Group> findUnexpiredGroups(StateView view, GroupSelector selector)
            throws SelectorTooExpensiveException {
        return Selection.forCommand(selector).selectFrom(view.byKey()).stream()
                .filter(group -> !group.isExpired())
                .toList();
    }
}
