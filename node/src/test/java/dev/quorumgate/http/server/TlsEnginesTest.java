package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.Curl;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.TestCertificates;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.otlp.OtlpGrpcServer;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslContextOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: requests work alike over BoringSSL and over the JDK's engine, which serves if client certificates are
 * requested.
 *
 * <p>Method: real connections from curl, {@code openssl} and Netty.
 */
@Tag("slow")
class TlsEnginesTest {
    private static final String JDK = "  client_auth_type: RequestClientCert\n";

    @TempDir
    private Path directory;

    static Stream<Arguments> connections() {
        return Stream.of("", JDK)
                .flatMap(engine -> Stream.of("--http1.1", "--http2")
                        .flatMap(http -> Stream.of("1.2", "1.3").map(tls -> Arguments.of(engine, http, tls))));
    }

    @ParameterizedTest
    @MethodSource("connections")
    void transfersManyRecordsInBothDirections(String engine, String http, String tls) throws Exception {
        List<String> values =
                IntStream.range(0, 900).mapToObj(i -> i + "x".repeat(1000)).toList();
        Path body = Files.write(
                directory.resolve("body"),
                values.stream().map(value -> "m{a=\"" + value + "\"} 1").toList());
        try (TestServer server = start("ec", engine)) {
            assertThat(Curl.request(server, "/metrics/job/a", http, "--tls-max", tls, "--data-binary", "@" + body)
                            .output())
                    .startsWith(" 200 ");

            String scrape = Curl.get(server, "/metrics", http, "--tls-max", tls).output();

            assertThat(scrape.lines()
                            .filter(line -> line.startsWith("m{"))
                            .map(line -> line.substring(5, line.indexOf('"', 5))))
                    .containsExactlyInAnyOrderElementsOf(values);
        }
    }

    /** Most clients read the response only after they have sent the whole request. */
    @ParameterizedTest
    @MethodSource("halfClosedConnections")
    void readsRestOfRejectedRequest(String engine, String protocol) throws Exception {
        byte[] body = new byte[3 * TestServer.BODY_BYTES_MAX / 2];
        try (TestServer server = start("ec", engine);
                SSLSocket client =
                        (SSLSocket) trustTestCa().getSocketFactory().createSocket("localhost", server.port())) {
            client.setEnabledProtocols(new String[] {protocol});
            client.setSendBufferSize(4096);
            client.getOutputStream()
                    .write(RawConnection.requestHead(
                                    "PUT", "/metrics/job/a", "Content-Length: " + body.length, "Connection: close")
                            .getBytes(StandardCharsets.US_ASCII));
            client.getOutputStream().write(body);

            assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 413 ");
        }
    }

    static Stream<Arguments> halfClosedConnections() {
        return Stream.of("", JDK)
                .flatMap(engine -> Stream.of("TLSv1.2", "TLSv1.3").map(tls -> Arguments.of(engine, tls)));
    }

    private static SSLContext trustTestCa() throws Exception {
        return ((JdkSslContext) SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(TestCertificates.certificate("ca").toFile())
                        .build())
                .context();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", JDK})
    void resumesSessionUntilCertificateIsReplaced(String engine) throws Exception {
        Path session = directory.resolve("session.pem");
        try (TestServer server = start("ec", engine)) {
            assertThat(Curl.canHandshake(server.port(), "-tls1_2 -sess_out " + session))
                    .isTrue();
            assertThat(Curl.handshakeOutput(server.port(), "-tls1_2 -sess_in " + session))
                    .contains("Reused, TLSv1.2");

            Files.writeString(directory.resolve("web.yml"), TestCertificates.serverTlsConfig("sec1") + engine);
            await().until(() -> Curl.describeCertificate(server).contains("CN=sec1"));

            assertThat(Curl.handshakeOutput(server.port(), "-tls1_2 -sess_in " + session))
                    .contains("New, TLSv1.2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", JDK})
    void offersNoHttp2WithCipherSuiteThatItForbids(String engine) throws Exception {
        String suites =
                "  cipher_suites: [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA]\n";
        try (TestServer server = start("rsa", engine + suites)) {
            assertThat(Curl.get(server, "/-/healthy", "--tls-max", "1.2").output())
                    .isEqualTo("OK 200 1.1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", JDK})
    void refusesTls12IfNoneOfItsSuitesIsListed(String engine) throws Exception {
        try (TestServer server = start("rsa", engine + "  cipher_suites: [TLS_AES_256_GCM_SHA384]\n")) {
            assertThat(Curl.canHandshake(server.port(), "-tls1_2")).isFalse();
            assertThat(Curl.canHandshake(server.port(), "-tls1_3")).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", JDK})
    void acceptsRepeatedAndUnrelatedCertificatesInFile(String engine) throws Exception {
        Path leaf = TestCertificates.certificate("ec");
        Path chain = Files.writeString(
                directory.resolve("chain.crt"),
                Files.readString(leaf).repeat(2) + Files.readString(TestCertificates.certificate("rsa")));
        String config = TestCertificates.serverTlsConfig("ec");
        assertThat(config).contains(leaf.toString());
        Path file = Files.writeString(
                directory.resolve("web.yml"), config.replace(leaf.toString(), chain.toString()) + engine);

        try (TestServer server = TestServer.builder().webConfig(file).start()) {
            assertThat(Curl.get(server, "/-/healthy").output()).startsWith("OK 200 ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ec", "rsa"})
    void offersPostQuantumKeyExchange(String key) throws Exception {
        SslContext context = SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL)
                .endpointIdentificationAlgorithm(null)
                .trustManager(TestCertificates.certificate("ca").toFile())
                .option(OpenSslContextOption.GROUPS, new String[] {"X25519MLKEM768"})
                .build();
        try (TestServer server = start(key, "");
                OtlpGrpcServer otlp = server.serveOtlp()) {
            for (int port : List.of(server.port(), otlp.port())) {
                assertThat(handshake(context, port)).isEqualTo("TLSv1.3");
            }
        }
    }

    /** Returns the negotiated version, or throws if the handshake fails. */
    private static String handshake(SslContext context, int port) throws Exception {
        SslHandler tls = context.newHandler(ByteBufAllocator.DEFAULT);
        EmbeddedChannel channel = new EmbeddedChannel(tls);
        try (Socket socket = new Socket("localhost", port)) {
            while (!tls.handshakeFuture().isDone()) {
                for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
                    out.readBytes(socket.getOutputStream(), out.readableBytes()).release();
                }
                byte[] in = new byte[1 << 14];
                channel.writeInbound(
                        Unpooled.wrappedBuffer(in, 0, socket.getInputStream().read(in)));
            }
            tls.handshakeFuture().get();
            return tls.engine().getSession().getProtocol();
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private TestServer start(String key, String config) throws IOException {
        return TestServer.builder()
                .webConfig(
                        Files.writeString(directory.resolve("web.yml"), TestCertificates.serverTlsConfig(key) + config))
                .start();
    }
}
