package dev.quorumgate.state.runs;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The last refused push for each group that did not exist. Any client with push permission can invent grouping keys, so
 * the table is bounded, and a flooding client evicts its own entries. The limits are part of the log format. Immutable.
 */
public final class RefusedGroups {
    public static final RefusedGroups EMPTY = new RefusedGroups(SortedTree.empty(Comparator.naturalOrder()), 0);

    /** How long a refused push stays relevant. Entries must expire, because the job may never retry. */
    public static final Duration RETENTION = Duration.ofDays(1);

    public static final int ENTRIES_MAX = 500;
    public static final int ENTRIES_PER_JOB_MAX = 20;

    private final SortedTree<GroupingKey, Entry> byKey;
    private final long hash;

    /** A refused push. {@code user} is the hash of the client's user names. */
    public record Entry(GroupingKey key, Run refusal, long user) {
        public boolean isExpired(long nowNanos) {
            return nowNanos - refusal.timeNanos() > RETENTION.toNanos();
        }

        public long hash() {
            return Hash64.mix(Hash64.mix(key.hash64(), refusal.hash()), user);
        }
    }

    private RefusedGroups(SortedTree<GroupingKey, Entry> byKey, long hash) {
        this.byKey = byKey;
        this.hash = hash;
    }

    public SortedTree<GroupingKey, Entry> byKey() {
        return byKey;
    }

    public long hash() {
        return hash;
    }

    /** Returns the entries of a job, in the order of their keys. */
    public List<Entry> entriesForJob(String job) {
        return byKey.valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job));
    }

    /** Returns a copy with only the matching keys, for reading only: the hash is not updated. */
    public RefusedGroups filter(Predicate<GroupingKey> isKept) {
        return new RefusedGroups(byKey.filter(isKept), hash);
    }

    /** Returns a copy with the entry added, without enforcing the limits. Used to load stored entries. */
    public RefusedGroups with(Entry entry) {
        RefusedGroups rest = without(entry.key);
        return new RefusedGroups(rest.byKey.with(entry.key, entry), rest.hash + entry.hash());
    }

    public RefusedGroups without(GroupingKey key) {
        Entry old = byKey.isEmpty() ? null : byKey.get(key);
        return old == null ? this : new RefusedGroups(byKey.without(key), hash - old.hash());
    }

    /** Returns a copy with the entry added, evicting another entry if a limit is exceeded. */
    public RefusedGroups addAndEvict(Entry entry) {
        RefusedGroups next = with(entry);
        List<Entry> userEntries = next.entriesForJob(entry.key.job()).stream()
                .filter(each -> each.user == entry.user)
                .toList();
        if (userEntries.size() > ENTRIES_PER_JOB_MAX) {
            return next.without(findOldest(userEntries).key);
        }
        if (next.byKey.size() <= ENTRIES_MAX) {
            return next;
        }
        List<Entry> entries = new ArrayList<>();
        next.byKey.forEachEntry((key, each) -> entries.add(each));
        Entry oldest = findOldest(entries);
        return next.without(
                oldest.isExpired(entry.refusal.timeNanos())
                        ? oldest.key
                        : findOldest(findLargestPartition(
                                        findLargestPartition(entries, Entry::user), each -> each.key.job()))
                                .key);
    }

    private static Entry findOldest(List<Entry> entries) {
        return Collections.min(entries, Comparator.comparingLong(entry -> entry.refusal.timeNanos()));
    }

    /**
     * Partitions the entries by owner, and returns the largest partition. A tie goes to the partition with the oldest
     * entry.
     */
    private static List<Entry> findLargestPartition(List<Entry> entries, Function<Entry, Object> owner) {
        Collection<List<Entry>> sets = entries.stream()
                .collect(Collectors.groupingBy(owner, LinkedHashMap::new, Collectors.toList()))
                .values();
        return Collections.max(
                sets,
                Comparator.<List<Entry>>comparingInt(List::size)
                        .thenComparingLong(set -> -findOldest(set).refusal.timeNanos()));
    }
}
