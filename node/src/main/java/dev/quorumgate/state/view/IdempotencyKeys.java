package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.JobShares;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The idempotency keys of recently aggregated pushes, used to deduplicate client retries. The constants are part of the
 * log format. Immutable.
 *
 * <p>In a full table, the job with the most keys loses its oldest. But if that job has at most half of the keys, a key
 * that is older than {@link #RETRY_WINDOW} goes first. Otherwise, the day-old keys of many quiet jobs would leave a
 * busy job no time for its retries.
 */
public final class IdempotencyKeys {
    public static final Duration RETENTION = Duration.ofDays(1);
    public static final int KEYS_MAX = 200_000;

    /** The time within which clients usually retry. */
    private static final Duration RETRY_WINDOW = Duration.ofMinutes(10);

    public static final IdempotencyKeys EMPTY = new IdempotencyKeys(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingLong(AcceptedRequest::sequence)),
            SortedTree.empty(
                    Comparator.comparingInt(AcceptedRequest::job).thenComparingLong(AcceptedRequest::sequence)),
            JobShares.NONE,
            0);

    /**
     * An accepted request that carried an idempotency key.
     *
     * @param job the {@linkplain JobShares#idOf ID} of the first aggregated push's job, or 0 before log format 14
     * @param fingerprint a hash of the request's metrics
     */
    public record AcceptedRequest(UUID id, int job, long fingerprint, long sequence, long timeNanos) {
        public boolean isExpired(long nowNanos) {
            return nowNanos - timeNanos > RETENTION.toNanos();
        }

        long hash() {
            long hash = Hash64.mix(Hash64.mix(fingerprint, id.getMostSignificantBits()), id.getLeastSignificantBits());
            return Hash64.mix(Hash64.mix(hash, sequence), timeNanos) + job;
        }
    }

    private final SortedTree<UUID, AcceptedRequest> byId;
    private final SortedTree<AcceptedRequest, Boolean> oldestFirst;
    private final SortedTree<AcceptedRequest, Boolean> byJob;
    private final JobShares shares;
    private final long hash;

    private IdempotencyKeys(
            SortedTree<UUID, AcceptedRequest> byId,
            SortedTree<AcceptedRequest, Boolean> oldestFirst,
            SortedTree<AcceptedRequest, Boolean> byJob,
            JobShares shares,
            long hash) {
        this.byId = byId;
        this.oldestFirst = oldestFirst;
        this.byJob = byJob;
        this.shares = shares;
        this.hash = hash;
    }

    /**
     * Derives an ID from an idempotency key and the request's grouping keys, so that a client may use one run ID as the
     * key for every group it pushes.
     */
    public static UUID deriveRequestId(UUID key, List<Command.Push> pushes) {
        long high = key.getMostSignificantBits();
        for (Command.Push push : pushes) {
            high = Hash64.mix(high, push.key().hash64());
        }
        return new UUID(high, key.getLeastSignificantBits());
    }

    public static long fingerprint(List<Command.Push> pushes) {
        long hash = 0;
        for (Command.Push push : pushes) {
            for (MetricFamily family : push.families()) {
                hash = Hash64.mix(Hash64.mix(hash, Hash64.of(family.name())), Hash64.of(family.metrics()));
            }
        }
        return hash;
    }

    public SortedTree<UUID, AcceptedRequest> byId() {
        return byId;
    }

    /**
     * Returns how long the retries of the busiest job are deduplicated, which is less than a day at high push rates.
     */
    public Duration deduplicationWindow(long nowNanos, long capacity) {
        return byId.isEmpty() || byId.size() < Math.min(KEYS_MAX, capacity)
                ? RETENTION
                : Duration.ofNanos(Math.min(RETENTION.toNanos(), nowNanos - findNextToEvict(nowNanos, 1).timeNanos));
    }

    /** Returns a copy with the request added, replacing any expired request with the same ID. */
    public IdempotencyKeys with(AcceptedRequest request) {
        AcceptedRequest old = byId.get(request.id);
        IdempotencyKeys rest = old == null ? this : without(old);
        return new IdempotencyKeys(
                rest.byId.with(request.id, request),
                rest.oldestFirst.with(request, true),
                rest.byJob.with(request, true),
                rest.shares.plus(request.job, 1),
                rest.hash + request.hash());
    }

    /**
     * Returns whether a key must be evicted, because the oldest has expired, or the table exceeds {@link #KEYS_MAX} or
     * the given capacity.
     */
    public boolean needsEviction(long nowNanos, long capacity) {
        AcceptedRequest oldest = oldestFirst.firstKey();
        return oldest != null && (byId.size() > Math.min(KEYS_MAX, capacity) || oldest.isExpired(nowNanos));
    }

    /** Evicts a key of a table that is not empty. */
    public IdempotencyKeys evictOne(long nowNanos) {
        return without(findNextToEvict(nowNanos, 0));
    }

    /** Evicts a key as log formats up to 13 do. */
    public IdempotencyKeys withoutOldest() {
        return without(Objects.requireNonNull(oldestFirst.firstKey()));
    }

    /** Returns the key to evict after the largest job has added {@code addedKeys} more. */
    private AcceptedRequest findNextToEvict(long nowNanos, int addedKeys) {
        AcceptedRequest oldest = Objects.requireNonNull(oldestFirst.firstKey());
        JobShares.Share largest = shares.largest();
        boolean hasMostKeys = largest.amount() + addedKeys > shares.total() - largest.amount();
        return oldest.isExpired(nowNanos) || (!hasMostKeys && nowNanos - oldest.timeNanos > RETRY_WINDOW.toNanos())
                ? oldest
                : Objects.requireNonNull(
                        byJob.ceilingKey(new AcceptedRequest(oldest.id, largest.job(), 0, Long.MIN_VALUE, 0)));
    }

    private IdempotencyKeys without(AcceptedRequest request) {
        return new IdempotencyKeys(
                byId.without(request.id),
                oldestFirst.without(request),
                byJob.without(request),
                shares.plus(request.job, -1),
                hash - request.hash());
    }

    long hash() {
        return hash;
    }
}
