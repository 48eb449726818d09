package dev.quorumgate.cluster.raft.write;

import com.google.protobuf.ByteString;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.raft.apply.ClusterLogFormat;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.rpc.CallId;

/**
 * Appends barrier entries, which are Raft log entries without commands. A committed barrier proves that the cluster can
 * replicate. Each node retains its state view as of the last barrier, so that replicas can be compared while pushes
 * continue. Thread-safe.
 */
public final class BarrierAppender {
    private static final byte[] BARRIER_ENTRY = CommandCodec.encode(List.of());

    private final RatisDivision division;
    private final ClusterLogFormat format;
    private final ByteString clientId = Proposal.newClientId();

    public BarrierAppender(RatisDivision division, ClusterLogFormat format) {
        this.division = division;
        this.format = format;
    }

    /**
     * Appends a barrier entry if this node is the leader.
     *
     * @return the entry's log index, once this node has applied it. The future fails with {@link NotLeaderException},
     *     or with {@link NodeException} if the outcome is unknown
     */
    public CompletableFuture<Long> append() {
        if (!division.isReadyLeader() || !format.isKnown()) {
            return CompletableFuture.failedFuture(
                    new NotLeaderException("this node is not the leader, or was just elected"));
        }
        return division.append(new Proposal(new Proposal.Id(clientId, CallId.getAndIncrement()), BARRIER_ENTRY))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        new NodeException(String.valueOf(Futures.unwrap(failure).getMessage()))));
    }
}
