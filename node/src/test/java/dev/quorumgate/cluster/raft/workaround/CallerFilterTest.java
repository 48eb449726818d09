package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.raft.ratis.RatisTls;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PeerTrustManager;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.common.tls.ReloadingTls;
import dev.quorumgate.common.tls.TestCa;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a former member cannot return to the Raft port by resuming a TLS session. */
@Tag("slow")
class CallerFilterTest {
    private record EmptyLog(long commitIndex, long flushIndex) implements AppendReplyInterceptor.LogIndexes {}

    @Test
    void rejectsResumedSessionAfterItsCaIsRemoved(@TempDir Path temp) throws IOException {
        TestCa newCa = new TestCa(temp.resolve("new")).issueCertificates(30, "n1");
        TestCa oldCa = new TestCa(temp.resolve("old")).issueCertificates(30, "n2");
        Path bundle = Files.writeString(
                temp.resolve("both.crt"), Files.readString(newCa.caCerts()) + Files.readString(oldCa.caCerts()));
        PemFiles own = newCa.pemFiles("n1");
        PemFiles former = oldCa.pemFiles("n2");
        MutualTls client = MutualTls.loadForClient(
                newCa.caCerts(), Optional.of(new MutualTls.KeyPairFiles(former.certificate(), former.key())));
        SslContext sessions = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .keyManager(client.keyManager())
                .trustManager(client.trustManager())
                .build();

        try (ReloadingTls tls = ReloadingTls.open(new PemFiles(own.certificate(), own.key(), bundle))) {
            tls.startWatching();
            Server server = startRaftPort(tls.mutualTls());
            try {
                assertThatThrownBy(() -> call(server, sessions))
                        .hasMessageContaining("replication between members only");

                Files.writeString(bundle, Files.readString(newCa.caCerts()));
                await().until(() -> tls.mutualTls().trustManager().getAcceptedIssuers().length == 1);

                // A full handshake would fail earlier, with UNAVAILABLE.
                assertThatThrownBy(() -> call(server, sessions))
                        .hasMessage("UNAUTHENTICATED: " + PeerTrustManager.NO_LONGER_TRUSTED);
            } finally {
                server.shutdownNow();
            }
        }
    }

    private static Server startRaftPort(MutualTls tls) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Parameters parameters = new RaftPortFilter(
                        NodeId.of("tls"), Optional.of(new RatisTls(tls)), new EmptyLog(0, 0), () -> 0, () -> false)
                .buildServerParameters(
                        address, LocalCallers.EVERYONE, () -> false, new VotingPeriod(() -> Duration.ZERO));
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .addService(new AdminProtocolServiceGrpc.AdminProtocolServiceImplBase() {});
        return GrpcConfigKeys.Server.servicesCustomizer(parameters)
                .customize(builder, EnumSet.allOf(GrpcServices.Type.class))
                .build()
                .start();
    }

    private static void call(Server server, SslContext sessions) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .sslContext(sessions)
                .build();
        try {
            var unused = AdminProtocolServiceGrpc.newBlockingStub(channel)
                    .groupList(GroupListRequestProto.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }
}
