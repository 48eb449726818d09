package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.address.KeyPatterns;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the groups that can affect a job's state, because a job may have 100,000 groups. Keeps the groups that have a
 * failure or may be overdue, and the latest groups of each bucket (a set of groups with equal policies). Single-use.
 */
final class RelevantGroupSelector {
    static final int LATEST_MAX = 100;
    private static final int SILENT_MAX = 1000;

    /**
     * The bucket count from which sampling gets stricter. With this many, most check keys or teams may have a single
     * group, so sampling each bucket would keep the whole job.
     */
    private static final int KINDS_MAX = 100;

    private static final int LATEST_OF_A_SCOPE_MIN = 20;

    /**
     * The counts of a job's groups and checks after sampling.
     *
     * @param stored the number of stored groups
     * @param omitted the number of checks omitted from the sample
     * @param omittedSilent the number of omitted checks that may be overdue
     */
    record Counts(int stored, int omitted, int omittedSilent) {}

    private final OverduePrefilter silence;
    private final int checksMax;
    private final List<GroupRuns> kept = new ArrayList<>();
    private final Map<Kind, Alike> byFacts = new HashMap<>();

    /**
     * The bucket last used for each wildcard check key, by the key's hash. Hashing each group's whole policy is much
     * slower.
     */
    private final Map<Long, Alike> byAddress = new HashMap<>();

    private @Nullable Alike previous;
    private int stored;
    private int scopes;
    private final UniqueHashFinder addressCensus;
    private final UniqueHashFinder scopeCensus;

    /**
     * Identifies groups that are sampled together. One-offs get a bucket per team and environment, so that other groups
     * cannot evict the latest one-offs.
     */
    private record Kind(GroupPolicy facts, List<Label> scope, boolean isOneOff) {}

    private final class Alike {
        final Kind kind;
        final List<GroupRuns> latest = new ArrayList<>();
        final TopK<GroupRuns> silent = new TopK<>(GroupRuns.OLDEST_FIRST, SILENT_MAX);
        int count;
        int silentCount;
        long droppedBeforeNanos;

        /**
         * Whether every group in the bucket has run exactly once, and has no other data that could affect its check's
         * state.
         */
        boolean areSingleRuns = true;

        Alike(Kind kind) {
            this.kind = kind;
            scopes += kind.scope.isEmpty() ? 0 : 1;
        }

        int max() {
            if (kind.facts.address() != 0) {
                return LATEST_MAX;
            }
            return !hasManyKinds() || kind.scope.isEmpty()
                    ? checksMax
                    : Math.max(LATEST_OF_A_SCOPE_MIN, checksMax / scopes);
        }

        /**
         * Keeps only the first run, which gives the check's age, and the runs shown in the timeline. A check that has
         * never failed needs no others.
         */
        void dropMiddle() {
            if (areSingleRuns && latest.size() > RunTimeline.LENGTH) {
                latest.sort(GroupRuns.OLDEST_FIRST);
                latest.subList(1, latest.size() - RunTimeline.LENGTH).clear();
            }
        }

        /**
         * Drops the oldest groups beyond the bucket's capacity. Pods arrive in time order, so an occasional sort is
         * faster than a heap.
         */
        void trim() {
            if (latest.size() > max()) {
                latest.sort(
                        Comparator.<GroupRuns>comparingLong(each -> each.group().lastRunNanos()));
                latest.subList(0, latest.size() - max()).clear();
                droppedBeforeNanos = latest.get(0).group().lastRunNanos();
            }
        }
    }

    /**
     * Creates a selector for one job.
     *
     * @param wholeJob iterates over all the job's groups, in case a second pass is needed
     */
    RelevantGroupSelector(OverduePrefilter silence, int checksMax, Consumer<BiConsumer<Group, GroupPolicy>> wholeJob) {
        this.addressCensus = new UniqueHashFinder(hashes -> wholeJob.accept((group, facts) ->
                hashes.accept(facts.address() == 0 ? group.key().hash64() : facts.address())));
        this.scopeCensus = new UniqueHashFinder(hashes -> wholeJob.accept(
                (group, facts) -> hashes.accept(KeyPatterns.scope(group.key()).hashCode())));
        this.checksMax = checksMax;
        this.silence = silence;
    }

    void keep(GroupRuns group) {
        kept.add(group);
    }

    void offer(Group group, GroupRuns.Presence presence, GroupPolicy facts) {
        stored += presence == GroupRuns.Presence.STORED ? 1 : 0;
        // Keeping the first group avoids creating a bucket for a single-group job.
        if (!facts.isCalm() || (kept.isEmpty() && facts.address() == 0)) {
            keep(new GroupRuns(group, presence, facts));
            return;
        }
        JobPolicy policy = facts.policy();
        Alike alike = find(group, facts);
        Kind kind = alike.kind;
        if (kind.facts.address() == 0
                && (!kind.isOneOff || policy.isLearned())
                && silence.mayBeOverdue(group, policy)) {
            alike.silentCount++;
            alike.silent.offer(new GroupRuns(group, presence, facts));
        }
        alike.count++;
        alike.areSingleRuns &= presence == GroupRuns.Presence.STORED && isSingleRun(group);
        if (group.lastRunNanos() >= alike.droppedBeforeNanos) {
            alike.latest.add(new GroupRuns(group, presence, kind.facts.address() == 0 ? facts : kind.facts));
            if (alike.latest.size() >= 10 * alike.max()) {
                alike.trim();
            }
        }
    }

    private static boolean isSingleRun(Group group) {
        return group.pace().longestPauseSeconds() == 0
                && group.lastRunNanos() != 0
                && group.runs().warnings().isEmpty()
                && group.runs().processes().runs().isEmpty();
    }

    private Alike find(Group group, GroupPolicy facts) {
        Alike known = facts.address() == 0 ? null : byAddress.get(facts.address());
        if (known != null && known.kind.facts.hasSettingsOf(facts)) {
            return known;
        }
        Kind kind = kindOf(group, facts);
        Alike alike =
                previous != null && previous.kind.equals(kind) ? previous : byFacts.computeIfAbsent(kind, Alike::new);
        previous = alike;
        if (kind.facts.address() != 0) {
            byAddress.put(facts.address(), alike);
        }
        return alike;
    }

    /**
     * Returns the key of the bucket in which a group is sampled. Once there are many buckets, the only group of a check
     * is treated as having no wildcard, and the only group of a team or environment as a recurring check.
     */
    private Kind kindOf(Group group, GroupPolicy facts) {
        if (facts.address() != 0 && !(hasManyKinds() && addressCensus.isUnique(facts.address()))) {
            return new Kind(facts, List.of(), /* isOneOff= */ false);
        }
        JobPolicy policy = facts.policy();
        long gapNanos = policy.isLearned()
                ? CheckRuns.DEFAULT_GAP.toNanos()
                : policy.interval().toNanos() / 2;
        if (policy.isAutomatic() && !GroupRuns.mayHaveRepeated(group, gapNanos)) {
            List<Label> scope = KeyPatterns.scope(group.key());
            if (scope.isEmpty() || !(hasManyKinds() && scopeCensus.isUnique(scope.hashCode()))) {
                return new Kind(facts.withoutAddress(), scope, /* isOneOff= */ true);
            }
        }
        return new Kind(facts.withoutAddress(), List.of(), /* isOneOff= */ false);
    }

    private boolean hasManyKinds() {
        return byFacts.size() >= KINDS_MAX;
    }

    /** Appends the selected groups to {@code groups}, with equal policies adjacent, and returns the counts. */
    Counts finish(List<GroupRuns> groups) {
        groups.addAll(kept);
        Set<Long> troubled = kept.stream().map(each -> each.facts().address()).collect(Collectors.toSet());
        int omitted = 0;
        int omittedSilent = 0;
        for (Alike alike : byFacts.values()) {
            alike.trim();
            if (alike.kind.facts.address() != 0) {
                if (hasManyKinds() && !troubled.contains(alike.kind.facts.address())) {
                    alike.dropMiddle();
                }
                groups.addAll(alike.latest);
                continue;
            }
            Map<GroupingKey, GroupRuns> chosen = new HashMap<>();
            alike.silent.sorted().forEach(each -> chosen.put(each.key(), each));
            alike.latest.forEach(each -> chosen.put(each.key(), each));
            groups.addAll(chosen.values());
            JobPolicy policy = alike.kind.facts.policy();
            omitted += alike.count - chosen.size();
            if (alike.silentCount > SILENT_MAX && !policy.isLearned() && !policy.isShared()) {
                omittedSilent += alike.silentCount
                        - (int) chosen.values().stream()
                                .filter(each -> silence.mayBeOverdue(each.group(), policy))
                                .count();
            }
        }
        return new Counts(stored, omitted, omittedSilent);
    }
}
