package dev.quorumgate.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.Curl;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestCertificates;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: web pages from allowed origins can push and read the response, and can do nothing else.
 *
 * <p>Method: the tests send requests with the headers that browsers send.
 */
@Tag("slow")
class CorsTest {
    private static final String SHOP = "https://shop.example";
    private static final String FROM_SHOP = "Origin: " + SHOP;
    private static final String CROSS_SITE = "Sec-Fetch-Site: cross-site";
    private static final String GROUP = "/metrics/job/a";
    private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";
    private static final String ALLOW_CREDENTIALS = "Access-Control-Allow-Credentials";

    /** A web configuration with the user alice, whose password is "secret". */
    private static final String USERS =
            "basic_auth_users: {alice: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}\n";

    private static final String ALICE =
            "Authorization: Basic " + Base64.getEncoder().encodeToString(Bytes.utf8("alice:secret"));

    @TempDir
    private static Path directory;

    /** A server without authentication that allows only the origin {@link #SHOP}. */
    private static TestServer open;

    /** A server with basic auth that allows all origins, and lists {@link #SHOP} explicitly. */
    private static TestServer closed;

    @BeforeAll
    static void start() throws IOException {
        open = TestServer.with().corsOrigin(SHOP).adminApi().lifecycle().start();
        closed = allowingAll("users.yml", USERS).start();
    }

    @AfterAll
    static void stop() {
        open.close();
        closed.close();
    }

    @BeforeEach
    void clear() {
        open.log.clear();
        closed.log.clear();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "PUT, /metrics/job/a",
        "POST, /metrics/job/a/path/%2Fvar",
        "PUT, /metrics/job@base64/YQ",
        "POST, /api/v2/push?dry_run=true"
    })
    void answersThePreflightOfAPushWithoutAPassword(String method, String target) throws IOException {
        Reply reply = preflight(closed, method, target, SHOP);

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.header(ALLOW_ORIGIN)).isEqualTo(SHOP);
        assertThat(reply.header("Access-Control-Allow-Methods")).isEqualTo(method);
        assertThat(reply.header("Access-Control-Allow-Headers"))
                .isEqualTo("Authorization, Content-Encoding, Content-Type, Idempotency-Key");
        assertThat(reply.header("Access-Control-Max-Age")).isEqualTo("7200");
        assertThat(reply.header("Vary")).isEqualTo("Origin");
        assertThat(closed.log.commands()).isEmpty();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "DELETE, /metrics/job/a",
        "DELETE, /api/v2/groups/job/a",
        "POST, /api/v2/trash/restore?all=true",
        "POST, /-/quit"
    })
    void keepsOtherWritesClosed(String method, String target) throws IOException {
        assertThat(corsHeaders(preflight(open, method, target, SHOP))).isEmpty();
        assertThat(preflight(closed, method, target, SHOP).status()).isEqualTo(401);

        Reply reply = open.ask(method, target, "", FROM_SHOP, CROSS_SITE);

        assertThat(reply.status()).isEqualTo(403);
        assertThat(corsHeaders(reply)).isEmpty();
        assertThat(open.log.commands()).isEmpty();
    }

    @Test
    void leavesTheHeadersOfReadsAsTheyAre() throws IOException {
        assertThat(corsHeaders(open.get("/metrics", FROM_SHOP))).isEmpty();
        assertThat(corsHeaders(open.get("/api/v2/groups", FROM_SHOP))).isEmpty();
        assertThat(open.get("/api/v1/metrics", FROM_SHOP).header(ALLOW_ORIGIN)).isEqualTo("*");
        assertThat(preflight(open, "PUT", "/api/v1/admin/wipe", SHOP).header("Access-Control-Allow-Methods"))
                .isEqualTo("GET, POST, DELETE, OPTIONS");
    }

    @Test
    void letsThePageReadEachResponse() throws IOException {
        String pushes = "{\"pushes\": [{\"labels\": {\"job\": \"b\"}, \"method\": \"PUT\", \"body\": \"m 1\\n\"}]}";
        assertReadable(200, open.put(GROUP, "m 1\n", FROM_SHOP, CROSS_SITE));
        assertReadable(200, open.post("/api/v2/push", pushes, FROM_SHOP, CROSS_SITE, "Content-Type: application/json"));
        assertReadable(400, open.post(GROUP, "m one\n", FROM_SHOP));
        assertReadable(401, closed.post(GROUP, "m 1\n", FROM_SHOP));
        assertReadable(413, open.post(GROUP, "#".repeat(TestServer.BODY_BYTES_MAX + 1), FROM_SHOP));

        open.log.failAppends(new NotAppendedException("no leader"));
        assertReadable(503, open.post(GROUP, "m 1\n", FROM_SHOP));
        open.log.failAppends(new OutcomeUnknownException("no answer"));
        assertReadable(504, open.post(GROUP, "m 1\n", FROM_SHOP));
        open.log.failAppends(new IllegalStateException("a fault of the node"));
        assertReadable(500, open.post(GROUP, "m 1\n", FROM_SHOP));

        closed.rules("access: [{user: alice, may: scrape}]");
        assertReadable(403, closed.post(GROUP, "m 1\n", FROM_SHOP, ALICE));
    }

    @Test
    void answersPreflightsBelowThePrefixAndBeyondTheRateLimit() throws IOException {
        String config = "rate_limit: {interval: 1h, burst: 1}\nhttp_server_config: {headers: {X-Frame-Options: deny}}";
        try (TestServer server =
                allowingAll("limit.yml", config).routePrefix("/p").start()) {
            assertThat(corsHeaders(preflight(server, "PUT", GROUP, SHOP))).isEmpty();

            Reply reply = preflight(server, "PUT", "/p" + GROUP, SHOP);

            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.header(ALLOW_ORIGIN)).isEqualTo(SHOP);
            assertThat(reply.header("X-Frame-Options")).isEqualTo("deny");
            assertReadable(429, server.put("/p" + GROUP, "m 1\n", FROM_SHOP));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"https://other.example", "https://shop.example.org", "http://shop.example", "null"})
    void storesNothingForAnotherOrigin(String origin) throws IOException {
        for (Reply reply : List.of(
                preflight(open, "PUT", GROUP, origin),
                open.post(GROUP, "m 1\n", "Origin: " + origin, CROSS_SITE),
                open.post(GROUP, "m 1\n", "Origin: " + origin),
                open.put(GROUP, "m 1\n", "Origin: " + origin))) {
            assertThat(reply.status()).isEqualTo(403);
            assertThat(reply.error())
                    .isEqualTo("not stored: --web.cors.origin does not allow pushes from the origin " + origin);
            assertThat(corsHeaders(reply)).isEmpty();
            assertThat(reply.header("Vary")).isEqualTo("Origin");
        }
        assertThat(open.log.commands()).isEmpty();
    }

    @Test
    void acceptsProgramsAndItsOwnPages() throws IOException {
        for (String header : List.of("X: a program", "Origin: http://test", "Sec-Fetch-Site: same-origin")) {
            Reply reply = open.post(GROUP, "m 1\n", header);

            assertThat(reply.status()).as(header).isEqualTo(200);
            assertThat(corsHeaders(reply)).isEmpty();
        }
    }

    @Test
    void neverRepeatsAMalformedOrigin() throws IOException {
        for (String origin : List.of("*", "https://<b>", "https://a https://b", "https://" + "a".repeat(100_000))) {
            Reply reply = closed.put(GROUP, "m 1\n", "Origin: " + origin, ALICE);

            assertThat(reply.status()).isEqualTo(403);
            assertThat(reply.error()).endsWith("has no valid Origin header");
            assertThat(corsHeaders(reply)).isEmpty();
        }
    }

    @ParameterizedTest(name = "{1} from {0} with {2}")
    @CsvSource(delimiter = '|', textBlock = """
            https://shop.example | POST | Content-Type: text/plain                  | 200
            https://any.example  | POST | Content-Type: text/plain                  | 403
            https://any.example  | POST | Content-Type: text/plain;application/json | 403
            https://any.example  | POST | Idempotency-Key: of-a-balancer            | 403
            null                 | POST | Content-Type: text/plain                  | 403
            https://any.example  | POST | Content-Type: application/octet-stream    | 200
            https://any.example  | PUT  | Content-Type: text/plain                  | 200
            """)
    void letsOnlyANamedOriginUseARememberedPassword(String origin, String method, String header, int status)
            throws IOException {
        Reply reply = closed.ask(method, GROUP, "m 1\n", "Origin: " + origin, CROSS_SITE, ALICE, header);

        assertThat(reply.status()).isEqualTo(status);
        assertThat(closed.log.commands()).hasSize(status == 200 ? 1 : 0);
        for (Reply each : List.of(reply, preflight(closed, method, GROUP, origin))) {
            assertThat(each.header(ALLOW_ORIGIN)).isEqualTo(origin);
            assertThat(each.header(ALLOW_CREDENTIALS)).isEqualTo(origin.equals(SHOP) ? "true" : "");
        }
    }

    @Test
    void letsOnlyANamedOriginUseAClientCertificate() throws IOException {
        String config = TestCertificates.server("ec") + "  client_auth_type: RequireAndVerifyClientCert\n"
                + "  client_ca_file: " + TestCertificates.certificate("ca");
        try (TestServer server = allowingAll("tls.yml", config).start()) {
            assertThat(putWithCertificate(server, "https://any.example"))
                    .contains("cannot use the browser's client certificate", " 403 ");
            assertThat(server.log.commands()).isEmpty();
            assertThat(putWithCertificate(server, SHOP)).contains("200");
        }
    }

    @Test
    void changesNothingWithoutTheFlag() throws IOException {
        try (TestServer server = TestServer.with().start()) {
            for (Reply reply : List.of(
                    preflight(server, "PUT", GROUP, SHOP), server.post(GROUP, "m 1\n", FROM_SHOP, CROSS_SITE))) {
                assertThat(reply.status()).isEqualTo(200);
                assertThat(corsHeaders(reply)).isEmpty();
                assertThat(reply.hasHeader("Vary")).isFalse();
            }
        }
    }

    private static TestServer.Setup allowingAll(String file, String webConfig) throws IOException {
        return TestServer.with()
                .corsOrigin(SHOP + "|.*")
                .webConfig(Files.writeString(directory.resolve(file), webConfig));
    }

    private static Reply preflight(TestServer server, String method, String target, String origin) throws IOException {
        return server.ask("OPTIONS", target, "", "Origin: " + origin, "Access-Control-Request-Method: " + method);
    }

    private static String putWithCertificate(TestServer server, String origin) {
        String certificate = TestCertificates.certificate("good").toString();
        String key = TestCertificates.key("good").toString();
        return Curl.get(server, GROUP, "-XPUT", "-HOrigin: " + origin, "--cert", certificate, "--key", key)
                .output();
    }

    private static void assertReadable(int status, Reply reply) {
        assertThat(reply.status()).as(reply.toString()).isEqualTo(status);
        assertThat(reply.header(ALLOW_ORIGIN)).as(reply.toString()).isEqualTo(SHOP);
        assertThat(reply.header("Access-Control-Expose-Headers")).isEqualTo("Quorumgate-Hint, Retry-After");
        assertThat(reply.header("Vary")).isEqualTo("Origin");
    }

    private static List<Reply.Header> corsHeaders(Reply reply) {
        return reply.headers().stream()
                .filter(header -> header.name().startsWith("Access-Control-"))
                .toList();
    }
}
