package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The idempotency keys of recently aggregated pushes, used to deduplicate client retries. Both limits are part of the
 * log format. Immutable.
 */
public final class IdempotencyKeys {
    public static final Duration RETENTION = Duration.ofDays(1);
    public static final int KEYS_MAX = 200_000;

    public static final IdempotencyKeys EMPTY = new IdempotencyKeys(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingLong(AcceptedRequest::sequence)),
            0);

    /** An accepted request that carried an idempotency key. {@code fingerprint} is a hash of its metrics. */
    public record AcceptedRequest(UUID id, long fingerprint, long sequence, long timeNanos) {
        public boolean isExpired(long nowNanos) {
            return nowNanos - timeNanos > RETENTION.toNanos();
        }

        long hash() {
            long hash = Hash64.mix(Hash64.mix(fingerprint, id.getMostSignificantBits()), id.getLeastSignificantBits());
            return Hash64.mix(Hash64.mix(hash, sequence), timeNanos);
        }
    }

    private final SortedTree<UUID, AcceptedRequest> byId;
    private final SortedTree<AcceptedRequest, Boolean> oldestFirst;
    private final long hash;

    private IdempotencyKeys(
            SortedTree<UUID, AcceptedRequest> byId, SortedTree<AcceptedRequest, Boolean> oldestFirst, long hash) {
        this.byId = byId;
        this.oldestFirst = oldestFirst;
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

    /** Returns how long retries are deduplicated, which is less than a day at high push rates. */
    public Duration deduplicationWindow(long nowNanos, long capacity) {
        AcceptedRequest oldest = oldestFirst.firstKey();
        return oldest == null || byId.size() < Math.min(KEYS_MAX, capacity)
                ? RETENTION
                : Duration.ofNanos(nowNanos - oldest.timeNanos);
    }

    /** Returns a copy with the request added, replacing any expired request with the same ID. */
    public IdempotencyKeys with(AcceptedRequest request) {
        AcceptedRequest old = byId.get(request.id);
        IdempotencyKeys rest = old == null ? this : without(old);
        return new IdempotencyKeys(
                rest.byId.with(request.id, request), rest.oldestFirst.with(request, true), rest.hash + request.hash());
    }

    /**
     * Returns whether the oldest key must be evicted, because it has expired or the table exceeds {@link #KEYS_MAX} or
     * the given capacity.
     */
    public boolean needsEviction(long nowNanos, long capacity) {
        AcceptedRequest oldest = oldestFirst.firstKey();
        return oldest != null && (byId.size() > Math.min(KEYS_MAX, capacity) || oldest.isExpired(nowNanos));
    }

    public IdempotencyKeys withoutOldest() {
        return without(Objects.requireNonNull(oldestFirst.firstKey()));
    }

    private IdempotencyKeys without(AcceptedRequest request) {
        return new IdempotencyKeys(byId.without(request.id), oldestFirst.without(request), hash - request.hash());
    }

    long hash() {
        return hash;
    }
}
