package dev.quorumgate.admin.service.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.admin.service.FakeCluster;
import dev.quorumgate.admin.service.UnchangingMembership;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.MemberProgress;
import dev.quorumgate.proto.admin.ReplaceMemberRequest;
import dev.quorumgate.storage.directory.NodeId;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Goal: a member replacement does not start if its only possible effect is to remove a member. */
class ReplaceCallTest {
    private final FakeCluster cluster = new FakeCluster();
    private final UnchangingMembership membership = new UnchangingMembership();
    private final Responses responses = new Responses();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopClock() {
        clock.shutdownNow();
    }

    @Test
    void keepsAVoterThatIsNeededWhileAnotherMayStop() {
        hasMembers("n1", "n2", "n3");
        assertThat(cluster.permissionOf("n3").claim().grant()).isTrue();

        assertThatThrownBy(() -> replace("n2", address("n2", "127.0.0.1:1", "127.0.0.1:2")))
                .hasMessageStartingWith("n3 may stop at any moment")
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.instead()).endsWith("quorumgate undrain n3"));
    }

    @Test
    void refusesToReplaceAVoterWithAnotherVoter() {
        hasMembers("n1", "n2", "n3", "n4", "n5");

        assertThatThrownBy(() -> replace("n2", address("n5", "n5:1", "n5:2")))
                .isInstanceOf(RefusedException.class)
                .hasMessage("n5 is already a member, so it cannot replace n2")
                .satisfies(failure ->
                        assertThat(((RefusedException) failure).instead()).endsWith("quorumgate member remove n2"));
    }

    @Test
    void keepsTheOldMemberOfTheSameNameWhenTheNewOneCannotBeReached() throws Exception {
        hasMembers("n1", "n2", "n3");
        String closed;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closed = "127.0.0.1:" + socket.getLocalPort();
        }
        membership.waits(new Member(NodeId.of("n2~00000002"), closed, closed));

        assertThatThrownBy(() -> replace("n2", address("n2", closed, closed)))
                .isInstanceOf(MemberUnreachableException.class)
                .hasMessageStartingWith("the leader cannot reach n2 at " + closed)
                .hasMessageEndingWith("nothing was changed");
    }

    /**
     * An operator who retries a replacement may not know that the first attempt stopped before promoting the new
     * member.
     */
    @Test
    void reportsThatTheNewMemberHasNoVote() throws Exception {
        hasMembers("n1", "n3", "n4");
        cluster.nonVoters.add("n5");

        replace("n2", address("n5", "n5:1", "n5:2"));

        assertThat(responses.taken).singleElement().satisfies(response -> {
            assertThat(response.getNothingToDo()).isTrue();
            assertThat(response.getNote()).isEqualTo("n5 is a non-voter; to promote it: quorumgate member promote n5");
        });
    }

    private void hasMembers(String... names) {
        for (String name : names) {
            cluster.held.put(name, List.<GroupDigest>of());
        }
    }

    private void replace(String leaving, MemberAddress coming) throws Exception {
        ReplaceMemberRequest request = ReplaceMemberRequest.newBuilder()
                .setLeaving(leaving)
                .setComing(coming)
                .build();
        JoinCommandLine start = new JoinCommandLine(new Member("n1", "host1", 9191, 9192), List.of());
        ReplaceCall call = new ReplaceCall(cluster, membership, new JoiningNodeFinder(membership, start, node -> ""));
        Context.current().withDeadlineAfter(1, TimeUnit.HOURS, clock).call(() -> {
            call.replace(request, CallDeadline.ofCall(), new FlowControlledStream<>(responses));
            return null;
        });
    }

    private static MemberAddress address(String name, String raft, String admin) {
        return MemberAddress.newBuilder()
                .setName(name)
                .setRaftAddress(raft)
                .setAdminAddress(admin)
                .build();
    }

    private static final class Responses extends ServerCallStreamObserver<MemberProgress> {
        private final List<MemberProgress> taken = new ArrayList<>();

        @Override
        public void onNext(MemberProgress response) {
            taken.add(response);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }
}
