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
public record RulesPreview(List<Match> rules, Map<Effect, List<GroupingKey>> affected) {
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
    public record Match(Rule rule, long groups, long series) {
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
    public static RulesPreview of(StateView view, Rules next, Instant now) throws SelectorTooExpensiveException {
        List<Match> matches = new ArrayList<>();
        Set<GroupingKey> atLimit = new HashSet<>();
        for (Rule rule : next.list()) {
            List<Group> groups = matching(view, rule.selector());
            Match match = new Match(
                    rule,
                    groups.size(),
                    groups.stream()
                            .mapToLong(group -> GroupSize.of(group).series())
                            .sum());
            matches.add(match);
            if (match.isAtLimit()) {
                groups.forEach(group -> atLimit.add(group.key()));
            }
        }
        Set<GroupingKey> pushable = pushable(view, next);
        ActiveRules after = view.rules()
                .replacedBy(
                        next,
                        Math.max(
                                ChronoUnit.NANOS.between(Instant.EPOCH, now),
                                view.position().timeNanos()),
                        true);
        Rules before = view.rules().document();
        List<Group> all = SearchQuery.ALL.groups(view);
        Map<Effect, List<GroupingKey>> affected = new EnumMap<>(Effect.class);
        for (Effect effect : Effect.values()) {
            Predicate<Group> applies = switch (effect) {
                case EXPIRES, LOSES_PUSH_TIME -> after::isDue;
                case LOSES_SERIES ->
                    group -> ExpiredSeriesFinder.of(group, after).count() > 0;
                case DENIED ->
                    group -> next.tooLong(group.key()).isPresent()
                            || !(next.access().isEmpty() || pushable.contains(group.key()));
                case AT_LIMIT -> group -> atLimit.contains(group.key());
                case STARTS_ADDING -> group -> addsUp(next, group) && !addsUp(before, group);
                case STOPS_ADDING -> group -> losesTotals(group, before, next);
            };
            affected.put(
                    effect,
                    all.stream()
                            .filter(group -> group.isExpired() == (effect == Effect.LOSES_PUSH_TIME))
                            .filter(applies)
                            .map(Group::key)
                            .toList());
        }
        return new RulesPreview(matches, affected);
    }

    private static Set<GroupingKey> pushable(StateView view, Rules rules) throws SelectorTooExpensiveException {
        Set<GroupingKey> keys = new HashSet<>();
        for (Grant grant : rules.access()) {
            List<Group> groups = matching(view, grant.selector()); // for every grant, to reject slow patterns
            if (grant.gives(Permission.PUSH)) {
                groups.forEach(group -> keys.add(group.key()));
            }
        }
        return keys;
    }

    private static boolean addsUp(Rules rules, Group group) {
        return rules.aggregationOf(group.key()).isPresent();
    }

    private static boolean losesTotals(Group group, Rules before, Rules next) {
        Optional<Aggregation> current = before.aggregationOf(group.key());
        Optional<Aggregation> changed = next.aggregationOf(group.key());
        if (current.isEmpty() || current.equals(changed)) {
            return false;
        }
        if (changed.isEmpty()) {
            return true;
        }
        for (GroupFamily stored : group.families().all()) {
            MetricFamily family = stored.family();
            if (Increment.isSummed(family, current.get()) && !Increment.isSummed(family, changed.get())) {
                return true;
            }
        }
        return false;
    }

    private static List<Group> matching(StateView view, GroupSelector selector) throws SelectorTooExpensiveException {
        return Selection.forCommand(selector).from(view.byKey()).stream()
                .filter(group -> !group.isExpired())
                .toList();
    }
}
