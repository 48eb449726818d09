package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.write.StoredMetric;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.Selectors;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A reference model of the rules as the manual describes them, for entries from {@link RandomRuleLog}. It tracks each
 * group's age separately, and recomputes limit usage on every write.
 */
final class NaiveRules {
    private static final long STEP = TimeUnit.SECONDS.toNanos(1);

    private record StoredGroup(Map<String, Double> series, long pushTime, long age, boolean isExpired) {
        StoredGroup withAge(long nanos) {
            return new StoredGroup(series, pushTime, nanos, isExpired);
        }
    }

    private final Map<GroupingKey, StoredGroup> groups = new TreeMap<>();
    private final Map<GroupingKey, StoredGroup> trash = new TreeMap<>();
    private final Map<String, Map<String, Double>> usedKeys = new HashMap<>();
    private Rules rules = Rules.NONE;
    private long time;

    /** Applies a single-command batch and returns the rejection cause, or "ok". */
    String apply(Batch batch, long clockNanos) {
        time = Math.max(time, batch.proposedAtNanos());
        Command command = batch.commands().get(0);
        if (command instanceof Command.SetRules change) {
            if (rules.shortestExpiry().isEmpty()) {
                groups.replaceAll((key, group) ->
                        group.withAge(group.isExpired ? 0 : Math.max(time, clockNanos + 1) - group.pushTime));
            }
            rules = change.rules();
            return "ok";
        }
        if (command instanceof Command.Expire expire) {
            long step = expire.clockNanos() == clockNanos ? Math.min(STEP, expire.elapsedNanos()) : 0;
            groups.replaceAll((key, group) -> group.withAge(group.age + step));
            expire.keys().stream().distinct().forEach(this::expire);
            return "ok";
        }
        return command instanceof Command.Request request
                ? applyAsUser(request.command(), request.userNames().get(0), request.idempotencyKey())
                : applyAsUser(command, "", Optional.empty());
    }

    private String applyAsUser(Command command, String user, Optional<UUID> id) {
        if (command instanceof Command.Push push) {
            return hasPermission(user, Permission.PUSH, push.key()) ? push(push, id) : "DENIED";
        }
        if (command instanceof Command.Delete delete) {
            return runIfAllowed(hasPermission(user, Permission.DELETE, delete.key()), () -> delete(delete.key()));
        }
        if (command instanceof Command.Restore restore) {
            return runIfAllowed(
                    hasPermission(user, Permission.DELETE, restore.keys().get(0)),
                    () -> restore(restore.keys().get(0)));
        }
        return runIfAllowed(
                command instanceof Command.Wipe
                        ? grantedSelectors(user, Permission.ADMIN).contains(GroupSelector.ALL)
                        : !grantedSelectors(user, Permission.DELETE).isEmpty(),
                () -> List.copyOf(groups.keySet()).stream()
                        .filter(key -> hasPermission(user, Permission.DELETE, key))
                        .forEach(this::delete));
    }

    private static String runIfAllowed(boolean isAllowed, Runnable action) {
        if (isAllowed) {
            action.run();
        }
        return isAllowed ? "ok" : "DENIED";
    }

    private String push(Command.Push push, Optional<UUID> id) {
        Map<String, Double> pushed = counterValues(push.families());
        Map<String, Double> earlier = usedKeys.get(id + " " + push.key());
        if (earlier != null) {
            return earlier.equals(pushed) ? "ok" : "KEY_REUSED";
        }
        boolean isAggregated = matchingRules(push.key())
                .flatMap(rule -> rule.aggregation().stream())
                .findFirst()
                .filter(Aggregation::isEnabled)
                .isPresent();
        Map<String, Double> next = new TreeMap<>(pushed);
        StoredGroup old = groups.get(push.key());
        if (isAggregated && old != null) {
            old.series.forEach((labels, value) -> next.merge(labels, value, Double::sum));
        }
        String result = store(push.key(), new StoredGroup(next, time, -STEP, false));
        if (isAggregated && id.isPresent() && result.equals("ok")) {
            usedKeys.put(id + " " + push.key(), pushed);
        }
        return result;
    }

    private String store(GroupingKey key, StoredGroup group) {
        Map<GroupingKey, StoredGroup> next = new TreeMap<>(groups);
        next.put(key, group);
        for (Rule rule : rules.list()) {
            if (seriesCounts(next, rule).sum()
                    > Math.max(
                            rule.limits().series(), seriesCounts(groups, rule).sum())) {
                return group.series.size() > rule.limits().series() ? "TOO_LARGE" : "RULE_LIMIT";
            }
            if (seriesCounts(next, rule).count()
                    > Math.max(
                            rule.limits().groups(), seriesCounts(groups, rule).count())) {
                return "RULE_LIMIT";
            }
        }
        groups.put(key, group);
        return "ok";
    }

    private static IntStream seriesCounts(Map<GroupingKey, StoredGroup> candidates, Rule rule) {
        return candidates.entrySet().stream()
                .filter(each -> !each.getValue().isExpired && Selectors.matches(rule.selector(), each.getKey()))
                .mapToInt(each -> each.getValue().series.size());
    }

    private void delete(GroupingKey key) {
        StoredGroup group = groups.remove(key);
        if (group != null) {
            trash.merge(key, group, (old, next) -> next.isExpired && !old.isExpired ? old : next);
        }
    }

    private void restore(GroupingKey key) {
        StoredGroup deleted = trash.get(key);
        StoredGroup current = groups.get(key);
        if (deleted != null
                && (current == null || current.isExpired)
                && store(key, deleted.withAge(-STEP)).equals("ok")) {
            trash.remove(key);
        }
    }

    private void expire(GroupingKey key) {
        StoredGroup group = groups.get(key);
        Rule.Expiry expiry = matchingRules(key)
                .flatMap(rule -> rule.expireAfter().stream())
                .findFirst()
                .map(ttl -> new Rule.Expiry(
                        ttl,
                        matchingRules(key)
                                .flatMap(rule -> rule.keepPushTime().stream())
                                .findFirst()
                                .orElse(Rule.Expiry.defaultKeepPushTime(ttl))))
                .orElse(null);
        if (group == null
                || expiry == null
                || expiry.ttl().isZero()
                || group.age < (group.isExpired ? expiry.keepPushTime() : expiry.ttl()).toNanos()) {
            return;
        }
        groups.remove(key);
        if (!group.isExpired) {
            trash.put(key, group);
            if (!expiry.keepPushTime().isZero()) {
                groups.put(key, new StoredGroup(Map.of(), group.pushTime, -STEP, true));
            }
        }
    }

    private Stream<Rule> matchingRules(GroupingKey key) {
        return rules.list().stream().filter(rule -> Selectors.matches(rule.selector(), key));
    }

    private boolean hasPermission(String user, Permission permission, GroupingKey key) {
        return grantedSelectors(user, permission).stream().anyMatch(selector -> Selectors.matches(selector, key));
    }

    private List<GroupSelector> grantedSelectors(String user, Permission permission) {
        return user.isEmpty() || rules.access().isEmpty()
                ? List.of(GroupSelector.ALL)
                : rules.access().stream()
                        .filter(grant -> List.of(user, "*").contains(grant.user())
                                && !Collections.disjoint(
                                        grant.permissions(),
                                        List.of(
                                                permission,
                                                Permission.ADMIN,
                                                permission == Permission.SCRAPE ? Permission.READ : permission)))
                        .map(Grant::selector)
                        .toList();
    }

    /** Returns the groups that a user may scrape, or all groups if the user name is empty. */
    List<String> groupsVisibleTo(String user) {
        return groups.entrySet().stream()
                .filter(each -> hasPermission(user, Permission.SCRAPE, each.getKey()))
                .map(each -> each.getKey() + " " + each.getValue().pushTime + " " + each.getValue().series)
                .toList();
    }

    static Map<String, Double> counterValues(List<MetricFamily> families) {
        Map<String, Double> series = new TreeMap<>();
        for (MetricFamily family : families) {
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                series.put(
                        Label.format(metric.labels()),
                        StoredMetric.decode(metric).getCounter().getValue());
            }
        }
        return series;
    }
}
