package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.storage.directory.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that an empty node at a lost member's address never responds on behalf of that member. */
class RecipientCheckTest {
    private static final NodeId SELF = NodeId.of("n3~0123abcd");

    private final List<Object> forwarded = new ArrayList<>();
    private final RecordingCall<Object, Object> recordedCall = new RecordingCall<>();

    static Stream<Object> requestsForLostMember() {
        return requestsFor("n3");
    }

    static Stream<Object> requestsForThisMember() {
        return requestsFor(SELF.toString());
    }

    @ParameterizedTest
    @MethodSource("requestsForLostMember")
    void rejectsRequestsForAnotherMember(Object request) {
        ServerCall.Listener<Object> listener = interceptedListener();

        listener.onMessage(request);
        listener.onMessage(request);
        listener.onHalfClose();

        assertThat(forwarded).isEmpty();
        assertThat(recordedCall.closeStatuses).hasSize(1);
        assertThat(recordedCall.closeStatuses.get(0).getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(recordedCall.closeStatuses.get(0).getDescription()).isEqualTo("this is member n3~0123abcd, not n3");
    }

    @ParameterizedTest
    @MethodSource("requestsForThisMember")
    void acceptsRequestsForThisMember(Object request) {
        ServerCall.Listener<Object> listener = interceptedListener();

        listener.onMessage(request);
        listener.onHalfClose();

        assertThat(forwarded).containsExactly(request, "end");
        assertThat(recordedCall.closeStatuses).isEmpty();
    }

    private ServerCall.Listener<Object> interceptedListener() {
        return new RecipientCheck(SELF)
                .interceptCall(recordedCall, new Metadata(), (call, headers) -> recordingListener());
    }

    private ServerCall.Listener<Object> recordingListener() {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Object message) {
                forwarded.add(message);
            }

            @Override
            public void onHalfClose() {
                forwarded.add("end");
            }
        };
    }

    private static Stream<Object> requestsFor(String id) {
        RaftRpcRequestProto header = RaftRpcRequestProto.newBuilder()
                .setReplyId(ByteString.copyFromUtf8(id))
                .build();
        return Stream.of(
                AppendEntriesRequestProto.newBuilder().setServerRequest(header).build(),
                InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(header)
                        .build(),
                RequestVoteRequestProto.newBuilder().setServerRequest(header).build(),
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header)
                        .build(),
                ReadIndexRequestProto.newBuilder().setServerRequest(header).build());
    }
}
