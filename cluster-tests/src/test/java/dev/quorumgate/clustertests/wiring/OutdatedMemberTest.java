package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.proto.admin.NodeReport;
import dev.quorumgate.proto.peer.GreetReply;
import dev.quorumgate.proto.peer.GreetRequest;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.proto.peer.PeerServiceGrpc;
import dev.quorumgate.proto.peer.ReportRequest;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.storage.directory.NodeId;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node does not run beside a member that cannot read its log entries, and says what to do.
 *
 * <p>Method: the node n1 is real. The member n2 is only an admin port, which reports a log format of the test's choice.
 */
@ClusterTest
class OutdatedMemberTest {
    private static final int CANNOT_START = 1;
    private static final OptionalInt OUTDATED = OptionalInt.of(LogFormat.OLDEST_WRITTEN - 1);
    private static final String CLUSTER_ID = new UUID(1, 2).toString();

    private final NodeAddress n1 = NodeAddress.onLoopback();
    private final NodeAddress n2 = NodeAddress.onLoopback();
    private final Member other = new Member(NodeId.of("n2"), n2.raft(), n2.admin());
    private final AtomicInteger reportRequests = new AtomicInteger();

    /** The highest log format of n2, or empty while n2 sends no reports. */
    private volatile OptionalInt logFormatMax = OUTDATED;

    @BeforeEach
    void startOtherMember(TestRun run) throws IOException {
        RpcServer server = RpcServer.start(
                new InetSocketAddress(n2.host(), n2.adminPort()),
                Optional.empty(),
                LocalCallers.EVERYONE,
                1 << 20,
                List.of(new OtherMember().bindService()));
        run.addCleanup(server::close);
    }

    @Test
    void memberRefusesBeforeItStartsRaft(TestRun run) throws Exception {
        assertRefuses(startNode(run, initialMembersFlag()));

        assertThat(storage(run).resolve("raft")).isEmptyDirectory();
    }

    @Test
    void joiningNodeRefusesAtEachStart(TestRun run) throws Exception {
        NodeProcess node = startNode(run, "--cluster.join=" + n2.admin());
        assertRefuses(node);

        node.start();

        assertRefuses(node);
        assertThat(storage(run).resolve("raft").resolve(CLUSTER_ID)).doesNotExist();
    }

    @Test
    void runsBesidePreviousReleaseButStopsIfOutdatedMemberStartsLater(TestRun run) throws Exception {
        logFormatMax = OptionalInt.empty();
        NodeProcess node = startNode(run, initialMembersFlag());
        Await.until(
                "Raft has started",
                () -> storage(run).resolve("raft").resolve(CLUSTER_ID).toFile().exists());

        logFormatMax = OptionalInt.of(LogFormat.OLDEST_WRITTEN);
        int requests = reportRequests.get();
        Await.until("the node keeps polling", () -> reportRequests.get() >= requests + 3);
        assertThat(node.log().contains("cannot run beside")).isFalse();

        logFormatMax = OUTDATED;
        assertRefuses(node);
    }

    private static void assertRefuses(NodeProcess node) throws InterruptedException {
        assertThat(node.awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().linesSinceStartup())
                .last()
                .asString()
                .contains(
                        "cannot run beside a member older than 0.7.0, but 'n2' runs version 0.6.0",
                        "upgrade all members to 0.7.0 first, or stop every older member");
    }

    private String initialMembersFlag() {
        return "--cluster.initial-members=" + n1.toMemberSpec("n1") + "," + n2.toMemberSpec("n2");
    }

    private static Path storage(TestRun run) {
        return run.directory("n1");
    }

    private NodeProcess startNode(TestRun run, String clusterFlag) throws IOException {
        NodeProcess node = run.newNode(
                "n1",
                List.of(
                        "--cluster.node-id=n1",
                        clusterFlag,
                        "--web.listen-address=" + n1.http(),
                        "--cluster.listen-address=" + n1.raft(),
                        "--admin.listen-address=" + n1.admin(),
                        "--storage.path=" + storage(run)));
        node.start();
        return node;
    }

    private final class OtherMember extends PeerServiceGrpc.PeerServiceImplBase {
        @Override
        public void greet(GreetRequest request, StreamObserver<GreetReply> observer) {
            observer.onNext(GreetReply.newBuilder()
                    .setVerdict(GreetReply.Verdict.WELCOME)
                    .setNodeId(other.name())
                    .setInitialMembers(request.getInitialMembers())
                    .setIncarnation("directory-2")
                    .setClusterId(CLUSTER_ID)
                    .setStage(GreetReply.Stage.MEMBER)
                    .build());
            observer.onCompleted();
        }

        @Override
        public void join(JoinRequest request, StreamObserver<JoinReply> observer) {
            observer.onNext(JoinReply.newBuilder()
                    .setWaiting(JoinReply.Waiting.newBuilder()
                            .setClusterId(CLUSTER_ID)
                            .addMembers(other.toProto()))
                    .build());
            observer.onCompleted();
        }

        @Override
        public void report(ReportRequest request, StreamObserver<NodeReport> observer) {
            reportRequests.incrementAndGet();
            logFormatMax.ifPresentOrElse(
                    format -> {
                        observer.onNext(NodeReport.newBuilder()
                                .setMember(other.toProto())
                                .setVersion("0.6.0")
                                .setHeapBytes(1L << 30)
                                .setLogFormatMax(format)
                                .build());
                        observer.onCompleted();
                    },
                    () -> observer.onError(Status.UNAVAILABLE.asRuntimeException()));
        }
    }
}
