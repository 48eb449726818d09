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
 * The results of the batches that this node has applied recently, by which a leader recognizes a batch that is sent again. Every node
 * has them, since any may become the leader. The thread that applies entries adds results; any thread may look for one.
 */
public final class BatchResultCache {
    private final long keptNanos;
    private final Map<Call, ByteString> results = new ConcurrentHashMap<>();
    private final Deque<Applied> byAge = new ArrayDeque<>();

    private record Call(String sender, long id) {}

    private record Applied(Call id, long atNanos) {}

    /** @param kept for how long a batch may be sent again */
    public BatchResultCache(Duration kept) {
        this.keptNanos = kept.toNanos();
    }

    /** Adds the outcomes of an entry, for each of its batches. */
    public void add(List<Batch.Origin> origins, List<Outcome> outcomes) {
        int first = 0;
        for (Batch.Origin origin : origins) {
            int end = first + origin.commands();
            keep(new Call(origin.sender(), origin.callId()), outcomes.subList(first, end));
            first = end;
        }
    }

    private void keep(Call id, List<Outcome> outcomes) {
        long now = System.nanoTime();
        results.put(id, OutcomeCodec.encode(outcomes));
        byAge.add(new Applied(id, now));
        for (Applied oldest = byAge.peek(); oldest != null && now - oldest.atNanos > keptNanos; oldest = byAge.peek()) {
            byAge.remove();
            results.remove(oldest.id);
        }
    }

    public Optional<ProposeResult> find(Proposal.Id id) {
        return Optional.ofNullable(results.get(new Call(CommandCodec.senderOf(id.clientId()), id.callId())))
                .map(ProposeResult.Applied::new);
    }
}
