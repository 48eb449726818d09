package dev.quorumgate.common.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.common.tls.AllowedNames;
import dev.quorumgate.common.tls.HandshakeFailureLogger;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.common.tls.ReloadingTls;
import dev.quorumgate.common.tls.TestCa;
import dev.quorumgate.http.LogCapture;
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
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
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
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that members can call all gRPC services, operators only the admin service, and other clients none. Runs a real
 * server with separate CAs for members and operators.
 */
@Tag("slow")
@ParameterizedClass(name = "BoringSSL: {0}")
@ValueSource(booleans = {true, false})
class RpcTlsTest {
    @Parameter
    boolean isNative;

    /** A list of names keeps the JDK's engine. */
    private AllowedNames names() {
        return isNative ? AllowedNames.UNSET : AllowedNames.ANY;
    }

    @TempDir
    Path temp;

    private TestCa memberCa;
    private TestCa operatorCa;
    private RpcServer server;

    @BeforeEach
    void start() throws IOException {
        memberCa = new TestCa(temp.resolve("members")).issueCertificates(30, "n1", "n2", "elsewhere=10.9.9.9");
        operatorCa = new TestCa(temp.resolve("operators")).issueCertificates(30, "n1", "olga");
        server = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.of(new RpcTls(loadTls(memberCa, "n1"), loadTls(operatorCa, "n1"))),
                LocalCallers.EVERYONE,
                1 << 20,
                List.of(new StubPeerService().bindService(), new StubAdminService().bindService()));
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void membersCanCallPeerAndAdminServices() throws IOException {
        RpcTls tls = new RpcTls(loadTls(memberCa, "n2"), loadTls(operatorCa, "n1"));
        try (RpcChannels channels = new RpcChannels(Optional.of(tls))) {
            assertThat(callPeerService(channels.channelTo(address()))).isEqualTo(7);
            assertThat(callAdminService(channels.channelTo(address()))).isEqualTo("here");
        }
    }

    @Test
    void operatorsCanCallOnlyAdminService() throws IOException {
        assertIsOperator(loadTls(operatorCa, "olga"));
    }

    @Test
    void operatorSignedByMemberCaCannotCallPeerService() throws IOException {
        PrintWriter ignored = new PrintWriter(new StringWriter());
        assertThat(Cli.run(List.of("tls", "operator", "alice", "--dir=" + temp.resolve("members")), ignored, ignored))
                .isZero();
        PemFiles alice = PemFiles.inDirectory(temp.resolve("members/alice"));

        assertIsOperator(MutualTls.loadForClient(
                operatorCa.caCerts(), Optional.of(new MutualTls.KeyPairFiles(alice.certificate(), alice.key()))));
    }

    @Test
    void sharedCaAdmitsOnlyListedNames() throws IOException {
        memberCa.issueCertificates(30, "olga", "printer", "n7=n7.gateway.example");
        MutualTls tls = ReloadingTls.open(
                        memberCa.pemFiles("n1"), new AllowedNames(List.of("n1", "Olga", "*.gateway.example")))
                .mutualTls();
        server.close();
        server = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.of(new RpcTls(tls, tls)),
                LocalCallers.EVERYONE,
                1 << 20,
                List.of(new StubAdminService().bindService()));

        for (String name : List.of("olga", "n7", "printer")) {
            ManagedChannel channel = RpcChannels.open(address(), Optional.of(loadTls(memberCa, name)));
            try {
                assertThat(catchThrowableOfType(StatusRuntimeException.class, () -> callAdminService(channel)) == null)
                        .as(name)
                        .isEqualTo(!name.equals("printer"));
            } finally {
                channel.shutdownNow();
            }
        }
        assertThatThrownBy(() -> ReloadingTls.open(memberCa.pemFiles("n2"), new AllowedNames(List.of("n1"))))
                .hasMessageContaining("is in --cluster.tls-allowed-names");
    }

    private void assertIsOperator(MutualTls client) {
        ManagedChannel channel = RpcChannels.open(address(), Optional.of(client));
        try {
            assertThat(callAdminService(channel)).isEqualTo("here");
            StatusRuntimeException rejection =
                    catchThrowableOfType(StatusRuntimeException.class, () -> callPeerService(channel));
            assertThat(rejection.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(rejection).hasMessageContaining("belongs to an operator").hasMessageContaining("is for members");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void reportsMissingClientCertificate() throws IOException {
        MutualTls noCertificate = MutualTls.loadForClient(operatorCa.caCerts(), Optional.empty());
        ManagedChannel channel = RpcChannels.open(address(), Optional.of(noCertificate));
        try {
            StatusRuntimeException rejection =
                    catchThrowableOfType(StatusRuntimeException.class, () -> callAdminService(channel));
            assertThat(rejection.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(rejection)
                    .hasMessageContaining("needs a client certificate")
                    .hasMessageContaining("--tls-cert-file");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void rejectsClientCertificateFromUntrustedCa() throws IOException {
        TestCa untrustedCa = new TestCa(temp.resolve("strangers")).issueCertificates(30, "s");
        MutualTls untrustedClient = new MutualTls(
                loadTls(untrustedCa, "s").keyManager(),
                MutualTls.loadForClient(operatorCa.caCerts(), Optional.empty()).trustManager(),
                isNative);

        assertThat(handshakeFailureReason(Optional.of(untrustedClient)))
                .hasValueSatisfying(reason -> assertThat(reason).contains("does not accept our certificate"));
    }

    /** With the JDK, a TLS 1.2 session can be resumed for hours without another check by the trust manager. */
    @ParameterizedTest
    @CsvSource({"TLSv1.2, UNAUTHENTICATED: the client certificate has expired", "TLSv1.3, UNAVAILABLE"})
    void rejectsUntrustedCertificateOnSessionResumption(String protocol, String rejection) throws IOException {
        Path caBundle = temp.resolve("both.crt");
        Files.writeString(caBundle, Files.readString(operatorCa.caCerts()) + Files.readString(memberCa.caCerts()));
        PemFiles files = new PemFiles(
                memberCa.pemFiles("n1").certificate(), memberCa.pemFiles("n1").key(), caBundle);
        SslContext olga = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .protocols(protocol)
                .keyManager(loadTls(operatorCa, "olga").keyManager())
                .trustManager(loadTls(memberCa, "n2").trustManager())
                .build();
        server.close();
        try (ReloadingTls tls = ReloadingTls.open(files, names())) {
            tls.startWatching();
            server = RpcServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    Optional.of(new RpcTls(loadTls(memberCa, "n1"), tls.mutualTls())),
                    LocalCallers.EVERYONE,
                    1 << 20,
                    List.of(new StubAdminService().bindService()));
            assertThat(callOverNewConnection(olga)).isEqualTo("here");

            Files.writeString(caBundle, Files.readString(memberCa.caCerts()));
            await().until(() -> tls.mutualTls().trustManager().getAcceptedIssuers().length == 1);

            assertThatThrownBy(() -> callOverNewConnection(olga))
                    .hasMessageStartingWith(isNative ? "UNAVAILABLE" : rejection);
        }
    }

    @Test
    void clientRejectsServerCertificateFromUntrustedCa() throws IOException {
        TestCa untrustedCa = new TestCa(temp.resolve("strangers")).issueCertificates(30, "s");

        assertThat(handshakeFailureReason(Optional.of(loadTls(untrustedCa, "s"))))
                .hasValueSatisfying(reason -> assertThat(reason)
                        .contains(
                                "the certificate of CN=n1, issued by CN=Quorumgate authority",
                                "is not signed by a CA"));
    }

    @Test
    void clientRejectsServerCertificateForAnotherHost() throws IOException {
        server.close();
        server = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.of(new RpcTls(loadTls(memberCa, "elsewhere"), loadTls(memberCa, "elsewhere"))),
                LocalCallers.EVERYONE,
                1 << 20,
                List.of(new StubAdminService().bindService()));

        assertThat(handshakeFailureReason(Optional.of(loadTls(memberCa, "n2"))))
                .hasValue("the certificate of CN=elsewhere is not valid for 127.0.0.1: it has the names [10.9.9.9]");
    }

    @Test
    void usesBoringSslOnlyWithOwnCa() throws Exception {
        SSLEngine engine = SslContexts.forServer(new RpcTls(loadTls(memberCa, "n1"), loadTls(operatorCa, "n1")))
                .newEngine(ByteBufAllocator.DEFAULT);
        assertThat(engine instanceof OpenSslEngine).isEqualTo(isNative);
    }

    @Test
    void rejectsPlaintextConnections() throws IOException {
        try (LogCapture logs = LogCapture.open()) {
            StatusRuntimeException failed = callExpectingFailure(Optional.empty());

            assertThat(failed.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            await().untilAsserted(() -> assertThat(logs.events().toString()).contains("it does not speak TLS"));
        }
    }

    private Optional<String> handshakeFailureReason(Optional<MutualTls> tls) {
        return HandshakeFailureLogger.describeTlsFailure(callExpectingFailure(tls));
    }

    private StatusRuntimeException callExpectingFailure(Optional<MutualTls> tls) {
        ManagedChannel channel = RpcChannels.open(address(), tls);
        try {
            return catchThrowableOfType(StatusRuntimeException.class, () -> callAdminService(channel));
        } finally {
            channel.shutdownNow();
        }
    }

    private String callOverNewConnection(SslContext sessions) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(address()).sslContext(sessions).build();
        try {
            return callAdminService(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private String address() {
        return "127.0.0.1:" + server.port();
    }

    private MutualTls loadTls(TestCa ca, String name) throws IOException {
        return ReloadingTls.open(ca.pemFiles(name), names()).mutualTls();
    }

    private static long callPeerService(Channel channel) {
        return PeerServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .currentTerm(CurrentTermRequest.getDefaultInstance())
                .getTerm();
    }

    private static String callAdminService(Channel channel) {
        return AdminServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance())
                .getAnsweredBy();
    }

    private static final class StubPeerService extends PeerServiceGrpc.PeerServiceImplBase {
        @Override
        public void currentTerm(CurrentTermRequest request, StreamObserver<CurrentTermReply> observer) {
            observer.onNext(CurrentTermReply.newBuilder().setTerm(7).build());
            observer.onCompleted();
        }
    }

    private static final class StubAdminService extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusReply> observer) {
            observer.onNext(StatusReply.newBuilder().setAnsweredBy("here").build());
            observer.onCompleted();
        }
    }
}
