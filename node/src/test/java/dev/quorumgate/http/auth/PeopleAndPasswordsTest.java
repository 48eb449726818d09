package dev.quorumgate.http.auth;

import static dev.quorumgate.http.TestServer.authHeader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import at.favre.lib.crypto.bcrypt.BCrypt;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.config.AddressRange;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: passwords change without a failed push, and people read a job's output without a robot's password. */
class PeopleAndPasswordsTest {
    private static final String RULES = """
            access:
              - {user: pay, match: '{job=~"pay-.*"}', may: [push, scrape]}
              - {user: alice, match: '{job=~"pay-.*"}', may: [read]}
              - {user: zoë, may: [read, delete]}
              - {user: ops, may: admin}
              - {user: prometheus, may: scrape}
              - {user: (anonymous), match: '{job=~"erp-.*"}', may: push}
            """;
    private static final String OPS = authHeader("ops:new");
    private static final String PROXY = "auth_proxy_addresses: [127.0.0.1]\n";

    @TempDir
    Path directory;

    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder()
                .host("127.0.0.1")
                .webConfig(writeUsers(hash("old"), ""))
                .trustedProxies(AddressRange.parse("127.0.0.0/8").orElseThrow()));
        server = scene.server.applyRules(RULES);
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    private static String hash(String password) {
        return BCrypt.withDefaults().hashToString(4, password.toCharArray());
    }

    private Path writeUsers(String hashes, String more) throws IOException {
        String text = more
                + "basic_auth_users: {pay: %1$s, prometheus: %1$s, alice: %2$s, ops: %2$s}"
                        .formatted(hashes, hash("new"));
        return Files.move(
                Files.writeString(directory.resolve("next"), text),
                directory.resolve("web.yml"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private int push(String job, String... headers) throws IOException {
        return server.put("/metrics/job/" + job, "m 1\n", headers).status();
    }

    @Test
    void bothPasswordsWorkDuringRotationAndTheOldOnesUsersAreListed() throws IOException {
        assertThat(push("pay-before", authHeader("pay:old"))).isEqualTo(200);
        writeUsers("[" + hash("new") + ", " + hash("old") + "]", "");
        await().until(() -> push("pay-switched", authHeader("pay:new")) == 200);

        assertThat(push("pay-late", authHeader("pay:old"))).isEqualTo(200);
        assertThat(server.get("/ping/job/pay-pinger", authHeader("pay:old")).status())
                .isEqualTo(200);
        assertThat(push("pay-late", authHeader("pay:other"))).isEqualTo(401);
        assertThat(push("erp-1")).isEqualTo(200);
        String scrape = server.get("/metrics", authHeader("prometheus:old")).text();

        assertThat(scrape.lines()
                        .filter(line -> line.startsWith("quorumgate_old_password_time_seconds"))
                        .map(line -> line.replaceAll(".*\\{|}.*", "")))
                .containsExactlyInAnyOrder(
                        "pushed_job=\"pay-late\",user=\"pay\"",
                        "pushed_job=\"pay-pinger\",user=\"pay\"",
                        "pushed_job=\"\",user=\"pay\"",
                        "pushed_job=\"\",user=\"prometheus\"");
        assertThat(server.get("/credentials", OPS).text())
                .contains("pay-late", "pay-pinger", "erp-1", "<strong>prometheus")
                .doesNotContain("pay-switched", "pay-before");
        assertThat(server.get("/credentials?q=erp", OPS).text())
                .contains("erp-1")
                .doesNotContain("pay-late");
        assertThat(server.get("/credentials", authHeader("alice:new")).text())
                .contains("pay-late")
                .doesNotContain("erp-1", "prometheus");
        assertThat(server.get("/credentials", authHeader("prometheus:new")).text())
                .contains("erp-1")
                .doesNotContain("pay-late");

        assertThat(server.get("/credentials", OPS).text()).doesNotContain("has since pushed");
        server.log.useClock(() -> Instant.now().plusSeconds(60));
        push("pay-late", authHeader("pay:new"));
        assertThat(server.get("/credentials", OPS).text()).containsOnlyOnce("has since pushed");

        writeUsers(hash("new"), "");
        await().until(() -> push("pay-late", authHeader("pay:old")) == 401);
    }

    @Test
    void diffNamesTheJobsThatLoseTheirAnonymousEntry() throws IOException {
        String open = "access: [{user: (anonymous), match: '%s', may: push}]";
        server.applyRules(open.formatted("{}"));
        push("erp-1/site/a");
        push("erp-1/site/b");
        push("erp-2/site/b");
        Path file = Files.writeString(directory.resolve("rules.yml"), open.formatted("{site=\"b\"}"));

        assertThat(scene.runCli("rules", "diff", file.toString()).err())
                .contains("would now get 401: \"erp-1\" (last at ")
                .doesNotContain("erp-2");
    }

    @Test
    void readShowsOutputButAllowsNoWrite() throws IOException {
        server.post("/ping/job/pay-1/1", "hunter2", authHeader("pay:old"));
        server.post("/ping/job/erp-1/1", "swordfish");
        String alice = authHeader("alice:new");

        for (String path : List.of("/job?name=pay-1", "/api/v2/jobs")) {
            assertThat(server.get(path, alice).text())
                    .as(path)
                    .contains("hunter2")
                    .doesNotContain("swordfish");
            assertThat(server.get(path, authHeader("prometheus:old")).text())
                    .contains("pay-1")
                    .doesNotContain("hunter2");
        }
        assertThat(server.get("/metrics", alice).text()).contains("pay-1").doesNotContain("erp-1", "hunter2");
        assertThat(server.get("/ping/job/pay-1/0", alice).status()).isEqualTo(403);
        assertThat(server.delete("/metrics/job/pay-1", alice).status()).isEqualTo(403);
    }

    @Test
    void headerNamesTheUserOnlyFromTheProxysOwnAddress() throws IOException {
        String header = "X-Forwarded-User: ops";
        assertThat(server.get("/status", header).status())
                .as("a trusted proxy is no authenticating proxy")
                .isEqualTo(401);
        writeUsers(hash("old"), PROXY.replace(".1", ".9") + "http_server_config: {headers: {X-Frame-Options: deny}}\n");
        await().until(() -> "deny".equals(server.get("/status").header("X-Frame-Options")));
        assertThat(server.get("/status", header, "X-Forwarded-For: 127.0.0.9").status())
                .isEqualTo(401);

        writeUsers(hash("old"), PROXY);
        await().until(() ->
                server.get("/status", header, "X-Forwarded-For: 192.0.2.1").status() == 200);

        assertThat(server.get("/status", "X-Forwarded-User: alice", authHeader("alice:"))
                        .status())
                .isEqualTo(403);
        assertThat(server.get("/", "X-Forwarded-User: stranger").status()).isEqualTo(403);
        assertThat(server.get(
                                "/",
                                "X-Forwarded-User: "
                                        + new String(
                                                "zoë".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1))
                        .status())
                .isEqualTo(200);
        assertThat(server.get("/").status()).isEqualTo(401);
        assertThat(server.get("/", header, "X-Forwarded-User: alice").status()).isEqualTo(400);
        assertThat(server.get("/", header, "X-Forwarded-User:").status()).isEqualTo(400);
        assertThat(server.get("/", "X-Forwarded-User: (anonymous)").status()).isEqualTo(400);
        assertThat(push("pay-1", authHeader("pay:old"))).isEqualTo(200);
    }

    @Test
    void proxyAloneClosesTheNodeToDirectClients() throws IOException {
        Path file = Files.writeString(directory.resolve("proxy.yml"), PROXY);
        try (TestServer proxied = TestServer.builder()
                .host("127.0.0.1")
                .webConfig(file)
                .start()
                .applyRules("access: [{user: '*', may: read}]")) {
            assertThat(proxied.get("/", "X-Forwarded-User: alice").status()).isEqualTo(200);
            assertThat(proxied.get("/").status()).isEqualTo(401);
            assertThat(proxied.get("/", authHeader("alice:x")).status()).isEqualTo(401);
        }
    }

    @Test
    void teamSeesTheErrorsOfItsOwnFileAndOnlyTheNameOfAnother() throws IOException {
        server.applyRules(
                "--- # file: 00.yml\n" + RULES
                        + "scopes: {pay.yml: '{job=~\"pay-.*\"}', web.yml: 'job=\"web\"'}\n--- # file: pay.yml\nrules: []\n--- # file: web.yml\nrules: []");
        var report = server.report.message().toBuilder();
        for (String file : List.of("pay.yml", "web.yml", "00.yml")) {
            report.addRulesErrorsBuilder().setFile(file).setText(file + ":3:5: its cause");
        }
        server.view = ClusterView.of(server.view.configuration(), Stream.of(new NodeReport(report.build())));

        assertThat(server.get("/rules", authHeader("alice:new")).text())
                .contains("pay.yml:3:5: its cause", "web.yml blocks all changes")
                .doesNotContain("web.yml:3", "00.yml:3");
        assertThat(server.get("/rules", authHeader("prometheus:old")).text())
                .contains("pay.yml blocks")
                .doesNotContain("its cause");
        assertThat(server.get("/rules", OPS).text()).contains("pay.yml:3", "web.yml:3", "00.yml:3");
    }
}
