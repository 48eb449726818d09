package dev.quorumgate.admin.cli.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.common.tls.AllowedNames;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.common.tls.ReloadingTls;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Runs the command against a stand-in for the API server. {@code PodCertificatesTest} uses the real one. */
class TlsKubernetesCommandTest {
    @TempDir
    Path temp;

    private Path account;
    private HttpsServer server;
    private volatile Map<String, String> stored = Map.of();
    private volatile boolean isNextReadStale;

    @BeforeEach
    void startServer() throws Exception {
        account = temp.resolve("account");
        run(ExitCode.DONE, "tls", "init", "--dir=" + account);
        run(ExitCode.DONE, "tls", "node", "api", "--dir=" + account);
        Files.writeString(account.resolve("namespace"), "batch");
        Files.writeString(account.resolve("token"), "right");
        PemFiles files = PemFiles.inDirectory(account.resolve("api"));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {
                    PemFiles.readCredentials(files.certificate(), files.key()).newKeyManager()
                },
                null,
                null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/api/v1/namespaces/batch/secrets/shared", this::serveSecret);
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void allPodsGetTheFirstCertificateEvenIfTheyRace() throws Exception {
        assertThat(runPod(ExitCode.DONE, "first", "shared")).contains("created");
        isNextReadStale = true;
        assertThat(runPod(ExitCode.DONE, "second", "shared")).contains("unchanged");
        assertThat(runPod(ExitCode.DONE, "first", "shared")).contains("unchanged");

        assertThat(stored).containsOnlyKeys("ca.crt", "tls.crt", "tls.key");
        for (String pod : List.of("first", "second")) {
            stored.forEach(
                    (name, text) -> assertThat(temp.resolve(pod).resolve(name)).hasContent(text));
        }
        PemFiles files = PemFiles.inDirectory(temp.resolve("second"));
        assertThat(Files.getPosixFilePermissions(files.key())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        try (ReloadingTls tls = ReloadingTls.open(files, AllowedNames.UNSET)) {
            assertThat(List.of("a-0.a-nodes", "a-1.a-nodes")).allMatch(tls::isValidForHost);
            assertThat(tls.expiry()).isAfter(Instant.now().plus(Duration.ofDays(99 * 365)));
        }
    }

    @Test
    void lostSecretIsNotRefilledWhileAPodRuns() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (RpcServer plaintext = RpcServer.start(anyPort, Optional.empty(), LocalCallers.EVERYONE, 1024, List.of())) {
            assertThat(runBeside(plaintext.port(), ExitCode.REFUSED)).contains("127.0.0.1 is running");
        }
        int tlsPort = server.getAddress().getPort();
        assertThat(runBeside(tlsPort, ExitCode.REFUSED)).contains("127.0.0.1 is running");

        assertThat(stored).isEmpty();
    }

    /** Such a proxy accepts every connection, and closes it if the target does not listen. */
    @Test
    void meshProxyIsNoRunningPod() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SingleThreadExecutor thread = new SingleThreadExecutor("proxy")) {
            FutureTask<Boolean> closing = new FutureTask<>(() -> {
                proxy.accept().close();
                return true;
            });
            thread.run(closing);

            assertThat(runBeside(proxy.getLocalPort(), ExitCode.DONE)).contains("created");
            assertThat(closing.get()).isTrue();
        }
    }

    @Test
    void frozenPodCountsAsRunningUntilItsPortCloses() throws Exception {
        ServerProbe probe = new ServerProbe(Duration.ofMillis(50));
        ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

        try (frozen) {
            assertThat(probe.hasServer("127.0.0.1", frozen.getLocalPort())).isTrue();
        }
        assertThat(probe.hasServer("127.0.0.1", frozen.getLocalPort())).isFalse();
    }

    private String runBeside(int adminPort, ExitCode expected) {
        return run(
                expected,
                "tls",
                "kubernetes",
                "127.0.0.1",
                "--admin-port=" + adminPort,
                "--secret=shared",
                "--dir=" + temp.resolve("pod"),
                "--server=https://localhost:" + server.getAddress().getPort(),
                "--service-account-dir=" + account);
    }

    @Test
    void explainsFailuresAndWritesNothing() throws Exception {
        assertThat(runPod(ExitCode.USAGE, "pod", "../shared")).contains("--secret");
        assertThat(runPod(ExitCode.FAILED, "pod", "missing")).contains("404", "the Secret must exist");
        stored = Map.of("password", "hidden");
        assertThat(runPod(ExitCode.REFUSED, "pod", "shared"))
                .contains("must be empty")
                .doesNotContain("hidden");
        Files.writeString(account.resolve("token"), "wrong");
        assertThat(runPod(ExitCode.FAILED, "pod", "shared")).contains("403", "get and patch");
        run(ExitCode.DONE, "tls", "init", "--dir=" + temp.resolve("other"));
        Files.writeString(account.resolve("ca.crt"), Files.readString(temp.resolve("other/ca.crt")));
        assertThat(runPod(ExitCode.UNREACHABLE, "pod", "shared")).contains("SSLHandshakeException");

        assertThat(temp.resolve("pod")).doesNotExist();
    }

    /** The version of the Secret is its number of files. */
    private void serveSecret(HttpExchange exchange) throws IOException {
        int status = 200;
        if (!"Bearer right".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            status = 403;
        } else if (exchange.getRequestMethod().equals("PATCH")) {
            Map<String, Map<String, String>> patch = new Yaml().load(exchange.getRequestBody());
            if (Map.of("resourceVersion", Integer.toString(stored.size())).equals(patch.get("metadata"))) {
                stored = patch.getOrDefault("stringData", Map.of());
            } else {
                status = 409;
            }
        }
        Map<String, String> files = isNextReadStale || status != 200 ? Map.of() : stored;
        isNextReadStale = false;
        String data = files.entrySet().stream()
                .map(file -> "'%s':'%s'"
                        .formatted(
                                file.getKey(),
                                Base64.getEncoder()
                                        .encodeToString(file.getValue().getBytes(UTF_8))))
                .collect(Collectors.joining(","));
        byte[] body = "{'metadata':{'resourceVersion':'%d'},'data':{%s}}"
                .formatted(files.size(), data)
                .replace('\'', '"')
                .getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private String runPod(ExitCode expected, String pod, String secret) {
        return run(
                expected,
                "tls",
                "kubernetes",
                "a-0.a-nodes",
                "a-1.a-nodes",
                "--secret=" + secret,
                "--dir=" + temp.resolve(pod),
                "--server=https://localhost:" + server.getAddress().getPort(),
                "--service-account-dir=" + account);
    }

    private static String run(ExitCode expected, String... arguments) {
        StringWriter output = new StringWriter();
        int code = Cli.run(List.of(arguments), new PrintWriter(output), new PrintWriter(output));
        assertThat(code).as("%s", output).isEqualTo(expected.number());
        return output.toString();
    }
}
