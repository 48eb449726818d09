package dev.quorumgate.admin.service.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.admin.service.FakeCluster;
import dev.quorumgate.admin.service.UnchangingMembership;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.gateway.rules.AuthenticationConfig;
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
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Goal: a member replacement does not start if its only possible effect is to remove a member. */
class ReplaceCallTest {
    private final FakeCluster cluster = new FakeCluster();
    private final UnchangingMembership membership = new UnchangingMembership();
    private final RecordingObserver responses = new RecordingObserver();
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopScheduler() {
        scheduler.shutdownNow();
    }

    @Test
    void rejectsReplacingNeededVoterWhileAnotherVoterMayStop() {
        addVoters("n1", "n2", "n3");
        assertThat(cluster.stopPermissionOf("n3").claim().grant()).isTrue();

        assertThatThrownBy(() -> replace("n2", address("n2", "127.0.0.1:1", "127.0.0.1:2")))
                .hasMessageStartingWith("n3 may stop at any moment")
                .isInstanceOfSatisfying(
                        UnsafeOperationException.class,
                        refused -> assertThat(refused.suggestedAlternative()).endsWith("quorumgate undrain n3"));
    }

    @Test
    void rejectsReplacingVoterWithExistingVoter() {
        addVoters("n1", "n2", "n3", "n4", "n5");

        assertThatThrownBy(() -> replace("n2", address("n5", "n5:1", "n5:2")))
                .isInstanceOf(UnsafeOperationException.class)
                .hasMessage("n5 is already a member, so it cannot replace n2")
                .satisfies(failure -> assertThat(((UnsafeOperationException) failure).suggestedAlternative())
                        .endsWith("quorumgate member remove n2"));
    }

    @Test
    void keepsOldMemberIfSameNameReplacementIsUnreachable() throws Exception {
        addVoters("n1", "n2", "n3");
        String closedAddress;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedAddress = "127.0.0.1:" + socket.getLocalPort();
        }
        membership.addJoiningNode(new Member(NodeId.of("n2~00000002"), closedAddress, closedAddress));

        assertThatThrownBy(() -> replace("n2", address("n2", closedAddress, closedAddress)))
                .isInstanceOf(MemberUnreachableException.class)
                .hasMessageStartingWith("the leader cannot reach n2 at " + closedAddress)
                .hasMessageEndingWith("nothing was changed");
    }

    /**
     * An operator who retries a replacement may not know that the first attempt stopped before promoting the new
     * member.
     */
    @Test
    void retryReportsThatNewMemberIsStillNonVoter() throws Exception {
        addVoters("n1", "n3", "n4");
        cluster.nonVoters.add("n5");

        replace("n2", address("n5", "n5:1", "n5:2"));

        assertThat(responses.received).singleElement().satisfies(response -> {
            assertThat(response.getNothingToDo()).isTrue();
            assertThat(response.getNote()).isEqualTo("n5 is a non-voter; to promote it: quorumgate member promote n5");
        });
    }

    private void addVoters(String... names) {
        for (String name : names) {
            cluster.digestsByVoter.put(name, List.<GroupDigest>of());
        }
    }

    private void replace(String leaving, MemberAddress joining) throws Exception {
        ReplaceMemberRequest request = ReplaceMemberRequest.newBuilder()
                .setLeaving(leaving)
                .setComing(joining)
                .build();
        JoinCommandLine joinCommand = new JoinCommandLine(new Member("n1", "host1", 9191, 9192), List.of());
        ReplaceCall call = new ReplaceCall(
                cluster,
                membership,
                new JoiningNodeFinder(membership, joinCommand, node -> ""),
                new OpennessCheck(
                        cluster,
                        (node, deadline) -> new AuthenticationConfig(
                                List.of(), Map.of(), false, false, false, false, false, false)));
        Context.current().withDeadlineAfter(1, TimeUnit.HOURS, scheduler).call(() -> {
            call.replace(request, CallDeadline.ofCurrentCall(), new FlowControlledStream<>(responses));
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

    private static final class RecordingObserver extends ServerCallStreamObserver<MemberProgress> {
        private final List<MemberProgress> received = new ArrayList<>();

        @Override
        public void onNext(MemberProgress response) {
            received.add(response);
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
