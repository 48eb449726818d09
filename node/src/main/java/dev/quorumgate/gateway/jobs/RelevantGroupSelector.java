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
 * Chooses the groups of a job that its state can depend on, because it may have 100,000. These are the ones that show a failure, the ones that
 * may be overdue, and the latest ones among those with equal facts. For one use.
 */
final class RelevantGroupSelector {
    static final int LATEST_MAX = 100;
    private static final int SILENT_MAX = 1000;

    /** With more kinds, most addresses or scopes may have a single group, and a sample of each kind would be the whole job. */
    private static final int KINDS_MAX = 100;

    private static final int LATEST_OF_A_SCOPE_MIN = 20;

    /** The number of stored groups, and that of the checks that were left out: all of them, and those that may be overdue. */
    record Counts(int stored, int omitted, int omittedSilent) {}

    private final OverduePrefilter silence;
    private final int checksMax;
    private final List<GroupRuns> kept = new ArrayList<>();
    private final Map<Kind, Alike> byFacts = new HashMap<>();

    /** The kind that each address with a wildcard had last. Hashing all facts of each group takes much longer. */
    private final Map<Long, Alike> byAddress = new HashMap<>();

    private @Nullable Alike previous;
    private int stored;
    private int scopes;
    private final UniqueHashFinder addressCensus;
    private final UniqueHashFinder scopeCensus;

    /** Only the latest one-offs of a team or an environment matter, and other groups must not displace them. */
    private record Kind(GroupPolicy facts, List<Label> scope, boolean isOneOff) {}

    private final class Alike {
        final Kind kind;
        final List<GroupRuns> latest = new ArrayList<>();
        final TopK<GroupRuns> silent = new TopK<>(GroupRuns.OLDEST_FIRST, SILENT_MAX);
        int count;
        int silentCount;
        long droppedBeforeNanos;

        /** Whether each group has had one run, and holds nothing else that the state of its check could depend on. */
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

        /** A check that has never failed needs only its first run, for its age, and the runs that its strip shows. */
        void dropMiddle() {
            if (areSingleRuns && latest.size() > RunTimeline.LENGTH) {
                latest.sort(GroupRuns.OLDEST_FIRST);
                latest.subList(1, latest.size() - RunTimeline.LENGTH).clear();
            }
        }

        /** Pods come in the order of time, for which a sort now and then is quicker than a heap. */
        void trim() {
            if (latest.size() > max()) {
                latest.sort(
                        Comparator.<GroupRuns>comparingLong(each -> each.group().lastRunNanos()));
                latest.subList(0, latest.size() - max()).clear();
                droppedBeforeNanos = latest.get(0).group().lastRunNanos();
            }
        }
    }

    /** @param wholeJob visits all groups of the job once more */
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
        // The only group of a job needs no table.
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

    /** The only group of an address is sampled like one without a star, and the only one of a scope like a lasting check. */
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

    /** Adds the chosen groups to a list. Those with equal facts are adjacent. */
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
