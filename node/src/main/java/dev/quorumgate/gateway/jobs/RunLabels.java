package dev.quorumgate.gateway.jobs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Finds the addresses within a job. The run labels of a ping also apply to the other groups that differ only in these labels. */
final class RunLabels {
    /** Each list costs time for each group. Further ones apply only to the groups that state them. */
    private static final int LISTS_MAX = 8;

    /** The addresses for each list of run labels, with the time of the latest ping that stated it. */
    private final Map<List<String>, Map<CheckKey, Long>> addresses = new LinkedHashMap<>();

    /** For each address whose list a ping has replaced, the new list. */
    private final Map<CheckKey, List<String>> replacements = new HashMap<>();

    private final Map<Long, CheckKey> byHash = new HashMap<>();

    RunLabels(List<GroupRuns> groups) {
        List<GroupRuns> stating = new ArrayList<>();
        Set<List<String>> lists = new HashSet<>();
        for (GroupRuns each : groups) {
            Optional<List<String>> names = each.facts().stated().runLabels();
            if (names.isPresent()) {
                stating.add(each);
                lists.add(names.get());
            }
        }
        // The order matters only if one list can replace another.
        for (GroupRuns each : lists.size() > 1 ? Check.stating(stating) : stating) {
            state(each);
        }
    }

    /** A ping replaces the run labels of the check that it has belonged to. */
    private void state(GroupRuns group) {
        List<String> names = group.facts().stated().runLabels().orElseThrow();
        addresses.forEach((earlier, keys) -> {
            if (!earlier.equals(names)) {
                CheckKey address = without(group.key(), group.facts(), earlier);
                if (keys.remove(address) != null) {
                    replacements.put(address, names);
                }
            }
        });
        addresses.values().removeIf(Map::isEmpty);
        if (!names.equals(JobSettings.DEFAULT_RUN_LABELS)
                && (addresses.size() < LISTS_MAX || addresses.containsKey(names))) {
            addresses
                    .computeIfAbsent(names, any -> new HashMap<>())
                    .merge(
                            without(group.key(), group.facts(), names),
                            group.group().runs().stated().orElseThrow().latestNanos(),
                            Math::max);
        }
    }

    /** Returns whether groups outside the sample may be parts of known checks. */
    boolean joinsGroups() {
        return addresses.keySet().stream().anyMatch(names -> !names.isEmpty());
    }

    Map<CheckKey, List<GroupRuns>> byAddress(List<GroupRuns> groups) {
        Map<CheckKey, List<GroupRuns>> byAddress = new HashMap<>();
        List<GroupRuns> members = new ArrayList<>();
        GroupPolicy previous = null;
        for (GroupRuns each : groups) {
            GroupPolicy facts = each.facts();
            boolean isSameCheck = addresses.isEmpty()
                    && facts.address() != 0
                    && Objects.equals(facts, previous)
                    && facts.stated().runLabels().isEmpty();
            if (!isSameCheck) {
                members = byAddress.computeIfAbsent(addressOf(each.key(), facts), any -> new ArrayList<>());
            }
            members.add(each);
            previous = facts;
        }
        return byAddress;
    }

    /** If several lists cover a group, the latest wins. So a completed list merges the checks of an incomplete one. */
    CheckKey addressOf(GroupingKey key, GroupPolicy facts) {
        JobPolicy policy = facts.policy();
        if (policy.eachGroup() || policy.ofRules().runLabels().isPresent()) {
            return ownAddress(key, facts);
        }
        CheckKey latest = null;
        long latestNanos = -1;
        for (Map.Entry<List<String>, Map<CheckKey, Long>> each : addresses.entrySet()) {
            CheckKey address = without(key, facts, each.getKey());
            long statedNanos = each.getValue().getOrDefault(address, -1L);
            if (statedNanos > latestNanos) {
                latest = address;
                latestNanos = statedNanos;
            }
        }
        if (latest != null) {
            return latest;
        }
        CheckKey own = ownAddress(key, facts);
        List<String> names = policy.isAutomatic() ? null : replacements.get(own);
        if (names == null) {
            return own;
        }
        return names.equals(JobSettings.DEFAULT_RUN_LABELS)
                ? CheckKey.of(key, JobPolicy.NONE)
                : CheckKey.without(key, names);
    }

    private CheckKey without(GroupingKey key, GroupPolicy facts, List<String> names) {
        return names.equals(facts.policy().runLabels().orElse(null))
                ? ownAddress(key, facts)
                : CheckKey.without(key, names);
    }

    /** Returns the address by the group's own settings. */
    private CheckKey ownAddress(GroupingKey key, GroupPolicy facts) {
        return facts.address() == 0
                ? new CheckKey(key)
                : byHash.computeIfAbsent(facts.address(), any -> CheckKey.of(key, facts.policy()));
    }
}
