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
final class CheckKeyResolver {
    /**
     * The maximum number of distinct {@code run_labels} lists applied across groups, because each list costs time per
     * group. Further lists apply only to the groups that sent them.
     */
    private static final int LISTS_MAX = 8;

    /** The check keys for each {@code run_labels} list, with the time of the latest ping that sent the list. */
    private final Map<List<String>, Map<CheckKey, Long>> keysByRunLabels = new LinkedHashMap<>();

    /** The new {@code run_labels} for each check key whose list a ping has replaced. */
    private final Map<CheckKey, List<String>> replacements = new HashMap<>();

    private final Map<Long, CheckKey> keysByHash = new HashMap<>();

    CheckKeyResolver(List<GroupRuns> groups) {
        List<GroupRuns> withRunLabels = new ArrayList<>();
        Set<List<String>> lists = new HashSet<>();
        for (GroupRuns group : groups) {
            Optional<List<String>> names = group.groupPolicy().pingSettings().runLabels();
            if (names.isPresent()) {
                withRunLabels.add(group);
                lists.add(names.get());
            }
        }
        // The order matters only if one list can replace another.
        for (GroupRuns group : lists.size() > 1 ? Check.groupsWithPingSettings(withRunLabels) : withRunLabels) {
            registerRunLabels(group);
        }
    }

    /**
     * Registers the {@code run_labels} from a group's ping, replacing the list of the check that the group belonged to.
     */
    private void registerRunLabels(GroupRuns group) {
        List<String> names = group.groupPolicy().pingSettings().runLabels().orElseThrow();
        keysByRunLabels.forEach((earlierNames, keys) -> {
            if (!earlierNames.equals(names)) {
                CheckKey checkKey = keyWithoutLabels(group.key(), group.groupPolicy(), earlierNames);
                if (keys.remove(checkKey) != null) {
                    replacements.put(checkKey, names);
                }
            }
        });
        keysByRunLabels.values().removeIf(Map::isEmpty);
        if (!names.equals(JobSettings.DEFAULT_RUN_LABELS)
                && (keysByRunLabels.size() < LISTS_MAX || keysByRunLabels.containsKey(names))) {
            keysByRunLabels
                    .computeIfAbsent(names, any -> new HashMap<>())
                    .merge(
                            keyWithoutLabels(group.key(), group.groupPolicy(), names),
                            group.group().runs().pingSettings().orElseThrow().latestNanos(),
                            Math::max);
        }
    }

    /**
     * Returns whether pings have set non-empty {@code run_labels}, so that groups omitted by sampling may belong to
     * checks in the sample.
     */
    boolean mayMergeGroups() {
        return keysByRunLabels.keySet().stream().anyMatch(names -> !names.isEmpty());
    }

    Map<CheckKey, List<GroupRuns>> groupByCheckKey(List<GroupRuns> groups) {
        Map<CheckKey, List<GroupRuns>> byCheckKey = new HashMap<>();
        List<GroupRuns> members = new ArrayList<>();
        GroupPolicy previous = null;
        for (GroupRuns group : groups) {
            GroupPolicy groupPolicy = group.groupPolicy();
            boolean isSameCheck = keysByRunLabels.isEmpty()
                    && groupPolicy.checkKeyHash() != 0
                    && Objects.equals(groupPolicy, previous)
                    && groupPolicy.pingSettings().runLabels().isEmpty();
            if (!isSameCheck) {
                members = byCheckKey.computeIfAbsent(resolve(group.key(), groupPolicy), any -> new ArrayList<>());
            }
            members.add(group);
            previous = groupPolicy;
        }
        return byCheckKey;
    }

    /**
     * Returns the key of the check that a group belongs to. If several {@code run_labels} lists cover the group, the
     * latest wins, so completing a list merges the checks that the incomplete list created.
     */
    CheckKey resolve(GroupingKey key, GroupPolicy groupPolicy) {
        JobPolicy policy = groupPolicy.jobPolicy();
        if (policy.ruleSettings().runLabels().isPresent()) {
            return keyFromPolicy(key, groupPolicy);
        }
        CheckKey latest = null;
        long latestNanos = -1;
        for (Map.Entry<List<String>, Map<CheckKey, Long>> entry : keysByRunLabels.entrySet()) {
            CheckKey checkKey = keyWithoutLabels(key, groupPolicy, entry.getKey());
            long declaredNanos = entry.getValue().getOrDefault(checkKey, -1L);
            if (declaredNanos > latestNanos) {
                latest = checkKey;
                latestNanos = declaredNanos;
            }
        }
        if (latest != null) {
            return latest;
        }
        CheckKey policyKey = keyFromPolicy(key, groupPolicy);
        List<String> names = policy.usesAutomaticGrouping() ? null : replacements.get(policyKey);
        if (names == null) {
            return policyKey;
        }
        return names.equals(JobSettings.DEFAULT_RUN_LABELS)
                ? CheckKey.of(key, JobPolicy.NONE)
                : CheckKey.withoutLabels(key, names);
    }

    private CheckKey keyWithoutLabels(GroupingKey key, GroupPolicy groupPolicy, List<String> names) {
        return names.equals(groupPolicy.jobPolicy().runLabels().orElse(null))
                ? keyFromPolicy(key, groupPolicy)
                : CheckKey.withoutLabels(key, names);
    }

    /** Returns the check key according to the group's policy alone, ignoring other groups' pings. */
    private CheckKey keyFromPolicy(GroupingKey key, GroupPolicy groupPolicy) {
        return groupPolicy.checkKeyHash() == 0
                ? new CheckKey(key)
                : keysByHash.computeIfAbsent(
                        groupPolicy.checkKeyHash(), any -> CheckKey.of(key, groupPolicy.jobPolicy()));
    }
}
