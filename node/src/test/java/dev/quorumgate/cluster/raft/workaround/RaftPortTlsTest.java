package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.raft.ratis.RatisTls;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.tls.AllowedNames;
import dev.quorumgate.common.tls.MutualTls;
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
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each connection to the Raft port is judged by the client's current certificate. */
@Tag("slow")
@ParameterizedClass(name = "BoringSSL: {0}")
@ValueSource(booleans = {true, false})
class RaftPortTlsTest {
    @Parameter
    boolean isNative;

    /** A list of names keeps the JDK's engine. */
    private AllowedNames names() {
        return isNative ? AllowedNames.UNSET : AllowedNames.ANY;
    }

    private static final String ADMITTED = "replication between members only";

    private record EmptyLog(long commitIndex, long flushIndex) implements AppendReplyInterceptor.LogIndexes {}

    @Test
    void removedCaLocksOutOnlyClientsThatKeepTheirCertificate(@TempDir Path temp) throws IOException {
        TestCa newCa = new TestCa(temp.resolve("new")).issueCertificates(30, "n1", "n2");
        TestCa oldCa = new TestCa(temp.resolve("old")).issueCertificates(30, "n2");
        Path bundle = Files.writeString(
                temp.resolve("both.crt"), Files.readString(newCa.caCerts()) + Files.readString(oldCa.caCerts()));
        PemFiles own = newCa.pemFiles("n1");
        PemFiles old = oldCa.pemFiles("n2");

        try (ReloadingTls tls = ReloadingTls.open(new PemFiles(own.certificate(), own.key(), bundle), names());
                ReloadingTls client = ReloadingTls.open(new PemFiles(old.certificate(), old.key(), bundle), names())) {
            SslContext member = newSessionCache(client.mutualTls());
            SslContext formerMember = newSessionCache(MutualTls.loadForClient(
                    newCa.caCerts(), Optional.of(new MutualTls.KeyPairFiles(old.certificate(), old.key()))));
            tls.startWatching();
            client.startWatching();
            Server server = startRaftPort(tls.mutualTls());
            try {
                assertThatThrownBy(() -> call(server, member)).hasMessageContaining(ADMITTED);
                assertThatThrownBy(() -> call(server, formerMember)).hasMessageContaining(ADMITTED);

                Files.writeString(
                        old.key(), Files.readString(newCa.pemFiles("n2").key()));
                Files.writeString(
                        old.certificate(), Files.readString(newCa.pemFiles("n2").certificate()));
                Files.writeString(bundle, Files.readString(newCa.caCerts()));
                await().until(() -> trustsOneCa(tls) && trustsOneCa(client));

                assertThatThrownBy(() -> call(server, member)).hasMessageContaining(ADMITTED);
                assertThatThrownBy(() -> call(server, formerMember)).hasMessageStartingWith("UNAVAILABLE");
            } finally {
                server.shutdownNow();
            }
        }
    }

    private static boolean trustsOneCa(ReloadingTls tls) {
        return tls.mutualTls().trustManager().getAcceptedIssuers().length == 1;
    }

    /** Returns a client context that resumes its sessions if it can, like the one that Ratis keeps. */
    private static SslContext newSessionCache(MutualTls client) throws IOException {
        return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .keyManager(client.keyManager())
                .trustManager(client.trustManager())
                .build();
    }

    private static Server startRaftPort(MutualTls tls) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Parameters parameters = new RaftPortFilter(
                        NodeId.of("tls"),
                        Optional.of(new RatisTls(tls)),
                        Optional::empty,
                        new EmptyLog(0, 0),
                        () -> 0,
                        () -> false)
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
