package dev.quorumgate.raft;

import com.google.protobuf.ByteString;
import dev.quorumgate.cluster.NodeException;
import dev.quorumgate.cluster.NotLeaderException;
import dev.quorumgate.concurrent.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.rpc.CallId;

/**
 * Appends marks to the log: entries without a command. A mark that can be committed shows that the cluster works. Each node keeps its view as
 * of the last mark, so views can be compared while pushes continue. Calls may overlap.
 */
final class Markers {
    private static final byte[] MARK = CommandCodec.encode(List.of());

    private final Division division;
    private final ByteString clientId = Proposal.newClientId();

    Markers(Division division) {
        this.division = division;
    }

    /**
     * Appends a mark if this node leads.
     *
     * @return its log index, once it is applied here; or {@link NotLeaderException}, or {@link NodeException} if the outcome
     *     is unknown
     */
    CompletableFuture<Long> append() {
        if (!division.isReadyLeader()) {
            return CompletableFuture.failedFuture(new NotLeaderException("this node does not lead"));
        }
        return division.append(new Proposal(new Proposal.Id(clientId, CallId.getAndIncrement()), MARK))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        new NodeException(String.valueOf(Futures.cause(failure).getMessage()))));
    }
}
