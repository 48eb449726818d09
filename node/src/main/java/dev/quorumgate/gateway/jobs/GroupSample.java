package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.gateway.address.KeyPatterns;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the groups of a job that its state can depend on, because it may have 100,000. These are the ones that show a failure, the ones that
 * may be overdue, and the latest ones among those with equal facts. For one use.
 */
final class GroupSample {
    static final int LATEST_MAX = 100;
    private static final int SILENT_MAX = 1000;

    /** The number of stored groups, and that of the checks that were left out: all of them, and those that may be overdue. */
    record Counts(int stored, int omitted, int omittedSilent) {}

    private final Silence silence;
    private final int checksMax;
    private final List<GroupRuns> kept = new ArrayList<>();
    private final Map<Kind, Alike> byFacts = new HashMap<>();
    private @Nullable Alike previous;
    private int stored;

    /** Only the latest one-offs of a team or an environment matter, and other groups must not displace them. */
    private record Kind(GroupFacts facts, List<Label> scope, boolean isOneOff) {}

    private final class Alike {
        final int max;
        final Kind kind;
        final List<GroupRuns> latest = new ArrayList<>();
        final FirstFew<GroupRuns> silent = new FirstFew<>(GroupRuns.OLDEST_FIRST, SILENT_MAX);
        int count;
        int silentCount;
        long droppedBeforeNanos;

        Alike(Kind kind) {
            this.kind = kind;
            this.max = kind.facts.address() == 0 ? checksMax : LATEST_MAX;
        }

        /** Pods come in the order of time, for which a sort now and then is quicker than a heap. */
        void trim() {
            if (latest.size() > max) {
                latest.sort(
                        Comparator.<GroupRuns>comparingLong(each -> each.group().lastRunNanos()));
                latest.subList(0, latest.size() - max).clear();
                droppedBeforeNanos = latest.get(0).group().lastRunNanos();
            }
        }
    }

    GroupSample(Silence silence, int checksMax) {
        this.checksMax = checksMax;
        this.silence = silence;
    }

    void keep(GroupRuns group) {
        kept.add(group);
    }

    void offer(Group group, GroupRuns.Presence presence, GroupFacts facts) {
        stored += presence == GroupRuns.Presence.STORED ? 1 : 0;
        // The only group of a job needs no table.
        if (!facts.isCalm() || (kept.isEmpty() && facts.address() == 0)) {
            keep(new GroupRuns(group, presence, facts));
            return;
        }
        JobPolicy policy = facts.policy();
        long gapNanos = policy.isLearned()
                ? CheckRuns.DEFAULT_GAP.toNanos()
                : policy.interval().toNanos() / 2;
        boolean isOneOff = facts.address() == 0 && !policy.eachGroup() && !GroupRuns.mayHaveRepeated(group, gapNanos);
        Kind kind = new Kind(facts, isOneOff ? KeyPatterns.scope(group.key()) : List.of(), isOneOff);
        Alike alike =
                previous != null && previous.kind.equals(kind) ? previous : byFacts.computeIfAbsent(kind, Alike::new);
        previous = alike;
        if (facts.address() == 0 && (!isOneOff || policy.isLearned()) && silence.mayBeOverdue(group, policy)) {
            alike.silentCount++;
            alike.silent.offer(new GroupRuns(group, presence, facts));
        }
        alike.count++;
        if (group.lastRunNanos() >= alike.droppedBeforeNanos) {
            alike.latest.add(new GroupRuns(group, presence, facts));
            if (alike.latest.size() == 10 * alike.max) {
                alike.trim();
            }
        }
    }

    /** Adds the chosen groups to a list, in the order of their keys. */
    Counts finish(List<GroupRuns> groups) {
        groups.addAll(kept);
        int omitted = 0;
        int omittedSilent = 0;
        for (Alike alike : byFacts.values()) {
            alike.trim();
            Map<GroupingKey, GroupRuns> chosen = new HashMap<>();
            alike.silent.sorted().forEach(each -> chosen.put(each.key(), each));
            alike.latest.forEach(each -> chosen.put(each.key(), each));
            groups.addAll(chosen.values());
            JobPolicy policy = alike.kind.facts.policy();
            omitted += alike.kind.facts.address() == 0 ? alike.count - chosen.size() : 0;
            if (alike.silentCount > SILENT_MAX && !policy.isLearned() && !policy.isShared()) {
                omittedSilent += alike.silentCount
                        - (int) chosen.values().stream()
                                .filter(each -> silence.mayBeOverdue(each.group(), policy))
                                .count();
            }
        }
        groups.sort(Comparator.comparing(GroupRuns::key));
        return new Counts(stored, omitted, omittedSilent);
    }
}
