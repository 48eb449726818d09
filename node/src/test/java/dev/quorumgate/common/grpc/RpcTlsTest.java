package dev.quorumgate.common.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.common.tls.HandshakeFailureLogger;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.common.tls.ReloadingTls;
import dev.quorumgate.common.tls.TestCa;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import dev.quorumgate.proto.peer.CurrentTermReply;
import dev.quorumgate.proto.peer.CurrentTermRequest;
import dev.quorumgate.proto.peer.PeerServiceGrpc;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that members can call all gRPC services, operators only the admin service, and other clients none. Runs a real
 * server with separate CAs for members and operators.
 */
@Tag("slow")
class RpcTlsTest {
    @TempDir
    Path temp;

    private TestCa members;
    private TestCa operators;
    private RpcServer server;

    @BeforeEach
    void start() throws IOException {
        members = new TestCa(temp.resolve("members")).sign(30, "n1", "n2", "elsewhere=10.9.9.9");
        operators = new TestCa(temp.resolve("operators")).sign(30, "n1", "olga");
        server = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.of(new RpcTls(managers(members, "n1"), managers(operators, "n1"))),
                1 << 20,
                List.of(new Peers().bindService(), new Admins().bindService()));
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void acceptsMembers() throws IOException {
        RpcTls tls = new RpcTls(managers(members, "n2"), managers(operators, "n1"));
        try (RpcChannels channels = new RpcChannels(Optional.of(tls))) {
            assertThat(askPeer(channels.to(address()))).isEqualTo(7);
            assertThat(askAdmin(channels.to(address()))).isEqualTo("here");
        }
    }

    @Test
    void operatorsReachTheAdminServiceOnly() throws IOException {
        assertIsOperator(managers(operators, "olga"));
    }

    @Test
    void anOperatorOfTheAuthorityOfMembersIsNoMember() throws IOException {
        PrintWriter ignored = new PrintWriter(new StringWriter());
        assertThat(Cli.run(List.of("tls", "operator", "alice", "--dir=" + temp.resolve("members")), ignored, ignored))
                .isZero();
        PemFiles alice = PemFiles.in(temp.resolve("members/alice"));

        assertIsOperator(MutualTls.ofClient(
                operators.caCerts(), Optional.of(new MutualTls.Pair(alice.certificate(), alice.key()))));
    }

    private void assertIsOperator(MutualTls client) {
        ManagedChannel channel = RpcChannels.open(address(), Optional.of(client));
        try {
            assertThat(askAdmin(channel)).isEqualTo("here");
            StatusRuntimeException refused = catchThrowableOfType(StatusRuntimeException.class, () -> askPeer(channel));
            assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(refused).hasMessageContaining("belongs to an operator").hasMessageContaining("is for members");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void explainsThatTheClientNeedsACertificate() throws IOException {
        MutualTls nothing = MutualTls.ofClient(operators.caCerts(), Optional.empty());
        ManagedChannel channel = RpcChannels.open(address(), Optional.of(nothing));
        try {
            StatusRuntimeException refused =
                    catchThrowableOfType(StatusRuntimeException.class, () -> askAdmin(channel));
            assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(refused)
                    .hasMessageContaining("needs a client certificate")
                    .hasMessageContaining("--tls-cert-file");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void refusesACertificateOfAnotherAuthority() throws IOException {
        TestCa strangers = new TestCa(temp.resolve("strangers")).sign(30, "s");
        MutualTls stranger = new MutualTls(
                managers(strangers, "s").keys(),
                MutualTls.ofClient(operators.caCerts(), Optional.empty()).trust());

        assertThat(reasonOfFailure(Optional.of(stranger)))
                .hasValueSatisfying(reason -> assertThat(reason).contains("does not accept this node's certificate"));
    }

    /** A TLS session can be resumed for hours without another check by the trust manager. */
    @Test
    void refusesAnUntrustedCertificateOnSessionResumption() throws IOException {
        Path both = temp.resolve("both.crt");
        Files.writeString(both, Files.readString(operators.caCerts()) + Files.readString(members.caCerts()));
        PemFiles files = new PemFiles(
                members.files("n1").certificate(), members.files("n1").key(), both);
        MutualTls olga = new MutualTls(
                managers(operators, "olga").keys(), managers(members, "n2").trust());
        server.close();
        try (ReloadingTls tls = ReloadingTls.open(files);
                RpcChannels channels = new RpcChannels(Optional.of(new RpcTls(olga, olga)))) {
            tls.follow();
            server = RpcServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    Optional.of(new RpcTls(managers(members, "n1"), tls.managers())),
                    1 << 20,
                    List.of(new Admins().bindService()));
            assertThat(askAdmin(channels.to(address()))).isEqualTo("here");

            Files.writeString(both, Files.readString(members.caCerts()));
            await().until(() -> tls.managers().trust().getAcceptedIssuers().length == 1);
            channels.reconnectSoon(address());

            StatusRuntimeException refused =
                    catchThrowableOfType(StatusRuntimeException.class, () -> askAdmin(channels.to(address())));
            assertThat(refused.getStatus().getCode()).isIn(Status.Code.UNAUTHENTICATED, Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void isRefusedByServersThatDoNotTrustItsAuthority() throws IOException {
        TestCa strangers = new TestCa(temp.resolve("strangers")).sign(30, "s");

        assertThat(reasonOfFailure(Optional.of(managers(strangers, "s"))))
                .hasValueSatisfying(reason -> assertThat(reason)
                        .contains("the certificate of CN=n1, issued by CN=test authority", "is not signed by a CA"));
    }

    @Test
    void isRefusedWithACertificateForAnotherHost() throws IOException {
        server.close();
        server = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.of(new RpcTls(managers(members, "elsewhere"), managers(members, "elsewhere"))),
                1 << 20,
                List.of(new Admins().bindService()));

        assertThat(reasonOfFailure(Optional.of(managers(members, "n2"))))
                .hasValue("the certificate of CN=elsewhere is not valid for 127.0.0.1: it has the names [10.9.9.9]");
    }

    @Test
    void acceptsOnlyTls() throws IOException {
        StatusRuntimeException failed = failure(Optional.empty());

        assertThat(failed.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    private Optional<String> reasonOfFailure(Optional<MutualTls> tls) {
        return HandshakeFailureLogger.reason(failure(tls));
    }

    private StatusRuntimeException failure(Optional<MutualTls> tls) {
        ManagedChannel channel = RpcChannels.open(address(), tls);
        try {
            return catchThrowableOfType(StatusRuntimeException.class, () -> askAdmin(channel));
        } finally {
            channel.shutdownNow();
        }
    }

    private String address() {
        return "127.0.0.1:" + server.port();
    }

    private static MutualTls managers(TestCa ca, String name) throws IOException {
        return ReloadingTls.open(ca.files(name)).managers();
    }

    private static long askPeer(Channel channel) {
        return PeerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .currentTerm(CurrentTermRequest.getDefaultInstance())
                .getTerm();
    }

    private static String askAdmin(Channel channel) {
        return AdminServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance())
                .getAnsweredBy();
    }

    private static final class Peers extends PeerServiceGrpc.PeerServiceImplBase {
        @Override
        public void currentTerm(CurrentTermRequest request, StreamObserver<CurrentTermReply> observer) {
            observer.onNext(CurrentTermReply.newBuilder().setTerm(7).build());
            observer.onCompleted();
        }
    }

    private static final class Admins extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusReply> observer) {
            observer.onNext(StatusReply.newBuilder().setAnsweredBy("here").build());
            observer.onCompleted();
        }
    }
}
