package dev.quorumgate.gateway.jobs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the addresses within a job. The run labels of a ping also apply to the other groups that differ only in these labels. */
final class RunLabels {
    /** Each list costs time for each group. Further ones apply only to the groups that state them. */
    private static final int LISTS_MAX = 8;

    /** The addresses for each list of run labels. */
    private final Map<List<String>, Set<CheckKey>> addresses = new LinkedHashMap<>();

    private final Map<Long, CheckKey> byHash = new HashMap<>();

    RunLabels(List<GroupRuns> groups) {
        for (GroupRuns each : Check.stating(groups)) {
            each.group().runs().settings().runLabels().ifPresent(names -> state(each.key(), names));
        }
    }

    /** A ping replaces the run labels of the check that it has belonged to. */
    private void state(GroupingKey key, List<String> names) {
        addresses.forEach((earlier, keys) -> keys.remove(CheckKey.without(key, earlier)));
        addresses.values().removeIf(Set::isEmpty);
        if (!names.equals(JobSettings.DEFAULT_RUN_LABELS)
                && (addresses.size() < LISTS_MAX || addresses.containsKey(names))) {
            addresses.computeIfAbsent(names, any -> new HashSet<>()).add(CheckKey.without(key, names));
        }
    }

    /** Returns whether groups outside the sample may be parts of known checks. */
    boolean joinsGroups() {
        return addresses.keySet().stream().anyMatch(names -> !names.isEmpty());
    }

    CheckKey addressOf(GroupingKey key, GroupFacts facts) {
        JobPolicy policy = facts.policy();
        if (!policy.eachGroup() && policy.ofRules().runLabels().isEmpty()) {
            for (Map.Entry<List<String>, Set<CheckKey>> each : addresses.entrySet()) {
                CheckKey address = CheckKey.without(key, each.getKey());
                if (each.getValue().contains(address)) {
                    return address;
                }
            }
            if (policy.runLabels().isPresent() && addresses.size() < LISTS_MAX) {
                return CheckKey.of(key, JobPolicy.NONE); // a later ping has withdrawn them
            }
        }
        return facts.address() == 0
                ? new CheckKey(key)
                : byHash.computeIfAbsent(facts.address(), any -> CheckKey.of(key, policy));
    }
}
