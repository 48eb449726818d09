package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.jobs.cache.HashIndex;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All groups of a job, divided into numbered checks. A job may have 100,000 groups, so no object is created for a check
 * until it is requested.
 */
public final class JobGroups {
    /** The number of a check's latest failure-free groups that are evaluated. Older ones affect no state. */
    public static final int LATEST_MAX = 100;

    /** Receives the groups of a job. */
    public interface Visitor {
        void visit(Group group, GroupRuns.Presence presence, GroupPolicy groupPolicy);
    }

    private final List<Group> groups = new ArrayList<>();
    private final List<GroupRuns.Presence> presences = new ArrayList<>();
    private final List<GroupPolicy> policies = new ArrayList<>();
    private final CheckKeyResolver resolver;
    private final HashIndex checkKeyHashes;

    /** The position of each check's last group. */
    private final int[] lastGroups;

    /** For each group, the position of its check's previous group, or -1. */
    private final int[] previousGroups;

    private final long[] fingerprints;
    private int storedCount;

    public JobGroups(Consumer<Visitor> source) {
        source.accept((group, presence, groupPolicy) -> {
            groups.add(group);
            presences.add(presence);
            policies.add(groupPolicy);
        });
        int size = groups.size();
        this.resolver = new CheckKeyResolver(policies, this::stream);
        this.checkKeyHashes = new HashIndex(size);
        this.lastGroups = new int[size];
        this.previousGroups = new int[size];
        this.fingerprints = new long[size];
        Arrays.fill(lastGroups, -1);
        for (int i = 0; i < size; i++) {
            Group group = groups.get(i);
            int check = checkKeyHashes.add(resolver.resolveHash(group.key(), policies.get(i)));
            previousGroups[i] = lastGroups[check];
            lastGroups[check] = i;
            fingerprints[check] += fingerprintOf(group, presences.get(i));
            storedCount += presences.get(i) == GroupRuns.Presence.STORED ? 1 : 0;
        }
    }

    /**
     * Returns a number that changes whenever the group is replaced. It is much faster than a hash of the content, but
     * differs between nodes.
     */
    public static long fingerprintOf(Group group, GroupRuns.Presence presence) {
        // Each request creates its own placeholder for a rejected push.
        long version = presence == GroupRuns.Presence.NEVER_STORED ? group.hash() : System.identityHashCode(group);
        return Hash64.mix(Hash64.mix(Hash64.mix(0, version), group.createdSequence()), group.pushSequence());
    }

    public int storedCount() {
        return storedCount;
    }

    public int checkCount() {
        return checkKeyHashes.size();
    }

    public HashIndex checkKeyHashes() {
        return checkKeyHashes;
    }

    public CheckKeyResolver resolver() {
        return resolver;
    }

    public CheckKey keyOf(int check) {
        return resolver.resolve(groups.get(lastGroups[check]).key(), policies.get(lastGroups[check]));
    }

    /** Returns the keys of all groups of a check. */
    public List<GroupingKey> groupKeysOf(int check) {
        return IntStream.iterate(lastGroups[check], i -> i >= 0, i -> previousGroups[i])
                .mapToObj(i -> groups.get(i).key())
                .distinct()
                .toList();
    }

    /** Returns a number that changes whenever one of the check's groups is added, replaced or removed. */
    public long fingerprintOf(int check) {
        return fingerprints[check];
    }

    public Stream<GroupRuns> stream() {
        return IntStream.range(0, groups.size()).mapToObj(this::runsAt);
    }

    int checkOf(GroupRuns group) {
        return checkKeyHashes.numberOf(resolver.resolveHash(group.key(), group.groupPolicy()));
    }

    /** Returns the numbers of the checks of the matching groups, possibly repeated. */
    public IntStream findChecks(Predicate<GroupRuns> filter) {
        return stream().filter(filter).mapToInt(this::checkOf);
    }

    /** Returns a check without its old failure-free groups, unless their presence is {@code unsampled}. */
    public Check toCheck(int number, JobSnapshot job, Set<GroupRuns.Presence> unsampled) {
        List<GroupRuns> members = new ArrayList<>(1);
        for (int i = lastGroups[number]; i >= 0; i = previousGroups[i]) {
            members.add(runsAt(i));
        }
        Collections.reverse(members);
        Check check = job.toCheck(keyOf(number), members);
        return members.size() > LATEST_MAX
                ? new Check(check.key(), check.policy(), check.pingSettings(), dropOldRuns(check.groups(), unsampled))
                : check;
    }

    /** Also keeps the first group, which gives the check's age, and a stored one, which shows that the check exists. */
    private static List<GroupRuns> dropOldRuns(List<GroupRuns> oldestFirst, Set<GroupRuns.Presence> unsampled) {
        List<GroupRuns> kept = new ArrayList<>();
        int failureFree = 0;
        boolean hasStored = false;
        for (int i = oldestFirst.size() - 1; i >= 0; i--) {
            GroupRuns group = oldestFirst.get(i);
            boolean isStored = group.presence() == GroupRuns.Presence.STORED;
            if (!group.groupPolicy().isFailureFree()
                    || failureFree++ < LATEST_MAX
                    || i == 0
                    || (isStored && !hasStored)
                    || unsampled.contains(group.presence())) {
                kept.add(group);
                hasStored |= isStored;
            }
        }
        Collections.reverse(kept);
        return kept;
    }

    private GroupRuns runsAt(int position) {
        return new GroupRuns(groups.get(position), presences.get(position), policies.get(position));
    }
}
