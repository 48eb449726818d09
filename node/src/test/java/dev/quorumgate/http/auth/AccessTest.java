package dev.quorumgate.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.Curl;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestCertificates;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.apply.TestRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that every route enforces the access rules, and reveals no group that the user may not scrape. */
@Tag("slow")
class AccessTest {
    /** The bcrypt hash of "secret", at the lowest cost factor. */
    private static final String HASH = "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge";

    @TempDir
    private Path directory;

    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        Path config = Files.writeString(
                directory.resolve("web.yml"),
                "basic_auth_users: {etl: H, prometheus: H, ops: H, guest: H}".replace("H", HASH));
        server = TestServer.builder()
                .webConfig(config)
                .enableAdminApi()
                .enableLifecycleApi()
                .start()
                .useRealTime()
                .applyRules(TestRules.readManualExample("rules.md", "Give each team its own jobs"));
        for (String job : List.of("etl-1", "payroll")) {
            for (String zone : List.of("eu", "us")) {
                server.put(
                        "/metrics/job/" + job + "/zone/" + zone,
                        "shared 1\n" + job.replace('-', '_') + " 1\n",
                        authHeader("ops"));
            }
            server.delete("/metrics/job/" + job + "/zone/us", authHeader("ops"));
            server.put("/metrics/job/" + job + "/zone/bad", "m x\n", authHeader("ops"));
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void readsShowOnlyPermittedGroups() throws IOException {
        for (String path : List.of(
                "/metrics",
                "/",
                "/groups",
                "/groups?q=shared",
                "/?q=shared",
                "/refused",
                "/trash",
                "/api/v1/metrics",
                "/api/v2/groups",
                "/api/v2/jobs",
                "/api/v2/refused-pushes",
                "/api/v2/trash")) {
            assertThat(server.get(path, authHeader("prometheus")).text())
                    .as(path)
                    .contains("etl-1", "payroll");
            assertThat(server.get(path, authHeader("etl")).text())
                    .as(path)
                    .contains("etl-1")
                    .doesNotContain("payroll", "jvm_");
            assertThat(server.get(path, authHeader("guest")).status()).as(path).isEqualTo(403);
        }
        for (String path : List.of("/group", "/group.txt")) {
            assertThat(server.get(path + "?job=payroll&zone=eu", authHeader("etl"))
                            .status())
                    .isEqualTo(404);
        }
        assertThat(server.get("/-/ready", authHeader("guest")).status()).isEqualTo(200);
    }

    @Test
    void unauthorizedUserCanNeitherCauseNorHideJobFailure() throws IOException {
        String jobs = server.get("/api/v2/jobs", authHeader("ops")).text();

        for (String user : List.of("etl", "guest")) {
            server.post(
                    "/api/v2/push",
                    "{\"pushes\":[{\"labels\":{\"job\":\"payroll\",\"no-name\":\"x\"},\"body\":\"m 1\\n\"}]}",
                    authHeader(user),
                    "Content-Type: application/json");
            for (int i = 0; i < 25; i++) {
                server.put("/metrics/job/payroll/zone/" + i, "m x\n", authHeader(user));
            }
        }

        assertThat(server.get("/api/v2/jobs", authHeader("ops")).text())
                .isEqualTo(jobs)
                .contains("failing");
        assertThat(server.get("/api/v2/refused-pushes?job=payroll", authHeader("ops"))
                        .text())
                .contains("\"zone\":\"bad\"");
    }

    @Test
    void scopedAdminCannotUseNodeWideEndpoints() throws IOException {
        server.applyRules("access: [{user: etl, match: '{job=\"etl-1\"}', may: admin}]");

        assertThat(server.put("/metrics/job/etl-1", "m 1\n", authHeader("etl")).status())
                .isEqualTo(200);
        assertThat(List.of(
                        server.post("/-/quit", "", authHeader("etl")),
                        server.put("/api/v1/admin/wipe", "", authHeader("etl")),
                        server.get("/api/v1/status", authHeader("etl")),
                        server.get("/status", authHeader("etl")),
                        server.put("/-/quit", "", authHeader("etl")),
                        server.get("/cluster", authHeader("etl")),
                        server.get("/api/v2/cluster", authHeader("etl")),
                        server.get("/api/v2/status", authHeader("etl")),
                        server.get("/metrics?collect%5B%5D=node", authHeader("etl"))))
                .allSatisfy(reply -> {
                    assertThat(reply.status()).isEqualTo(403);
                    assertThat(reply.text()).contains("for all groups");
                });
    }

    @Test
    void regexGrantsNoAccessToOversizedGroupingKey() throws IOException {
        server.applyRules("access: [{user: ops, may: admin}]");
        server.put("/metrics/job/etl-long/zone/" + "x".repeat(5000), "m 1\n", authHeader("ops"));
        server.applyRules("access: [{user: ops, may: admin}, {user: etl, match: '{job=~\"e[t]l.+\"}', may: scrape}]");

        assertThat(server.get("/api/v2/groups", authHeader("ops")).text()).contains("etl-long");
        assertThat(server.get("/api/v2/groups", authHeader("etl")).text())
                .contains("etl-1")
                .doesNotContain("etl-long");
    }

    @Test
    void deletePermissionRevealsNoGroups() throws IOException {
        server.applyRules("access: [{user: guest, may: [delete]}]");

        Reply dryRun = server.delete("/api/v2/groups?all=true&dry_run=true", authHeader("guest"));
        Reply wrongCount =
                server.delete("/api/v2/groups?match=job=%22payroll%22&expected_count=7", authHeader("guest"));

        assertThat(dryRun.status()).isEqualTo(403);
        assertThat(wrongCount.text()).contains("nothing was deleted");
        for (String request : List.of(
                "job=%22none%22&expected_count=7",
                "job=%22none%22&expected_count=0", "job=%22payroll%22&expected_count=0")) {
            assertThat(server.delete("/api/v2/groups?match=" + request, authHeader("guest"))
                            .text())
                    .isEqualTo(wrongCount.text());
        }

        server.applyRules(
                "access: [{user: guest, may: [delete]}, {user: guest, match: 'job=\"etl-1\"', may: [scrape]}]");
        assertThat(server.delete("/api/v2/groups?all=true&dry_run=true", authHeader("guest"))
                        .text())
                .contains("etl-1", "\"partial\":true")
                .doesNotContain("payroll");
    }

    @Test
    void rulesRevealNoJobWithoutScrapePermission() throws IOException {
        server.applyRules(TestRules.readManualExample("rules.md", "Give each team its own jobs")
                + "rules: [{match: '{job=\"payday\"}', schedule: '@daily'}, {match: '{job=\"etl-1\"}', grace: 5m}]\n");

        for (String path : List.of("/", "/rules", "/api/v2/jobs")) {
            assertThat(server.get(path, authHeader("prometheus")).text())
                    .as(path)
                    .contains("etl-1", "payday");
            assertThat(server.get(path, authHeader("etl")).text())
                    .as(path)
                    .contains("etl-1")
                    .doesNotContain("payday");
        }
    }

    @Test
    void deniedPushReturns503InsteadOf403WithoutQuorum() throws IOException {
        server.log.failReads(new ReadUnavailableException("no leader"));

        assertThat(server.put("/metrics/job/payroll", "m 1\n", authHeader("etl"))
                        .status())
                .isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource({
        "etl, PUT, /metrics/job/payroll, push",
        "etl, GET, /ping/job/payroll/zone/eu/1, push",
        "prometheus, POST, /ping/job/etl-1/start, push",
        "etl, DELETE, /metrics/job/payroll/zone/eu, delete",
        "etl, DELETE, /api/v2/groups/job/payroll/zone/eu, delete",
        "etl, DELETE, /api/v2/series/job/payroll/zone/eu?match=shared, delete",
        "etl, DELETE, /api/v2/series/job/payroll/zone/eu?match=shared&dry_run=true, delete",
        "prometheus, DELETE, /api/v2/series/job/payroll/zone/eu?match=shared, delete",
        "etl, GET, /api/v2/groups/job/payroll/zone/eu, scrape",
        "etl, GET, /metrics?collect[]=node, scrape",
        "etl, PUT, /api/v1/admin/wipe, admin",
        "etl, POST, /-/quit, admin",
        "prometheus, GET, /status, admin",
        "prometheus, GET, /cluster, admin",
        "prometheus, GET, /api/v1/status, admin",
        "prometheus, DELETE, /api/v2/groups?all=true, delete",
        "prometheus, POST, /api/v2/trash/restore?all=true, delete"
    })
    void forbiddenResponseNamesMissingPermission(String user, String method, String path, String permission)
            throws IOException {
        long hashBefore = server.log.latestView().position().stateHash();

        Reply reply = server.request(method, path, "", authHeader(user));

        assertThat(reply.status()).isEqualTo(403);
        assertThat(reply.text().replace("\\", ""))
                .contains("user \"" + user + "\" lacks the right \"" + permission + "\"");
        assertThat(server.log.latestView().position().stateHash()).isEqualTo(hashBefore);
        assertThat(server.request(method, path, "", authHeader("ops")).status()).isIn(200, 202);
    }

    @Test
    void seriesAreDeletedShownAndRestoredOnlyInPermittedGroups() throws IOException {
        String payroll = "/api/v2/series/job/payroll/zone/eu?match=shared";
        try (LogCapture logs = LogCapture.open(Level.INFO, AuditLog.class)) {
            server.delete(payroll, authHeader("etl"));
            server.delete(payroll, authHeader("ops"));
            server.delete("/api/v2/series/job/etl-1/zone/eu?match=shared", authHeader("etl"));
            server.post("/api/v2/trash/restore?search=zone=eu", "", authHeader("etl"));

            assertThat(logs.events().stream()
                            .map(event ->
                                    event.getKeyValuePairs().toString().replaceAll("\"|source=\\S+ |, detail.*", "")))
                    .containsExactly(
                            "[action=delete-series, user=etl, result=denied, count=0",
                            "[action=delete-series, user=ops, result=done, count=1",
                            "[action=delete-series, user=etl, result=done, count=1",
                            "[action=restore-series, user=etl, result=done, count=1");
        }
        assertThat(server.get("/api/v2/trash", authHeader("etl")).text()).doesNotContain("payroll");
        assertThat(server.get("/group?job=etl-1&zone=eu", authHeader("etl")).text())
                .contains("data-delete-metric");
        assertThat(server.get("/group?job=etl-1&zone=eu", authHeader("prometheus"))
                        .text())
                .doesNotContain("data-delete");

        server.applyRules("access: [{user: guest, may: [delete]}]");
        for (String parameter : List.of("&dry_run=true", "&expected_count=7")) {
            assertThat(server.delete(payroll + parameter, authHeader("guest")).text())
                    .contains("lacks the right", "scrape");
        }
    }

    @Test
    void deleteAndRestoreAffectOnlyPermittedGroupsAndAreAudited() throws IOException {
        try (LogCapture logs = LogCapture.open(Level.INFO, AuditLog.class)) {
            server.post("/api/v2/trash/restore?all=true", "", authHeader("etl"));
            assertThat(server.delete("/api/v2/groups?all=true&dry_run=true", authHeader("etl"))
                            .text())
                    .contains("\"matching\":2");
            server.delete("/api/v2/groups?all=true", authHeader("etl"));
            server.delete("/metrics/job/payroll", authHeader("etl"));
            server.post("/api/v2/trash/restore?all=true", "", authHeader("guest"));

            assertThat(logs.events().stream()
                            .map(event ->
                                    event.getKeyValuePairs().toString().replaceAll("\"|source=\\S+ |, detail.*", "")))
                    .containsExactly(
                            "[action=restore, user=etl, result=done, count=1",
                            "[action=delete, user=etl, result=done, count=2",
                            "[action=delete, user=etl, result=denied, count=0",
                            "[action=restore, user=guest, result=denied, count=0");
            assertThat(server.log.latestView().byKey().size()).isEqualTo(1);
        }
    }

    @Test
    void forbiddenPushDoesNotFailJob() throws IOException {
        assertThat(server.put("/metrics/job/other", "m x\n", authHeader("etl")).status())
                .isEqualTo(403);
        assertThat(server.post(
                                "/api/v2/push",
                                "{\"pushes\":[{\"labels\":{\"job\":\"other\"},\"method\":\"PUT\",\"body\":\"m x\"}]}",
                                authHeader("etl"),
                                "Content-Type: application/json")
                        .status())
                .isEqualTo(403);

        assertThat(server.get("/api/v2/jobs", authHeader("ops")).text()).doesNotContain("other");
    }

    @Test
    void webUiOffersOnlyPermittedActions() throws IOException {
        for (String path : List.of("/groups", "/group?job=etl-1&zone=eu", "/job?name=etl-1", "/trash")) {
            assertThat(server.get(path, authHeader("etl")).text()).containsPattern("data-(delete|restore|retire)");
            assertThat(server.get(path, authHeader("prometheus")).text())
                    .doesNotContain(
                            "data-delete", "data-restore", "data-retire", "href=\"status\"", "href=\"cluster\"");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "RequireAndVerifyClientCert, good, 200",
        "VerifyClientCertIfGiven, spiffe://example/batch, 200",
        "RequireAndVerifyClientCert, other, 403",
        "RequireAnyClientCert, good, 403"
    })
    void onlyVerifiedClientCertificateIdentifiesUser(String type, String user, int status) throws IOException {
        Path config = Files.writeString(
                directory.resolve("tls.yml"),
                TestCertificates.serverTlsConfig("ec") + "  client_auth_type: " + type + "\n  client_ca_file: "
                        + TestCertificates.certificate("ca"));
        try (TestServer tls = TestServer.builder()
                .webConfig(config)
                .start()
                .applyRules("access: [{user: '" + user + "', may: scrape}]")) {
            for (String version : List.of("1.1", "2")) {
                assertThat(Curl.get(
                                        tls,
                                        "/api/v2/groups",
                                        "--http" + version,
                                        "--cert",
                                        TestCertificates.certificate("good").toString(),
                                        "--key",
                                        TestCertificates.key("good").toString())
                                .output())
                        .endsWith(" " + status + " " + version);
            }
        }
    }

    private static String authHeader(String user) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(Bytes.utf8(user + ":secret"));
    }
}
