package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.appendRequest;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.snapshotRequest;
import static dev.quorumgate.cluster.raft.workaround.RaftPortClient.voteRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Only n1 runs, and the test acts as the other members. Each test starts with n1 as a candidate in term 2, whose vote
 * requests are delayed. Ratis pauses the next request that makes n1 a follower, after checking it, until these return.
 */
@Tag("slow")
class AppendOrderTest {
    private static final TermIndex FIRST = TermIndex.valueOf(1, 0);
    private static final TermIndex SECOND = TermIndex.valueOf(1, 1);

    /** How long a request has to overtake the paused one. */
    private static final long OVERTAKING_MILLIS = 400;

    private final CompletableFuture<Boolean> votesReturned = new CompletableFuture<>();

    @AutoClose
    private LocalCluster cluster;

    @AutoClose
    private RaftPortClient client;

    private RaftServer.Division ratis;

    @BeforeEach
    void startCandidate(@TempDir Path directory) throws Exception {
        cluster = new LocalCluster(directory, 3);
        cluster.setElectionTimeout(Duration.ofMinutes(2));
        Member member = cluster.initialMembers().members().get(0);
        ratis = LocalCluster.ratisDivisionOf(cluster.start(member));
        client = new RaftPortClient(member);
        // The heartbeat ends the short election timeout of a starting node, and the vote restarts the timer.
        awaitResult(client.send(appendRequest(1, 0)));
        awaitResult(client.send(voteRequest(1, SECOND)));
        awaitResult(client.send(appendRequest(1, 2)));
        CompletableFuture<Boolean> votesRequested = new CompletableFuture<>();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (from, to, request) -> {
            votesRequested.complete(true);
            return votesReturned.join();
        });
        awaitResult(client.transferLeadership(SECOND));
        awaitResult(votesRequested);
    }

    @AfterEach
    void returnVotes() {
        votesReturned.complete(true);
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    }

    @Test
    void deniesVoteToCandidateThatLacksAnAcknowledgedEntry() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> append = pauseAppendAfter(SECOND);

        RequestVoteReplyProto vote = tryToOvertake(client.send(voteRequest(3, SECOND)));

        assertThat(awaitResult(append).getMatchIndex()).isEqualTo(2);
        assertThat(vote.getTerm()).isEqualTo(3);
        assertThat(vote.getServerReply().getSuccess()).as("vote granted").isFalse();
    }

    @Test
    void keepsEntryOfLaterLeader() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> append = pauseAppendAfter(SECOND);

        AppendEntriesReplyProto later = tryToOvertake(client.send(appendRequest(3, SECOND, 1)));

        awaitResult(append);
        assertThat(later.getMatchIndex()).isEqualTo(2);
        assertThat(ratis.getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(3, 2));
    }

    @Test
    void heartbeatOfLaterLeaderCommitsNoEntryThatIsBeingReplaced() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> append = pauseAppendAfter(FIRST);

        tryToOvertake(client.send(appendRequest(3, SECOND, 0).setLeaderCommit(1)));

        awaitResult(append);
        assertThat(ratis.getRaftLog().getTermIndex(1)).isEqualTo(TermIndex.valueOf(2, 1));
        assertThat(ratis.getRaftLog().getLastCommittedIndex()).isLessThan(1);
    }

    @Test
    void snapshotOfLaterLeaderCommitsNoEntryThatIsBeingReplaced() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> append = pauseAppendAfter(FIRST);

        tryToOvertake(
                client.send(snapshotRequest(3, SnapshotChunkProto.newBuilder().setTermIndex(SECOND.toProto())))
                        .exceptionally(stillWriting -> null));

        awaitResult(append);
        assertThat(ratis.getRaftLog().getLastCommittedIndex()).isLessThan(1);
    }

    @Test
    void startsElectionOnlyWithTheAcceptedEntry() throws Exception {
        pauseAppendAfter(SECOND).cancel(false);

        // Ratis rejects the transfer while the log lacks the leader's last entry.
        assertThat(tryToOvertake(client.transferLeadership(TermIndex.valueOf(2, 2)))
                        .getServerReply()
                        .getSuccess())
                .isTrue();
    }

    @Test
    void heartbeatsOfTheSameLeaderDoNotWait() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> append = pauseAppendAfter(SECOND);

        assertThat(awaitResult(client.send(appendRequest(2, SECOND, 0))).getMatchIndex())
                .isEqualTo(1);
        assertThat(append).isNotDone();
    }

    @Test
    void laterElectionDoesNotWaitForEarlierVote() throws Exception {
        CompletableFuture<RequestVoteReplyProto> earlierVote = client.send(voteRequest(3, SECOND));
        awaitFollower();

        assertThat(awaitResult(client.send(voteRequest(4, SECOND)))
                        .getServerReply()
                        .getSuccess())
                .isTrue();
        assertThat(awaitResult(client.send(appendRequest(4, SECOND, 1))).getMatchIndex())
                .isEqualTo(2);
        assertThat(earlierVote).isNotDone();
    }

    /** Sends an entry from the leader of term 2, and waits until Ratis has accepted it. */
    private CompletableFuture<AppendEntriesReplyProto> pauseAppendAfter(TermIndex previous) {
        CompletableFuture<AppendEntriesReplyProto> reply = client.send(appendRequest(2, previous, 1));
        awaitFollower();
        assertThat(ratis.getRaftLog().getLastEntryTermIndex()).isEqualTo(SECOND);
        return reply;
    }

    private void awaitFollower() {
        await().until(ratis.getInfo()::isFollower);
    }

    /** Gives a request time to overtake the paused append, then resumes the append, and returns the response. */
    private <T> T tryToOvertake(CompletableFuture<T> reply) throws Exception {
        awaitResult(
                reply.thenApply(response -> true).completeOnTimeout(false, OVERTAKING_MILLIS, TimeUnit.MILLISECONDS));
        returnVotes();
        return awaitResult(reply);
    }
}
