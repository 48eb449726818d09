package dev.quorumgate.cluster.raft.apply;

import com.google.protobuf.ByteString;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the results of recently applied command batches, so that the leader can deduplicate retries. Every node keeps
 * the cache, because any node may become the leader. Only the apply thread adds results; any thread may look them up.
 */
public final class BatchResultCache {
    private final long retentionNanos;
    private final Map<BatchId, ByteString> results = new ConcurrentHashMap<>();
    private final Deque<AppliedBatch> byAge = new ArrayDeque<>();

    private record BatchId(String sender, long id) {}

    private record AppliedBatch(BatchId id, long appliedNanos) {}

    /**
     * Creates an empty cache.
     *
     * @param retention how long to retain a result, which is the period in which a batch may be retried
     */
    public BatchResultCache(Duration retention) {
        this.retentionNanos = retention.toNanos();
    }

    /** Splits the command outcomes of a log entry by batch, and caches each batch's result. */
    public void add(List<Batch.Origin> origins, List<Outcome> outcomes) {
        int first = 0;
        for (Batch.Origin origin : origins) {
            int end = first + origin.commandCount();
            put(new BatchId(origin.sender(), origin.callId()), outcomes.subList(first, end));
            first = end;
        }
    }

    private void put(BatchId id, List<Outcome> outcomes) {
        long now = System.nanoTime();
        results.put(id, OutcomeCodec.encode(outcomes));
        byAge.add(new AppliedBatch(id, now));
        for (AppliedBatch oldest = byAge.peek();
                oldest != null && now - oldest.appliedNanos > retentionNanos;
                oldest = byAge.peek()) {
            byAge.remove();
            results.remove(oldest.id);
        }
    }

    public Optional<ProposeResult> find(Proposal.Id id) {
        return Optional.ofNullable(results.get(new BatchId(CommandCodec.formatClientId(id.clientId()), id.callId())))
                .map(ProposeResult.Applied::new);
    }
}
