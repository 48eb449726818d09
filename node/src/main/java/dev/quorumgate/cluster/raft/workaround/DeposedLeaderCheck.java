package dev.quorumgate.cluster.raft.workaround;

import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects snapshot chunks from the leader of an earlier term. Ratis 3.3.0 discards such a chunk, but still adopts and
 * stores its configuration, which may be outdated or uncommitted.
 */
final class DeposedLeaderCheck extends RequestFilter {
    private final LongSupplier currentTerm;

    DeposedLeaderCheck(LongSupplier currentTerm) {
        this.currentTerm = currentTerm;
    }

    @Override
    Status check(Object request) {
        return request instanceof InstallSnapshotRequestProto chunk && chunk.getLeaderTerm() < currentTerm.getAsLong()
                ? Status.FAILED_PRECONDITION.withDescription("term " + chunk.getLeaderTerm() + " has ended")
                : Status.OK;
    }
}
