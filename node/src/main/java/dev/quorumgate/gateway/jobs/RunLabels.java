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

/**
 * Assigns a job's groups to checks according to {@code run_labels}. The run labels sent with one group's ping also
 * apply to the groups that differ from it only in those labels.
 */
final class RunLabels {
    /**
     * The maximum number of distinct {@code run_labels} lists applied across groups, because each list costs time per
     * group. Further lists apply only to the groups that sent them.
     */
    private static final int LISTS_MAX = 8;

    /** The check keys for each {@code run_labels} list, with the time of the latest ping that sent the list. */
    private final Map<List<String>, Map<CheckKey, Long>> addresses = new LinkedHashMap<>();

    /** The new {@code run_labels} for each check key whose list a ping has replaced. */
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

    /**
     * Registers the {@code run_labels} from a group's ping, replacing the list of the check that the group belonged to.
     */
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

    /**
     * Returns whether pings have set non-empty {@code run_labels}, so that groups omitted by sampling may belong to
     * checks in the sample.
     */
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

    /**
     * Returns the key of the check that a group belongs to. If several {@code run_labels} lists cover the group, the
     * latest wins, so completing a list merges the checks that the incomplete list created.
     */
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

    /** Returns the check key according to the group's policy alone, ignoring other groups' pings. */
    private CheckKey ownAddress(GroupingKey key, GroupPolicy facts) {
        return facts.address() == 0
                ? new CheckKey(key)
                : byHash.computeIfAbsent(facts.address(), any -> CheckKey.of(key, facts.policy()));
    }
}
