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

    /** The addresses for each list of run labels. */
    private final Map<List<String>, Set<CheckKey>> addresses = new LinkedHashMap<>();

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
            state(each.key(), each.facts(), each.facts().stated().runLabels().orElseThrow());
        }
    }

    /** A ping replaces the run labels of the check that it has belonged to. */
    private void state(GroupingKey key, GroupFacts facts, List<String> names) {
        if (addresses.size() == 1 && addresses.containsKey(names)) {
            addresses.get(names).add(without(key, facts, names));
            return;
        }
        addresses.forEach((earlier, keys) -> keys.remove(without(key, facts, earlier)));
        addresses.values().removeIf(Set::isEmpty);
        if (!names.equals(JobSettings.DEFAULT_RUN_LABELS)
                && (addresses.size() < LISTS_MAX || addresses.containsKey(names))) {
            addresses.computeIfAbsent(names, any -> new HashSet<>()).add(without(key, facts, names));
        }
    }

    /** Returns whether groups outside the sample may be parts of known checks. */
    boolean joinsGroups() {
        return addresses.keySet().stream().anyMatch(names -> !names.isEmpty());
    }

    Map<CheckKey, List<GroupRuns>> byAddress(List<GroupRuns> groups) {
        Map<CheckKey, List<GroupRuns>> byAddress = new HashMap<>();
        List<GroupRuns> members = new ArrayList<>();
        GroupFacts previous = null;
        for (GroupRuns each : groups) {
            GroupFacts facts = each.facts();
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

    CheckKey addressOf(GroupingKey key, GroupFacts facts) {
        JobPolicy policy = facts.policy();
        if (!policy.eachGroup() && policy.ofRules().runLabels().isEmpty()) {
            for (Map.Entry<List<String>, Set<CheckKey>> each : addresses.entrySet()) {
                CheckKey address = without(key, facts, each.getKey());
                if (each.getValue().contains(address)) {
                    return address;
                }
            }
            if (policy.runLabels().isPresent() && addresses.size() < LISTS_MAX) {
                return CheckKey.of(key, JobPolicy.NONE); // a later ping has withdrawn them
            }
        }
        return ownAddress(key, facts);
    }

    private CheckKey without(GroupingKey key, GroupFacts facts, List<String> names) {
        return names.equals(facts.policy().runLabels().orElse(null))
                ? ownAddress(key, facts)
                : CheckKey.without(key, names);
    }

    /** Returns the address by the group's own settings. */
    private CheckKey ownAddress(GroupingKey key, GroupFacts facts) {
        return facts.address() == 0
                ? new CheckKey(key)
                : byHash.computeIfAbsent(facts.address(), any -> CheckKey.of(key, facts.policy()));
    }
}
