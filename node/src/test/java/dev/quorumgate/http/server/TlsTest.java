package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.quorumgate.http.Curl;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestCertificates;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.otlp.OtlpGrpcServer;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: connections use the TLS settings in {@code tls_server_config}.
 *
 * <p>Method: real handshakes with curl and {@code openssl}.
 */
@Tag("slow")
class TlsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"rsa", "pkcs1", "ec", "sec1", "ed"})
    void supportsEachPrivateKeyType(String kind) throws Exception {
        try (TestServer server = start(TestCertificates.serverTlsConfig(kind))) {
            Curl.Result result = Curl.get(server, "/-/healthy");

            assertThat(result.output()).isEqualTo("OK 200 2");
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("protocols")
    void negotiatesHttpVersion(String name, String config, List<String> curl, String status) throws Exception {
        try (TestServer server = start(TestCertificates.serverTlsConfig("ec") + config)) {
            assertThat(Curl.get(server, "/-/healthy", curl.toArray(String[]::new))
                            .output())
                    .isEqualTo(status);
        }
    }

    static Stream<Arguments> protocols() {
        return Stream.of(
                arguments("HTTP/2 for who offers it", "", List.of("--http2"), "OK 200 2"),
                arguments("HTTP/1.1 for others", "", List.of("--http1.1"), "OK 200 1.1"),
                arguments(
                        "not where it is turned off",
                        "http_server_config: {http2: false}\n",
                        List.of("--http2"),
                        "OK 200 1.1"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("handshakes")
    void acceptsOnlyConfiguredVersionsAndCipherSuites(String name, String config, String client, boolean works)
            throws Exception {
        try (TestServer server = start(TestCertificates.serverTlsConfig("ec") + config);
                OtlpGrpcServer otlp = server.serveOtlp()) {
            assertThat(Curl.canHandshake(server.port(), client)).as("web port").isEqualTo(works);
            assertThat(Curl.canHandshake(otlp.port(), client)).as("OTLP port").isEqualTo(works);
        }
    }

    static Stream<Arguments> handshakes() {
        String only12 = "  max_version: TLS12\n";
        String only13 = "  min_version: TLS13\n";
        String singleSuite = "  cipher_suites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384]\n";
        return Stream.of(
                arguments("1.2 by default", "", "-tls1_2", true),
                arguments("1.3 by default", "", "-tls1_3", true),
                arguments("1.1 never", "  min_version: TLS10\n", "-tls1_1 -cipher DEFAULT@SECLEVEL=0", false),
                arguments("1.2 where it is the newest", only12, "-tls1_2", true),
                arguments("1.3 where it is too new", only12, "-tls1_3", false),
                arguments("1.3 where it is the oldest", only13, "-tls1_3", true),
                arguments("1.2 where it is too old", only13, "-tls1_2", false),
                arguments("a suite that is listed", singleSuite, "-tls1_2 -cipher ECDHE-ECDSA-AES256-GCM-SHA384", true),
                arguments("a suite that is not", singleSuite, "-tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256", false),
                arguments("that suite by default", "", "-tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256", true),
                arguments("1.3 whatever suites are listed", singleSuite, "-tls1_3", true));
    }

    @ParameterizedTest
    @CsvSource({"true, ECDHE-ECDSA-AES256-GCM-SHA384", "false, ECDHE-ECDSA-AES128-GCM-SHA256"})
    void choosesCipherSuiteByServerOrClientPreference(boolean prefersServerOrder, String chosen) throws Exception {
        String suites = "  cipher_suites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,"
                + " TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256]\n";
        String config = suites + "  prefer_server_cipher_suites: " + prefersServerOrder + "\n";
        try (TestServer server = start(TestCertificates.serverTlsConfig("ec") + config)) {
            assertThat(Curl.handshakeOutput(
                            server.port(),
                            "-tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384"))
                    .contains("Cipher is " + chosen);
        }
    }

    @ParameterizedTest
    @CsvSource({"P-256, false", "P-384, true"})
    @EnabledForJreRange(min = JRE.JAVA_20)
    void acceptsOnlyConfiguredCurves(String curve, boolean works) throws Exception {
        try (TestServer server =
                start(TestCertificates.serverTlsConfig("rsa") + "  curve_preferences: [CurveP384]\n")) {
            assertThat(Curl.canHandshake(server.port(), "-curves " + curve)).isEqualTo(works);
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("clientAuthCases")
    void enforcesClientCertificatePolicy(String config, String client, boolean works) throws Exception {
        try (TestServer server = start(TestCertificates.serverTlsConfig("ec") + "  " + config + "\n")) {
            String[] options = client.isEmpty()
                    ? new String[0]
                    : new String[] {
                        "--cert", TestCertificates.certificate(client).toString(),
                        "--key", TestCertificates.key(client).toString()
                    };

            Curl.Result result = Curl.get(server, "/-/healthy", options);

            assertThat(result.output()).as(result.toString()).startsWith(works ? "OK 200 2" : " 000 ");
        }
    }

    /** A resumed session would outlive its certificate. */
    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_2 -no_ticket"})
    void clientMustPresentItsCertificateAgain(String protocol) throws Exception {
        String config = "  client_auth_type: RequireAndVerifyClientCert\n  client_ca_file: "
                + TestCertificates.certificate("ca") + "\n";
        String client = "%s -alpn h2 -cert %s -key %s"
                .formatted(protocol, TestCertificates.certificate("good"), TestCertificates.key("good"));
        Path session = directory.resolve("session.pem");
        try (TestServer server = start(TestCertificates.serverTlsConfig("ec") + config);
                OtlpGrpcServer otlp = server.serveOtlp()) {
            for (int port : List.of(server.port(), otlp.port())) {
                assertThat(Curl.canHandshake(port, client + " -sess_out " + session))
                        .isTrue();

                await().untilAsserted(() -> assertThat(Curl.handshakeOutput(port, client + " -sess_in " + session))
                        .contains("New, TLSv1.2"));
            }
        }
    }

    static Stream<Arguments> clientAuthCases() {
        String ca = "\n  client_ca_file: " + TestCertificates.certificate("ca");
        String verified = "client_auth_type: RequireAndVerifyClientCert" + ca;
        String names = "\n  client_allowed_sans: ";
        return Stream.of(
                        casesForPolicy("client_auth_type: NoClientCert", true, true, true, true),
                        casesForPolicy("client_auth_type: RequestClientCert", true, true, true, true),
                        casesForPolicy("client_auth_type: RequireAnyClientCert", false, true, true, true),
                        casesForPolicy("client_auth_type: RequireClientCert", false, true, true, true),
                        casesForPolicy("client_auth_type: VerifyClientCertIfGiven" + ca, true, true, false, false),
                        casesForPolicy(verified, false, true, false, false),
                        casesForPolicy(verified + names + "[other, 'ops@example.org']", false, true, false, false),
                        casesForPolicy(verified + names + "['::1']", false, true, false, false),
                        casesForPolicy(verified + names + "['spiffe://example/batch']", false, true, false, false),
                        casesForPolicy(verified + names + "[batch.example]", false, true, false, false),
                        casesForPolicy(verified + names + "[batch.example.org]", false, false, false, false),
                        casesForPolicy(
                                "client_auth_type: VerifyClientCertIfGiven" + ca + names + "[other]",
                                true,
                                false,
                                false,
                                false))
                .flatMap(each -> each);
    }

    private static Stream<Arguments> casesForPolicy(
            String config,
            boolean acceptsNoCert,
            boolean acceptsValid,
            boolean acceptsExpired,
            boolean acceptsUntrusted) {
        return Stream.of(
                arguments(config, "", acceptsNoCert),
                arguments(config, "good", acceptsValid),
                arguments(config, "expired", acceptsExpired),
                arguments(config, "strange", acceptsUntrusted));
    }

    @Test
    void reloadsCertificateOnlyIfValid() throws Exception {
        Path certificate = Files.copy(TestCertificates.certificate("rsa"), directory.resolve("tls.crt"));
        Path key = Files.copy(TestCertificates.key("rsa"), directory.resolve("tls.key"));
        String config = "tls_server_config: {cert_file: tls.crt, key_file: tls.key}\n";
        try (TestServer server = start(config);
                LogCapture logs = LogCapture.open(Level.WARN, WebConfigFile.class)) {
            assertThat(Curl.describeCertificate(server)).contains("CN=rsa");

            Files.writeString(certificate, "-----BEGIN CERTIFICATE-----\nMIIB");
            await().until(() -> !logs.events().isEmpty());
            assertThat(logs.events())
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .singleElement()
                    .asString()
                    .startsWith("the new certificates are unusable; the node keeps the old ones: "
                            + directory.resolve("web.yml") + ":1:")
                    .contains("tls.crt' contains a block")
                    .doesNotContain("MIIB");
            assertThat(Curl.get(server, "/-/healthy").output()).isEqualTo("OK 200 2");

            Files.copy(TestCertificates.certificate("ec"), certificate, StandardCopyOption.REPLACE_EXISTING);
            Files.copy(TestCertificates.key("ec"), key, StandardCopyOption.REPLACE_EXISTING);
            await().untilAsserted(
                            () -> assertThat(Curl.describeCertificate(server)).contains("CN=ec"));
            assertThat(Curl.get(server, "/-/healthy").output()).isEqualTo("OK 200 2");
        }
    }

    @Test
    void loadsMissingCertificateFilesOnceTheyExist() throws Exception {
        try (TestServer server = start(TestCertificates.serverTlsConfig("rsa"));
                LogCapture logs = LogCapture.open(Level.WARN, WebConfigFile.class)) {
            Files.writeString(
                    directory.resolve("web.yml"), "tls_server_config: {cert_file: new.crt, key_file: new.key}\n");
            await().until(() -> !logs.events().isEmpty());
            assertThat(Curl.describeCertificate(server)).contains("CN=rsa");

            Files.copy(TestCertificates.certificate("ec"), directory.resolve("new.crt"));
            Files.copy(TestCertificates.key("ec"), directory.resolve("new.key"));

            await().untilAsserted(
                            () -> assertThat(Curl.describeCertificate(server)).contains("CN=ec"));
        }
    }

    @Test
    void rejectsPlainHttpRequestWithExplanation() throws Exception {
        try (TestServer server = start(TestCertificates.serverTlsConfig("ec"));
                RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", "/metrics/job/a", "Content-Length: 4") + "m 1\n");

            Reply reply = connection.receive();

            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.text()).isEqualTo("Client sent an HTTP request to an HTTPS server.\n");
            assertThat(connection.isClosedByServer()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--http2", "--http1.1"})
    void finishesInFlightPushDuringShutdown(String version) throws Exception {
        // On two cores, the common pool may have only one thread.
        Executor threadPerTask = task -> new Thread(task).start();
        TestServer stopping = start(TestCertificates.serverTlsConfig("ec"));
        int port = stopping.port();
        stopping.log.holdCommandsAndReads();
        CompletableFuture<Curl.Result> push = CompletableFuture.supplyAsync(
                () -> Curl.request(stopping, "/metrics/job/a", version, "--data-binary", "m 1\n"), threadPerTask);
        await().until(() -> stopping.log.pendingCount() == 1);

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(stopping::stop, threadPerTask);
        await().untilAsserted(
                        () -> assertThatThrownBy(() -> RawConnection.open(port)).isInstanceOf(IOException.class));
        // Longer than the idle timeout during shutdown.
        assertThat(stopped).failsWithin(Duration.ofSeconds(1));
        stopping.log.release();

        assertThat(push.get().output()).startsWith(" 200 ");
        stopped.get();
        stopping.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--http1.1", "--http2"})
    void usesRequestedHttpsAddressInWebUiAndOriginCheck(String version) throws Exception {
        try (TestServer server = start(TestCertificates.serverTlsConfig("ec"))) {
            String address = "localhost:" + server.port();

            assertThat(Curl.get(server, "/", version).output())
                    .contains("https://" + address + "/metrics/job/some_job", "- targets: [\"" + address + "\"]");
            assertThat(Curl.request(server, "/api/v2/push", version, "-d", "{}", "-H", "Origin: https://" + address)
                            .output())
                    .contains(" 415 ");
            assertThat(Curl.request(server, "/api/v2/push", version, "-d", "{}", "-H", "Origin: https://evil")
                            .output())
                    .contains(" 403 ");
        }
    }

    private TestServer start(String config) throws IOException {
        return TestServer.builder()
                .webConfig(Files.writeString(directory.resolve("web.yml"), config))
                .start();
    }
}
