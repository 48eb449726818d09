package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.appendRequest;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.requestHeader;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.snapshotRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.HungLog;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.RaftProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the Ratis workarounds take effect on the Raft port of a real node, which their unit tests cannot show.
 * Only n1 runs, and the test acts as its leader.
 */
@Tag("slow")
class RaftPortFilterTest {
    @AutoClose
    private LocalCluster cluster;

    @AutoClose
    private RaftPortClient client;

    private Member follower;

    @BeforeEach
    void startFollower(@TempDir Path directory) throws IOException {
        cluster = new LocalCluster(directory, 3);
        follower = cluster.initialMembers().members().get(0);
        cluster.start(follower);
        client = new RaftPortClient(follower);
    }

    @Test
    void rejectsTheAdminProtocol() {
        GroupListRequestProto request = GroupListRequestProto.newBuilder()
                .setRpcRequest(
                        requestHeader("n1").setRequestorId(ClientId.randomId().toByteString()))
                .build();

        assertThatThrownBy(() -> AdminProtocolServiceGrpc.newBlockingStub(client.connect())
                        .groupList(request))
                .hasMessage("PERMISSION_DENIED: this port serves replication between members only");
    }

    @Test
    void rejectsEntriesForAnotherMember() {
        assertThatThrownBy(() -> awaitResult(client.send(appendRequest(1, 1).setServerRequest(requestHeader("n3")))))
                .hasMessageContaining("this is member n1, not n3");
    }

    @Test
    void rejectsSnapshotOfEarlierTerm() throws Exception {
        assertAcknowledges(client.send(appendRequest(2, 1)), 0);

        CompletableFuture<InstallSnapshotReplyProto> reply =
                client.send(snapshotRequest(1, SnapshotChunkProto.newBuilder()));

        assertThatThrownBy(() -> awaitResult(reply)).hasMessageContaining("term 1 has ended");
    }

    @Test
    void acknowledgesResentEntriesOnlyOnceOnDisk() throws Exception {
        assertAcknowledges(sendWhileLogHangs(appendRequest(1, 2), appendRequest(1, 2)), 1);
    }

    /**
     * With composed appends enabled, Ratis drops a request that starts at the same index as a request that is still
     * being written.
     */
    @Test
    void storesAllEntriesOfOverlappingRequests() throws Exception {
        assertAcknowledges(sendWhileLogHangs(appendRequest(1, 2), appendRequest(1, 4)), 3);
    }

    @Test
    void acknowledgesOverwritingEntriesOnlyOnceOnDisk() throws Exception {
        assertAcknowledges(client.send(appendRequest(1, 3)), 2);

        assertAcknowledges(sendWhileLogHangs(appendRequest(2, 2), appendRequest(2, 2)), 1);
    }

    /**
     * Sends two requests while the follower's log writer is blocked, and asserts that neither is acknowledged. Returns
     * the reply to the second request.
     */
    @SuppressWarnings("try") // the log hangs for the duration of the block
    private CompletableFuture<AppendEntriesReplyProto> sendWhileLogHangs(
            AppendEntriesRequestProto.Builder first, AppendEntriesRequestProto.Builder second) throws Exception {
        try (HungLog hung = new HungLog(cluster, follower)) {
            assertPending(client.send(first));
            CompletableFuture<AppendEntriesReplyProto> reply = client.send(second);
            assertPending(reply);
            return reply;
        }
    }

    private void assertPending(CompletableFuture<?> reply) {
        await("the first request has arrived")
                .until(() -> cluster.node(follower).leader().isPresent());
        assertThatThrownBy(() -> reply.get(500, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    }

    private void assertAcknowledges(CompletableFuture<AppendEntriesReplyProto> reply, long index) throws Exception {
        assertThat(awaitResult(reply).getMatchIndex()).isEqualTo(index);
        assertThat(cluster.node(follower).progress().orElseThrow().written())
                .isEqualTo(new RaftProgress.Stage(index, false));
    }
}
