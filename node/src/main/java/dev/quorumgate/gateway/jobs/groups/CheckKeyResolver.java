package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a job's groups to checks according to {@code run_labels}. The run labels sent with one group's ping also
 * apply to the groups that differ from it only in those labels. {@link StrayGroups} then join the checks of others.
 */
public final class CheckKeyResolver {
    /**
     * The maximum number of distinct {@code run_labels} lists applied across groups, because each list costs time per
     * group. Further lists apply only to the groups that sent them.
     */
    private static final int LISTS_MAX = 8;

    /** The check keys for each {@code run_labels} list, with the time of the latest ping that sent the list. */
    private final Map<List<String>, Map<CheckKey, Long>> keysByRunLabels = new LinkedHashMap<>();

    /** The new {@code run_labels} for each check key whose list a ping has replaced. */
    private final Map<CheckKey, List<String>> replacements = new HashMap<>();

    private final long listCount;

    /** The checks of the stray groups, by grouping key. */
    private final Map<GroupingKey, CheckKey> strays = new HashMap<>();

    /**
     * Creates the resolver for all groups of a job.
     *
     * @param policies the policies of the groups, which show that most jobs need no look at the groups themselves
     */
    CheckKeyResolver(List<GroupPolicy> policies, Supplier<Stream<GroupRuns>> groups) {
        List<GroupRuns> withRunLabels = isNeeded(policies)
                ? groups.get()
                        .filter(group ->
                                group.groupPolicy().pingSettings().runLabels().isPresent())
                        .toList()
                : List.of();
        this.listCount = withRunLabels.stream()
                .map(group -> group.groupPolicy().pingSettings().runLabels())
                .distinct()
                .count();
        registerAll(withRunLabels);
        if (StrayGroups.mayExist(policies)) {
            strays.putAll(new StrayGroups(groups, group -> resolve(group.key(), group.groupPolicy())).findChecks());
        }
    }

    private void registerAll(List<GroupRuns> withRunLabels) {
        // The order matters only if one list can replace another.
        if (listCount > 1) {
            Check.groupsWithPingSettings(withRunLabels).forEach(this::registerRunLabels);
            return;
        }
        Set<Long> registered = new HashSet<>();
        for (GroupRuns group : withRunLabels) {
            if (!followsOwnPings(group.groupPolicy())
                    || registered.add(group.groupPolicy().checkKeyHashOf(group.key()))) {
                registerRunLabels(group);
            }
        }
    }

    private static boolean followsOwnPings(GroupPolicy policy) {
        return policy.pingSettings().runLabels().isPresent()
                && policy.pingSettings().runLabels().equals(policy.jobPolicy().runLabels());
    }

    /**
     * Returns false if each group's own policy gives its check key, because all groups have sent the same run labels,
     * or no label is ignored at all.
     */
    @SuppressWarnings("ReferenceEquality") // adjacent groups share their policy
    public static boolean isNeeded(List<GroupPolicy> policies) {
        boolean listsDiffer = false;
        boolean ignoresLabels = false;
        GroupPolicy previous = null;
        for (GroupPolicy policy : policies) {
            if (policy != previous) {
                Optional<List<String>> names = policy.pingSettings().runLabels();
                listsDiffer |= previous != null
                        && !names.equals(previous.pingSettings().runLabels());
                ignoresLabels |=
                        policy.checkKeyHash() != 0 || !names.orElse(List.of()).isEmpty();
                previous = policy;
            }
        }
        return listsDiffer && ignoresLabels;
    }

    /**
     * Registers the {@code run_labels} from a group's ping, replacing the list of the check that the group belonged to.
     */
    private void registerRunLabels(GroupRuns group) {
        List<String> names = group.groupPolicy().pingSettings().runLabels().orElseThrow();
        keysByRunLabels.forEach((earlierNames, keys) -> {
            if (!earlierNames.equals(names)) {
                CheckKey checkKey = CheckKey.withoutLabels(group.key(), earlierNames);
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
                            CheckKey.withoutLabels(group.key(), names),
                            group.group().runs().pingSettings().orElseThrow().latestNanos(),
                            Math::max);
        }
    }

    /** Returns the hash of the key that {@link #resolve} returns, usually without building the key. */
    long resolveHash(GroupingKey key, GroupPolicy groupPolicy) {
        if (findStray(key) == null && (listCount == 0 || (listCount == 1 && followsOwnPings(groupPolicy)))) {
            return groupPolicy.checkKeyHashOf(key);
        }
        return resolve(key, groupPolicy).labels().hash64();
    }

    /**
     * Returns the key of the check that a group belongs to. If several {@code run_labels} lists cover the group, the
     * latest wins, so completing a list merges the checks that the incomplete list created.
     */
    public CheckKey resolve(GroupingKey key, GroupPolicy groupPolicy) {
        JobPolicy policy = groupPolicy.jobPolicy();
        CheckKey joined = findStray(key);
        if (joined != null) {
            return joined;
        }
        if (policy.ruleSettings().runLabels().isPresent()) {
            return keyFromPolicy(key, groupPolicy);
        }
        CheckKey latest = null;
        long latestNanos = -1;
        for (Map.Entry<List<String>, Map<CheckKey, Long>> entry : keysByRunLabels.entrySet()) {
            CheckKey checkKey = CheckKey.withoutLabels(key, entry.getKey());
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

    private @Nullable CheckKey findStray(GroupingKey key) {
        return strays.isEmpty() ? null : strays.get(key);
    }

    /** Returns the check key according to the group's policy alone, ignoring other groups' pings. */
    private static CheckKey keyFromPolicy(GroupingKey key, GroupPolicy groupPolicy) {
        return groupPolicy.checkKeyHash() == 0 ? new CheckKey(key) : CheckKey.of(key, groupPolicy.jobPolicy());
    }
}
