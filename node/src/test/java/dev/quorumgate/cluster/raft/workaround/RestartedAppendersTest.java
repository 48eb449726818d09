package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.requestHeader;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.voteRequest;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RestartedAppendersTest {
    @Test
    void leaderAdoptsLaterTermOfVoterAfterItsAppenderHasFailed(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.of(directory, 3)) {
            List<Member> followers = cluster.followers();
            Member voter = followers.get(0);
            Member other = followers.get(1);
            long term = cluster.statusOf(voter).term();
            failAppenderOf(voter);

            try (RaftPortClient client = new RaftPortClient(voter)) {
                awaitResult(client.send(voteRequest(term + 1, TermIndex.valueOf(0, 0))
                        .setServerRequest(requestHeader(voter.id().toString()).setRequestorId(idOf(other)))));
            }

            await().until(() -> cluster.statusOf(other).term() > term);
        }
    }

    private static void failAppenderOf(Member follower) throws Exception {
        CompletableFuture<Boolean> failed = new CompletableFuture<>();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (from, to, arguments) -> {
            if (arguments[0] instanceof AppendEntriesRequestProto request
                    && request.getServerRequest().getReplyId().equals(idOf(follower))
                    && failed.complete(true)) {
                throw new IllegalStateException("test");
            }
            return true;
        });
        try {
            awaitResult(failed);
        } finally {
            CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        }
    }

    private static ByteString idOf(Member member) {
        return ByteString.copyFromUtf8(member.id().toString());
    }
}
