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
    private static TestServer unsecured;

    /** A server with basic auth that allows all origins, and lists {@link #SHOP} explicitly. */
    private static TestServer secured;

    @BeforeAll
    static void start() throws IOException {
        unsecured = TestServer.builder()
                .corsOrigin(SHOP)
                .enableAdminApi()
                .enableLifecycleApi()
                .start();
        secured = builderForAllOrigins("users.yml", USERS).start();
    }

    @AfterAll
    static void stop() {
        unsecured.close();
        secured.close();
    }

    @BeforeEach
    void clearState() {
        unsecured.log.clear();
        secured.log.clear();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "PUT, /metrics/job/a",
        "POST, /metrics/job/a/path/%2Fvar",
        "PUT, /metrics/job@base64/YQ",
        "POST, /api/v2/push?dry_run=true"
    })
    void pushPreflightNeedsNoCredentials(String method, String target) throws IOException {
        Reply reply = sendPreflight(secured, method, target, SHOP);

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.header(ALLOW_ORIGIN)).isEqualTo(SHOP);
        assertThat(reply.header("Access-Control-Allow-Methods")).isEqualTo(method);
        assertThat(reply.header("Access-Control-Allow-Headers"))
                .isEqualTo("Authorization, Content-Encoding, Content-Type, Idempotency-Key");
        assertThat(reply.header("Access-Control-Max-Age")).isEqualTo("7200");
        assertThat(reply.header("Vary")).isEqualTo("Origin");
        assertThat(secured.log.commands()).isEmpty();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "DELETE, /metrics/job/a",
        "DELETE, /api/v2/groups/job/a",
        "POST, /api/v2/trash/restore?all=true",
        "POST, /-/quit"
    })
    void rejectsCrossOriginWritesOtherThanPushes(String method, String target) throws IOException {
        assertThat(corsHeaders(sendPreflight(unsecured, method, target, SHOP))).isEmpty();
        assertThat(sendPreflight(secured, method, target, SHOP).status()).isEqualTo(401);

        Reply reply = unsecured.request(method, target, "", FROM_SHOP, CROSS_SITE);

        assertThat(reply.status()).isEqualTo(403);
        assertThat(reply.text()).contains("comes from a page on another site");
        assertThat(corsHeaders(reply)).isEmpty();
        assertThat(unsecured.log.commands()).isEmpty();
    }

    @Test
    void allowedOriginReadsOnlyApiV1() throws IOException {
        assertThat(corsHeaders(unsecured.get("/api/v1/metrics", "Origin: https://elsewhere.example")))
                .isEmpty();
        assertThat(corsHeaders(unsecured.get("/metrics", FROM_SHOP))).isEmpty();
        assertThat(corsHeaders(unsecured.get("/api/v2/groups", FROM_SHOP))).isEmpty();
        assertThat(unsecured.get("/api/v1/metrics", FROM_SHOP).header(ALLOW_ORIGIN))
                .isEqualTo("*");
        assertThat(sendPreflight(unsecured, "PUT", "/api/v1/admin/wipe", SHOP).header("Access-Control-Allow-Methods"))
                .isEqualTo("GET, POST, DELETE, OPTIONS");
    }

    @Test
    void addsCorsHeadersToPushResponsesOfAnyStatus() throws IOException {
        String pushes = "{\"pushes\": [{\"labels\": {\"job\": \"b\"}, \"method\": \"PUT\", \"body\": \"m 1\\n\"}]}";
        assertCorsResponse(200, unsecured.put(GROUP, "m 1\n", FROM_SHOP, CROSS_SITE));
        assertCorsResponse(
                200, unsecured.post("/api/v2/push", pushes, FROM_SHOP, CROSS_SITE, "Content-Type: application/json"));
        assertCorsResponse(400, unsecured.post(GROUP, "m one\n", FROM_SHOP));
        assertCorsResponse(401, secured.post(GROUP, "m 1\n", FROM_SHOP));
        assertCorsResponse(413, unsecured.post(GROUP, "#".repeat(TestServer.BODY_BYTES_MAX + 1), FROM_SHOP));

        unsecured.log.failAppends(new NotAppendedException("no leader"));
        assertCorsResponse(503, unsecured.post(GROUP, "m 1\n", FROM_SHOP));
        unsecured.log.failAppends(new OutcomeUnknownException("no answer"));
        assertCorsResponse(504, unsecured.post(GROUP, "m 1\n", FROM_SHOP));
        unsecured.log.failAppends(new IllegalStateException("a fault of the node"));
        assertCorsResponse(500, unsecured.post(GROUP, "m 1\n", FROM_SHOP));

        secured.applyRules("access: [{user: alice, may: scrape}]");
        assertCorsResponse(403, secured.post(GROUP, "m 1\n", FROM_SHOP, ALICE));
    }

    @Test
    void preflightRespectsRoutePrefixAndBypassesRateLimit() throws IOException {
        String config = "rate_limit: {interval: 1h, burst: 1}\nhttp_server_config: {headers: {X-Frame-Options: deny}}";
        try (TestServer server =
                builderForAllOrigins("limit.yml", config).routePrefix("/p").start()) {
            assertThat(corsHeaders(sendPreflight(server, "PUT", GROUP, SHOP))).isEmpty();

            Reply reply = sendPreflight(server, "PUT", "/p" + GROUP, SHOP);

            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.header(ALLOW_ORIGIN)).isEqualTo(SHOP);
            assertThat(reply.header("X-Frame-Options")).isEqualTo("deny");
            assertCorsResponse(429, server.put("/p" + GROUP, "m 1\n", FROM_SHOP));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"https://other.example", "https://shop.example.org", "http://shop.example", "null"})
    void rejectsPushFromDisallowedOrigin(String origin) throws IOException {
        for (Reply reply : List.of(
                sendPreflight(unsecured, "PUT", GROUP, origin),
                unsecured.post(GROUP, "m 1\n", "Origin: " + origin, CROSS_SITE),
                unsecured.post(GROUP, "m 1\n", "Origin: " + origin),
                unsecured.put(GROUP, "m 1\n", "Origin: " + origin))) {
            assertThat(reply.status()).isEqualTo(403);
            assertThat(reply.errorMessage())
                    .isEqualTo("not stored: --web.cors.origin does not allow pushes from the origin " + origin);
            assertThat(corsHeaders(reply)).isEmpty();
            assertThat(reply.header("Vary")).isEqualTo("Origin");
        }
        assertThat(unsecured.log.commands()).isEmpty();
    }

    @Test
    void acceptsNonBrowserAndSameOriginPushes() throws IOException {
        for (String header : List.of("X: a program", "Origin: http://test", "Sec-Fetch-Site: same-origin")) {
            Reply reply = unsecured.post(GROUP, "m 1\n", header);

            assertThat(reply.status()).as(header).isEqualTo(200);
            assertThat(corsHeaders(reply)).isEmpty();
        }
    }

    @Test
    void neverEchoesMalformedOrigin() throws IOException {
        for (String origin : List.of("*", "https://<b>", "https://a https://b", "https://" + "a".repeat(100_000))) {
            Reply reply = secured.put(GROUP, "m 1\n", "Origin: " + origin, ALICE);

            assertThat(reply.status()).isEqualTo(403);
            assertThat(reply.errorMessage()).endsWith("has no valid Origin header");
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
    void onlyListedOriginMayUseSavedPassword(String origin, String method, String header, int status)
            throws IOException {
        Reply reply = secured.request(method, GROUP, "m 1\n", "Origin: " + origin, CROSS_SITE, ALICE, header);

        assertThat(reply.status()).isEqualTo(status);
        assertThat(secured.log.commands()).hasSize(status == 200 ? 1 : 0);
        for (Reply response : List.of(reply, sendPreflight(secured, method, GROUP, origin))) {
            assertThat(response.header(ALLOW_ORIGIN)).isEqualTo(origin);
            assertThat(response.header(ALLOW_CREDENTIALS)).isEqualTo(origin.equals(SHOP) ? "true" : "");
        }
    }

    @Test
    void onlyListedOriginMayUseClientCertificate() throws IOException {
        String config = TestCertificates.serverTlsConfig("ec") + "  client_auth_type: RequireAndVerifyClientCert\n"
                + "  client_ca_file: " + TestCertificates.certificate("ca");
        try (TestServer server = builderForAllOrigins("tls.yml", config).start()) {
            assertThat(putWithCertificate(server, "https://any.example"))
                    .contains("cannot use the browser's client certificate", " 403 ");
            assertThat(server.log.commands()).isEmpty();
            assertThat(putWithCertificate(server, SHOP)).contains("200");
        }
    }

    @Test
    void addsNoCorsHeadersUnlessConfigured() throws IOException {
        try (TestServer server = TestServer.builder().start()) {
            for (Reply reply : List.of(
                    sendPreflight(server, "PUT", GROUP, SHOP), server.post(GROUP, "m 1\n", FROM_SHOP, CROSS_SITE))) {
                assertThat(reply.status()).isEqualTo(200);
                assertThat(corsHeaders(reply)).isEmpty();
                assertThat(reply.hasHeader("Vary")).isFalse();
            }
        }
    }

    private static TestServer.Builder builderForAllOrigins(String file, String webConfig) throws IOException {
        return TestServer.builder()
                .corsOrigin(SHOP + "|.*")
                .webConfig(Files.writeString(directory.resolve(file), webConfig));
    }

    private static Reply sendPreflight(TestServer server, String method, String target, String origin)
            throws IOException {
        return server.request("OPTIONS", target, "", "Origin: " + origin, "Access-Control-Request-Method: " + method);
    }

    private static String putWithCertificate(TestServer server, String origin) {
        String certificate = TestCertificates.certificate("good").toString();
        String key = TestCertificates.key("good").toString();
        return Curl.get(server, GROUP, "-XPUT", "-HOrigin: " + origin, "--cert", certificate, "--key", key)
                .output();
    }

    private static void assertCorsResponse(int status, Reply reply) {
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
