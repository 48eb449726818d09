package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * Sends Raft requests to a member of a {@link LocalCluster}, each over a new connection, as a leader does after a
 * timeout. The requests that this class builds are from n2 to n1.
 */
final class RaftPortClient implements AutoCloseable {
    private final Member recipient;
    private final List<ManagedChannel> channels = new ArrayList<>();

    RaftPortClient(Member recipient) {
        this.recipient = recipient;
    }

    static RaftRpcRequestProto.Builder requestHeader(String recipient) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8("n2"))
                .setReplyId(ByteString.copyFromUtf8(recipient))
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(RaftGroupId.valueOf(LocalCluster.ID).toByteString()));
    }

    /** Builds an append request with the first {@code count} entries of a log, all uncommitted. */
    static AppendEntriesRequestProto.Builder appendRequest(long term, long count) {
        return appendRequest(term, 0, count);
    }

    /** Builds an append request with {@code count} uncommitted entries that follow {@code previous}. */
    static AppendEntriesRequestProto.Builder appendRequest(long term, TermIndex previous, long count) {
        return appendRequest(term, previous.getIndex() + 1, count).setPreviousLog(previous.toProto());
    }

    private static AppendEntriesRequestProto.Builder appendRequest(long term, long firstIndex, long count) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(requestHeader("n1"))
                .setLeaderTerm(term)
                .setLeaderCommit(-1);
        for (long index = firstIndex; index < firstIndex + count; index++) {
            request.addEntriesBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1));
        }
        return request;
    }

    static InstallSnapshotRequestProto.Builder snapshotRequest(long term, SnapshotChunkProto.Builder chunk) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(requestHeader("n1"))
                .setLeaderTerm(term)
                .setSnapshotChunk(chunk);
    }

    static RequestVoteRequestProto.Builder voteRequest(long term, TermIndex lastEntry) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(requestHeader("n1"))
                .setCandidateTerm(term)
                .setCandidateLastEntry(lastEntry.toProto());
    }

    CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto.Builder request) {
        Reply<AppendEntriesReplyProto> reply = new Reply<>();
        RaftServerProtocolServiceGrpc.newStub(connect()).appendEntries(reply).onNext(request.build());
        return reply;
    }

    CompletableFuture<InstallSnapshotReplyProto> send(InstallSnapshotRequestProto.Builder request) {
        Reply<InstallSnapshotReplyProto> reply = new Reply<>();
        RaftServerProtocolServiceGrpc.newStub(connect()).installSnapshot(reply).onNext(request.build());
        return reply;
    }

    CompletableFuture<RequestVoteReplyProto> send(RequestVoteRequestProto.Builder request) {
        Reply<RequestVoteReplyProto> reply = new Reply<>();
        RaftServerProtocolServiceGrpc.newStub(connect()).requestVote(request.build(), reply);
        return reply;
    }

    /** Asks the member to start an election, as a leader does whose log ends with the given entry. */
    CompletableFuture<StartLeaderElectionReplyProto> transferLeadership(TermIndex lastEntry) {
        Reply<StartLeaderElectionReplyProto> reply = new Reply<>();
        RaftServerProtocolServiceGrpc.newStub(connect())
                .startLeaderElection(
                        StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(requestHeader("n1"))
                                .setLeaderLastEntry(lastEntry.toProto())
                                .build(),
                        reply);
        return reply;
    }

    ManagedChannel connect() {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(recipient.host(), recipient.raftPort()))
                .usePlaintext()
                .build();
        channels.add(channel);
        return channel;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** The first response to a call. */
    private static final class Reply<T> extends CompletableFuture<T> implements StreamObserver<T> {
        @Override
        public void onNext(T reply) {
            complete(reply);
        }

        @Override
        public void onError(Throwable failure) {
            completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
