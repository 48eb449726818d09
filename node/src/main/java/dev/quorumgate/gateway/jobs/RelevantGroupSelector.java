package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.common.tree.UniqueHashFinder;
import dev.quorumgate.metrics.model.GroupingKey;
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
    static final int OVERDUE_MAX = 1000;

    /**
     * The bucket count from which sampling gets stricter. With this many, most check keys may have a single
     * group, so sampling each bucket would keep the whole job.
     */
    private static final int BUCKETS_MAX = 100;

    /**
     * The counts of a job's groups and checks after sampling.
     *
     * @param storedGroups the number of stored groups
     * @param omittedChecks the number of checks omitted from the sample
     * @param omittedOverdue the number of omitted checks that may be overdue
     */
    record Counts(int storedGroups, int omittedChecks, int omittedOverdue) {}

    private final OverduePrefilter prefilter;
    private final int checksMax;
    private final Set<GroupRuns.Presence> unsampled;
    private final List<GroupRuns> kept = new ArrayList<>();
    private final Map<BucketKey, Bucket> buckets = new HashMap<>();

    /**
     * Caches lookups in {@link #buckets} by a hash of the group's labels without their per-run values. Hashing a whole
     * {@link GroupPolicy} for each group is much slower.
     */
    private final Map<Long, Bucket> bucketsByCheckKey = new HashMap<>();

    private @Nullable Bucket previousBucket;
    private int storedGroups;
    private final UniqueHashFinder checkKeyHashes;

    /**
     * Identifies groups that are sampled together. Checks that ran once get their own bucket, so that old runs cannot
     * evict a host that has stopped.
     */
    private record BucketKey(GroupPolicy groupPolicy, boolean hasRunOnce) {}

    private final class Bucket {
        final BucketKey bucketKey;
        final List<GroupRuns> latest = new ArrayList<>();
        final TopK<GroupRuns> overdue = new TopK<>(GroupRuns.OLDEST_FIRST, OVERDUE_MAX);
        int count;
        int overdueCount;
        long droppedBeforeNanos;

        /**
         * Whether every group in the bucket has run exactly once, and has no other data that could affect its check's
         * state.
         */
        boolean areSingleRuns = true;

        Bucket(BucketKey bucketKey) {
            this.bucketKey = bucketKey;
        }

        int capacity() {
            return bucketKey.groupPolicy.checkKeyHash() == 0 ? checksMax : LATEST_MAX;
        }

        /**
         * Keeps only the first run, which gives the check's age, and the runs shown in the timeline. A check that has
         * never failed needs no others.
         */
        void keepFirstAndLatest() {
            if (areSingleRuns && latest.size() > RunTimeline.LENGTH) {
                latest.sort(GroupRuns.OLDEST_FIRST);
                latest.subList(1, latest.size() - RunTimeline.LENGTH).clear();
            }
        }

        /**
         * Drops the oldest groups beyond the bucket's capacity. Pods arrive in time order, so an occasional sort is
         * faster than a heap.
         */
        void trimToCapacity() {
            if (latest.size() > capacity()) {
                latest.sort(
                        Comparator.<GroupRuns>comparingLong(each -> each.group().lastRunNanos()));
                latest.subList(0, latest.size() - capacity()).clear();
                droppedBeforeNanos = latest.get(0).group().lastRunNanos();
            }
        }
    }

    /**
     * Creates a selector for one job.
     *
     * @param forEachGroup iterates over all the job's groups, in case a second pass is needed
     */
    RelevantGroupSelector(
            OverduePrefilter prefilter,
            int checksMax,
            Set<GroupRuns.Presence> unsampled,
            Consumer<BiConsumer<Group, GroupPolicy>> forEachGroup) {
        this.checkKeyHashes = new UniqueHashFinder(hashes -> forEachGroup.accept((group, groupPolicy) ->
                hashes.accept(groupPolicy.checkKeyHash() == 0 ? group.key().hash64() : groupPolicy.checkKeyHash())));
        this.checksMax = checksMax;
        this.unsampled = unsampled;
        this.prefilter = prefilter;
    }

    void alwaysInclude(GroupRuns group) {
        kept.add(group);
    }

    void offer(Group group, GroupRuns.Presence presence, GroupPolicy groupPolicy) {
        storedGroups += presence == GroupRuns.Presence.STORED ? 1 : 0;
        // Keeping the first group avoids creating a bucket for a single-group job.
        if (!groupPolicy.isFailureFree()
                || unsampled.contains(presence)
                || (kept.isEmpty() && groupPolicy.checkKeyHash() == 0)) {
            alwaysInclude(new GroupRuns(group, presence, groupPolicy));
            return;
        }
        JobPolicy policy = groupPolicy.jobPolicy();
        Bucket bucket = findOrCreateBucket(group, groupPolicy);
        BucketKey bucketKey = bucket.bucketKey;
        if (bucketKey.groupPolicy.checkKeyHash() == 0 && prefilter.mayBeOverdue(group, policy)) {
            bucket.overdueCount++;
            bucket.overdue.offer(new GroupRuns(group, presence, groupPolicy));
        }
        bucket.count++;
        bucket.areSingleRuns &= presence == GroupRuns.Presence.STORED && isSingleRun(group);
        if (group.lastRunNanos() >= bucket.droppedBeforeNanos) {
            bucket.latest.add(new GroupRuns(
                    group, presence, bucketKey.groupPolicy.checkKeyHash() == 0 ? groupPolicy : bucketKey.groupPolicy));
            if (bucket.latest.size() >= 10 * bucket.capacity()) {
                bucket.trimToCapacity();
            }
        }
    }

    private static boolean isSingleRun(Group group) {
        return group.runIntervals().longestGapSeconds() == 0
                && group.lastRunNanos() != 0
                && group.runs().warnings().isEmpty()
                && group.runs().processes().runs().isEmpty();
    }

    private Bucket findOrCreateBucket(Group group, GroupPolicy groupPolicy) {
        Bucket cached = groupPolicy.checkKeyHash() == 0 ? null : bucketsByCheckKey.get(groupPolicy.checkKeyHash());
        if (cached != null && cached.bucketKey.groupPolicy.hasSameSettings(groupPolicy)) {
            return cached;
        }
        BucketKey bucketKey = bucketKeyOf(group, groupPolicy);
        Bucket bucket = previousBucket != null && previousBucket.bucketKey.equals(bucketKey)
                ? previousBucket
                : buckets.computeIfAbsent(bucketKey, Bucket::new);
        previousBucket = bucket;
        if (bucketKey.groupPolicy.checkKeyHash() != 0) {
            bucketsByCheckKey.put(groupPolicy.checkKeyHash(), bucket);
        }
        return bucket;
    }

    /**
     * Returns the key of the bucket in which a group is sampled. Once there are many buckets, the only group of a check
     * is treated as having no wildcard.
     */
    private BucketKey bucketKeyOf(Group group, GroupPolicy groupPolicy) {
        if (groupPolicy.checkKeyHash() != 0
                && !(hasManyBuckets() && checkKeyHashes.isUnique(groupPolicy.checkKeyHash()))) {
            return new BucketKey(groupPolicy, /* hasRunOnce= */ false);
        }
        long runWindowNanos = groupPolicy.jobPolicy().interval().toNanos() / 2;
        return new BucketKey(groupPolicy.withoutCheckKeyHash(), !GroupRuns.mayHaveMultipleRuns(group, runWindowNanos));
    }

    private boolean hasManyBuckets() {
        return buckets.size() >= BUCKETS_MAX;
    }

    /** Appends the selected groups to {@code groups}, with equal policies adjacent, and returns the counts. */
    Counts collectInto(List<GroupRuns> groups) {
        groups.addAll(kept);
        Set<Long> keptCheckKeys =
                kept.stream().map(each -> each.groupPolicy().checkKeyHash()).collect(Collectors.toSet());
        int omittedChecks = 0;
        int omittedOverdue = 0;
        for (Bucket bucket : buckets.values()) {
            bucket.trimToCapacity();
            if (bucket.bucketKey.groupPolicy.checkKeyHash() != 0) {
                if (hasManyBuckets() && !keptCheckKeys.contains(bucket.bucketKey.groupPolicy.checkKeyHash())) {
                    bucket.keepFirstAndLatest();
                }
                groups.addAll(bucket.latest);
                continue;
            }
            Map<GroupingKey, GroupRuns> selected = new HashMap<>();
            bucket.overdue.toSortedList().forEach(each -> selected.put(each.key(), each));
            bucket.latest.forEach(each -> selected.put(each.key(), each));
            groups.addAll(selected.values());
            JobPolicy policy = bucket.bucketKey.groupPolicy.jobPolicy();
            omittedChecks += bucket.count - selected.size();
            if (bucket.overdueCount > OVERDUE_MAX && !policy.usesLearnedInterval()) {
                omittedOverdue += bucket.overdueCount
                        - (int) selected.values().stream()
                                .filter(each -> prefilter.mayBeOverdue(each.group(), policy))
                                .count();
            }
        }
        return new Counts(storedGroups, omittedChecks, omittedOverdue);
    }
}
