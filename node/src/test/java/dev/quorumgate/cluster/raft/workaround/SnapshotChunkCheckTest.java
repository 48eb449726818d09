package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.appendRequest;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.snapshotRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.HungLog;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileChunkReader;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only n1 runs. The test acts as its leader, and sends a real snapshot in one chunk. */
@Tag("slow")
class SnapshotChunkCheckTest {
    private static SnapshotChunkProto wholeSnapshot;
    private static TermIndex snapshotEnd;
    private static long term;

    @AutoClose
    private LocalCluster cluster;

    @AutoClose
    private RaftPortClient client;

    private Member follower;

    @BeforeAll
    static void takeSnapshot(@TempDir Path directory) throws Exception {
        try (LocalCluster source = LocalCluster.of(directory, 1)) {
            RaftNode node = source.node(source.leader());
            awaitResult(node.compactLog(TIMEOUT));
            RaftServer.Division ratis = LocalCluster.ratisDivisionOf(node);
            Path root = ratis.getRaftStorage().getStorageDir().getRoot().toPath();
            SnapshotInfo snapshot = ratis.getStateMachine().getLatestSnapshot();
            snapshotEnd = snapshot.getTermIndex();
            term = snapshotEnd.getTerm();
            SnapshotChunkProto.Builder chunk = SnapshotChunkProto.newBuilder()
                    .setRequestId("test")
                    .setTermIndex(snapshotEnd.toProto())
                    .setDone(true);
            for (FileInfo file : snapshot.getFiles()) {
                try (FileChunkReader reader = FileChunkReader.newInstance(file, root.relativize(file.getPath()))) {
                    chunk.addFileChunks(reader.readFileChunk(Integer.MAX_VALUE));
                }
            }
            wholeSnapshot = chunk.build();
        }
    }

    @BeforeEach
    void startFollower(@TempDir Path directory) throws IOException {
        cluster = new LocalCluster(directory, 3);
        follower = cluster.initialMembers().members().get(0);
        cluster.start(follower);
        client = new RaftPortClient(follower);
    }

    @Test
    @SuppressWarnings("try") // the log hangs for the duration of the block
    void installsSnapshotOnlyAfterQueuedWrites() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> queued;
        CompletableFuture<InstallSnapshotReplyProto> early;
        try (HungLog hung = new HungLog(cluster, follower)) {
            queued = client.send(appendRequest(term, 1));
            await().until(() ->
                    cluster.node(follower).progress().orElseThrow().written().hasPendingEntries());
            early = sendSnapshot();
            await().atMost(TIMEOUT).until(early::isDone);
        }

        assertThat(awaitResult(queued).getMatchIndex()).isZero();
        assertThat(early).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("still writing its log");
        assertThat(awaitResult(sendSnapshot()).getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertStoresEntryAfter(snapshotEnd);
    }

    @Test
    void keepsAppendingToLogThatExtendsBeyondSnapshot() throws Exception {
        TermIndex logEnd = TermIndex.valueOf(term, snapshotEnd.getIndex() + 2);
        awaitResult(client.send(appendRequest(term, logEnd.getIndex() + 1)));

        InstallSnapshotReplyProto reply = awaitResult(sendSnapshot());

        assertStoresEntryAfter(logEnd);
        assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
        assertThat(cluster.statusOf(follower).commitIndex()).isEqualTo(snapshotEnd.getIndex());
    }

    @Test
    void electionTimeoutExpiresAfterChunkOutOfSequence() throws Exception {
        awaitResult(client.send(appendRequest(term, 1)));

        assertThat(client.send(snapshotRequest(term, wholeSnapshot.toBuilder().setRequestIndex(5))))
                .failsWithin(TIMEOUT);

        await("the follower gives up on its leader")
                .until(() -> cluster.node(follower).leader().isEmpty());
    }

    private CompletableFuture<InstallSnapshotReplyProto> sendSnapshot() {
        return client.send(snapshotRequest(term, wholeSnapshot.toBuilder()));
    }

    private void assertStoresEntryAfter(TermIndex previous) throws Exception {
        assertThat(awaitResult(client.send(appendRequest(term, previous, 1))).getMatchIndex())
                .isEqualTo(previous.getIndex() + 1);
        assertThat(cluster.faultsOf(follower)).isEmpty();
    }
}
