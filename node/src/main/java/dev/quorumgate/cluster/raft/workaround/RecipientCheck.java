package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects Raft requests that are addressed to another member. Ratis does not check which node is listening at an
 * address. An empty node at the address of a member that lost its disk would otherwise receive that member's entries,
 * and acknowledge them in its name.
 *
 * <p>The leader would then commit entries that the empty node later deletes.
 */
final class RecipientCheck extends RequestFilter {
    private final NodeId self;

    RecipientCheck(NodeId self) {
        this.self = self;
    }

    @Override
    Status check(Object request) {
        Optional<String> recipient = recipientId(request);
        return recipient.filter(self.toString()::equals).isPresent()
                ? Status.OK
                : Status.FAILED_PRECONDITION.withDescription(
                        "this is member " + self + ", not " + recipient.orElse("one without a name"));
    }

    /** Returns the ID of the member that a request is addressed to, or empty if the request names no recipient. */
    static Optional<String> recipientId(Object request) {
        if (request instanceof AppendEntriesRequestProto append) {
            return recipientId(append.getServerRequest());
        }
        if (request instanceof InstallSnapshotRequestProto install) {
            return recipientId(install.getServerRequest());
        }
        if (request instanceof RequestVoteRequestProto vote) {
            return recipientId(vote.getServerRequest());
        }
        if (request instanceof StartLeaderElectionRequestProto start) {
            return recipientId(start.getServerRequest());
        }
        return request instanceof ReadIndexRequestProto read ? recipientId(read.getServerRequest()) : Optional.empty();
    }

    private static Optional<String> recipientId(RaftRpcRequestProto request) {
        return Optional.of(request.getReplyId()).filter(id -> !id.isEmpty()).map(ByteString::toStringUtf8);
    }
}
