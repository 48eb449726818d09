package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.proto.client.Untyped;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the server reads push bodies: fixed-length, chunked, compressed, oversized, slow and truncated. */
@Tag("slow")
class PushBodyReadingTest extends SharedServer {
    private static final String GROUP = "/metrics/job/a";
    private static final byte[] BODY = Bytes.utf8("m 1\n");
    private static final int LIMIT = TestServer.BODY_BYTES_MAX;
    private static final String TOO_LARGE = "the body has more than " + LIMIT
            + " bytes, before or after decompression; push less at a time, or raise --push.max-body-size\n";
    private static final String TRUNCATED =
            "unexpected EOF: the body ended before the announced length, or its chunks are malformed; nothing "
                    + "was stored\n";

    private LogCapture logs;

    @BeforeEach
    void captureLogs() {
        logs = LogCapture.open();
    }

    /** Checks that nothing was logged: a bad request body is the client's problem, not the operator's. */
    @AfterEach
    void assertNothingLogged() {
        logs.close();
        assertThat(logs.events()).isEmpty();
    }

    static Stream<Arguments> validBodies() {
        byte[] gzip = Bytes.gzip(BODY);
        byte[] protobuf = Bytes.encodeDelimited(MetricFamily.newBuilder()
                .setName("m")
                .setType(MetricType.UNTYPED)
                .addMetric(Metric.newBuilder().setUntyped(Untyped.newBuilder().setValue(1)))
                .build());
        return Stream.of(
                arguments("plain", "", "", BODY),
                arguments("gzip", "gzip", "", gzip),
                arguments("gzip, name in capitals", "GZIP", "", gzip),
                arguments(
                        "gzip in two members",
                        "gzip",
                        "",
                        Bytes.concat(Bytes.gzip(Bytes.utf8("m ")), Bytes.gzip(Bytes.utf8("1\n")))),
                arguments("snappy", "snappy", "", Bytes.snappy(BODY)),
                arguments("identity", "identity", "", BODY),
                arguments("an encoding that is named and not there", "zstd", "", BODY),
                arguments("protobuf", "", Bytes.PROTOBUF, protobuf),
                arguments("protobuf in gzip", "gzip", Bytes.PROTOBUF, Bytes.gzip(protobuf)),
                arguments("a form, as curl says", "", "application/x-www-form-urlencoded", BODY),
                arguments("several parts, as it does not say", "", "multipart/form-data; boundary=x", BODY),
                arguments("OpenMetrics", "", "application/openmetrics-text; version=1.0.0", BODY),
                arguments("a type that is none", "", ";;;", BODY));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("validBodies")
    void acceptsFixedLengthAndChunkedBodies(String name, String encoding, String type, byte[] body) throws IOException {
        String[] headers = {"Content-Encoding: " + encoding, "Content-Type: " + type};

        assertThat(server.request("PUT", GROUP, body, headers).status()).isEqualTo(200);
        assertThat(scrapePushed()).contains("m{instance=\"\",job=\"a\"} 1\n");

        server.log.clear();
        assertThat(putChunked(body, headers).status()).isEqualTo(200);
        assertThat(scrapePushed()).contains("m{instance=\"\",job=\"a\"} 1\n");
    }

    static Stream<Arguments> undecodableBodies() {
        byte[] gzip = Bytes.gzip(BODY);
        byte[] wrongChecksum = gzip.clone();
        wrongChecksum[gzip.length - 8] ^= 1;
        byte[] snappy = Bytes.snappy(BODY);
        byte[] wrongSnappy = snappy.clone();
        wrongSnappy[snappy.length - 1] ^= 1;
        return Stream.of(
                arguments("gzip, empty", "gzip", new byte[0], "EOF\n"),
                arguments("gzip, cut off in its head", "gzip", Arrays.copyOf(gzip, 5), "unexpected EOF\n"),
                arguments("gzip, cut off in its data", "gzip", Arrays.copyOf(gzip, 12), "unexpected EOF\n"),
                arguments("gzip, without its sum", "gzip", Arrays.copyOf(gzip, gzip.length - 8), "unexpected EOF\n"),
                arguments("gzip, with a wrong sum", "gzip", wrongChecksum, "gzip: invalid checksum\n"),
                arguments("gzip that is none", "gzip", Bytes.utf8("some_metric 3.14\n"), "gzip: invalid header\n"),
                arguments(
                        "gzip with text behind",
                        "gzip",
                        Bytes.concat(gzip, Bytes.utf8("some_metric 3.14\n")),
                        "gzip: invalid header\n"),
                arguments("snappy, with a wrong sum", "snappy", wrongSnappy, "snappy: corrupt input\n"),
                arguments("snappy that is none", "snappy", Bytes.utf8("some_metric 3.14\n"), "snappy: corrupt input\n"),
                arguments(
                        "gzip under another name",
                        "x-gzip",
                        gzip,
                        "text format parsing error in line 1: invalid metric name\n"),
                arguments(
                        "gzip without a name", "", gzip, "text format parsing error in line 1: invalid metric name\n"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("undecodableBodies")
    void rejectsUndecodableBodies(String name, String encoding, byte[] body, String message) throws IOException {
        for (Reply reply : new Reply[] {
            server.request("PUT", GROUP, body, "Content-Encoding: " + encoding),
            putChunked(body, "Content-Encoding: " + encoding)
        }) {
            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.text()).startsWith(message.strip());
        }
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void dropsTimestampsWhenConfigured() throws IOException {
        try (TestServer dropping = TestServer.builder().dropsTimestamps().start()) {
            String text = "# TYPE h histogram\nh_bucket{le=\"+Inf\"} 1 1234\nh_sum 2 1234\nh_count 1 1234\nm 5 1234\n";

            assertThat(dropping.put("/metrics/job/a", text).status()).isEqualTo(200);
            assertThat(dropping.post("/metrics/job/a", "# TYPE o gauge\no 7 1234.5\n# EOF\n")
                            .status())
                    .isEqualTo(200);
            Metric metric = Metric.newBuilder()
                    .setUntyped(Untyped.newBuilder().setValue(9))
                    .setTimestampMs(1234)
                    .build();
            ByteArrayOutputStream protobuf = new ByteArrayOutputStream();
            MetricFamily.newBuilder()
                    .setName("p")
                    .setType(MetricType.UNTYPED)
                    .addMetric(metric)
                    .build()
                    .writeDelimitedTo(protobuf);
            dropping.request(
                    "POST", "/metrics/job/a", protobuf.toByteArray(), "Content-Type: " + PushgatewayGroup.CONTENT_TYPE);

            assertThat(dropping.get("/metrics").text().lines())
                    .contains(
                            "h_sum{instance=\"\",job=\"a\"} 2",
                            "m{instance=\"\",job=\"a\"} 5",
                            "o{instance=\"\",job=\"a\"} 7",
                            "p{instance=\"\",job=\"a\"} 9");
        }
    }

    @Test
    void treatsAMissingBodyAsEmpty() throws IOException {
        try (RawConnection connection = server.connect()) {
            assertThat(connection
                            .send(RawConnection.requestHead("PUT", GROUP))
                            .receive()
                            .status())
                    .isEqualTo(200);
            assertThat(connection
                            .send(RawConnection.requestHead("POST", GROUP, "Transfer-Encoding: chunked") + "0\r\n\r\n")
                            .receive()
                            .status())
                    .isEqualTo(200);
        }
        assertThat(server.log.commands()).hasSize(2);
    }

    @Test
    void acceptsOneByteChunksWithExtensionsAndTrailer() throws IOException {
        try (RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", GROUP, "Transfer-Encoding: Chunked", "Trailer: X-Sum"));
            for (char c : "m 12\n".toCharArray()) {
                connection.send("1;extension=\"a\"\r\n" + c + "\r\n");
            }
            connection.send("000\r\nX-Sum: 1\r\n\r\n");

            assertThat(connection.receive().status()).isEqualTo(200);
        }
        assertThat(scrapePushed()).contains("m{instance=\"\",job=\"a\"} 12\n");
    }

    @Test
    void sends100ContinueBeforeReadingTheBody() throws IOException {
        try (RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", GROUP, "Expect: 100-continue", "Content-Length: 4"));
            assertThat(connection.receive().status()).isEqualTo(100);

            connection.send(BODY);
            assertThat(connection.receive().status()).isEqualTo(200);
        }
    }

    @Test
    void rejectsBadRequestWithoutSending100Continue() throws IOException {
        assertThat(sendExpectContinue(GROUP, LIMIT + 1).text()).isEqualTo(TOO_LARGE);
        assertThat(sendExpectContinue(GROUP + "/x", 4).text())
                .startsWith("odd number of components in label string \"/x\"\n");
        assertThat(sendExpectContinue("/nope", 4).status()).isEqualTo(404);
    }

    @Test
    void rejectsUnsupportedExpectHeader() throws IOException {
        Reply reply = server.put(GROUP, "m 1\n", "Expect: more");

        assertThat(reply.status()).isEqualTo(417);
        assertThat(reply.text()).isEqualTo("417 Expectation Failed: only \"Expect: 100-continue\" is supported\n");
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void acceptsBodiesAtSizeLimit() throws IOException {
        byte[] body = commentBody(LIMIT);

        assertThat(server.request("PUT", GROUP, body).status()).isEqualTo(200);
        assertThat(putChunked(body).status()).isEqualTo(200);
        assertThat(server.request("PUT", GROUP, Bytes.gzip(body), "Content-Encoding: gzip")
                        .status())
                .isEqualTo(200);
        assertThat(server.request("PUT", GROUP, Bytes.snappy(body), "Content-Encoding: snappy")
                        .status())
                .isEqualTo(200);
    }

    static Stream<Arguments> oversizedBodies() {
        byte[] body = commentBody(LIMIT + 1);
        byte[] bomb = Bytes.gzip(new byte[200 << 20]);
        return Stream.of(
                arguments("plain", "", body),
                arguments("gzip", "gzip", Bytes.gzip(body)),
                arguments("a gzip bomb of 200 MB", "gzip", bomb),
                arguments("a gzip bomb in a million pieces", "gzip", Bytes.concat(manyEmptyGzipMembers())),
                arguments("snappy", "snappy", Bytes.snappy(body)),
                arguments("far too large", "", commentBody(8 * LIMIT)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("oversizedBodies")
    void rejectsBodiesOverSizeLimit(String name, String encoding, byte[] body) throws IOException {
        for (Reply reply : new Reply[] {
            server.request("PUT", GROUP, body, "Content-Encoding: " + encoding),
            putChunked(body, "Content-Encoding: " + encoding)
        }) {
            assertThat(reply.status()).isEqualTo(413);
            assertThat(reply.text()).isEqualTo(TOO_LARGE);
            assertThat(reply.header("Connection")).isEqualTo("close");
        }
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void rejectsOversizedContentLengthBeforeBodyArrives() throws IOException {
        try (RawConnection connection = server.connect()) {
            Reply reply = connection
                    .send(RawConnection.requestHead("PUT", GROUP, "Content-Length: " + (LIMIT + 1)))
                    .receive();

            assertThat(reply.status()).isEqualTo(413);
        }
    }

    @ParameterizedTest(name = "Content-Length: {0}")
    @ValueSource(strings = {"-1", "x", "1, 2", "99999999999999999999", "+4", "0x4", "4 "})
    void rejectsMalformedContentLength(String length) throws IOException {
        try (RawConnection connection = server.connect()) {
            connection
                    .send(RawConnection.requestHead("PUT", GROUP, "Content-Length: " + length))
                    .send(BODY);

            Reply reply = connection.receive();
            assertThat(reply.status()).isEqualTo(length.equals("4 ") ? 200 : 400);
            assertThat(reply.header("Content-Type"))
                    .isEqualTo(reply.status() == 200 ? "" : "text/plain; charset=utf-8");
        }
    }

    @ParameterizedTest(name = "after \"{0}\"")
    @ValueSource(strings = {"m 1\n", "m 1\nn", ""})
    void storesNothingFromTruncatedBody(String part) throws IOException {
        try (RawConnection connection = server.connect()) {
            // A body that is truncated at the end of a line would still parse.
            connection.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 100") + part);
            connection.shutdownOutput();

            Reply reply = connection.receive();
            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.text()).isEqualTo(TRUNCATED);
            assertThat(connection.isClosedByServer()).isTrue();
        }
        assertThat(server.log.commands()).isEmpty();
    }

    @ParameterizedTest(name = "\"{0}\"")
    @ValueSource(
            strings = {"4\r\nm 1\n\r\n", "4\r\nm 1\n\r\nzz\r\n", "-4\r\nm 1\n\r\n0\r\n\r\n", "4\r\nm 1\nxx0\r\n\r\n"})
    void storesNothingFromMalformedChunks(String chunks) throws IOException {
        try (RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", GROUP, "Transfer-Encoding: chunked") + chunks);
            connection.shutdownOutput();

            Reply reply = connection.receive();
            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.text()).isEqualTo(TRUNCATED);
            assertThat(connection.isClosedByServer()).isTrue();
        }
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void countsConnectionResetDuringBodyAsMalformedPush() throws IOException {
        int before = countMalformedPushes();
        try (RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 100") + "m 1\n");
            connection.reset();
        }

        await().untilAsserted(() -> assertThat(countMalformedPushes()).isEqualTo(before + 1));
        assertThat(server.log.commands()).isEmpty();
        assertThat(server.put(GROUP, "m 1\n").status()).isEqualTo(200);
    }

    @Test
    void respondsToClientThatSendsWholeBodyBeforeReading() throws IOException {
        byte[] body = commentBody(20 << 20);

        // The body exceeds the socket buffers, so the server must keep reading.
        assertThat(server.request("PUT", GROUP, body).status()).isEqualTo(413);
        assertThat(server.request("PUT", GROUP + "/x", body).status()).isEqualTo(400);
        assertThat(server.request("PUT", "/nope", body).status()).isEqualTo(404);
        assertThat(server.request("PATCH", GROUP, body).status()).isEqualTo(405);
    }

    @Test
    void doesNotParseRejectedBodyAsNextRequest() throws IOException {
        String smuggled = RawConnection.requestHead("DELETE", GROUP);
        server.put(GROUP, "m 1\n");

        try (RawConnection connection = server.connect()) {
            connection.send(
                    RawConnection.requestHead("PUT", GROUP + "/x", "Content-Length: " + smuggled.length()) + smuggled);
            assertThat(connection.receive().status()).isEqualTo(400);
            connection.send(RawConnection.requestHead("GET", "/-/healthy"));
            assertThat(connection.receive().text()).isEqualTo("OK");
        }
        assertThat(server.log.commands()).hasSize(1);
    }

    @Test
    void ignoresTheBodyOfADelete() throws IOException {
        assertThat(server.request("DELETE", GROUP, Bytes.utf8("not a metric"), "Content-Encoding: gzip")
                        .status())
                .isEqualTo(202);
    }

    @ParameterizedTest(name = "compressed: {0}")
    @ValueSource(booleans = {false, true})
    void largeBodyWaitsForParserMemory(boolean isCompressed) throws IOException {
        byte[] large = commentBody(100_000);
        byte[] sent = isCompressed ? Bytes.gzip(large) : large;
        try (TestServer small = TestServer.builder().bodyMemory(2 << 20).start();
                RawConnection connection = small.connect()) {
            try (MemoryBudget.Lease reservation = small.memory.newLease()) {
                reservation.acquire(large.length);
                connection
                        .send(RawConnection.requestHead(
                                "PUT",
                                GROUP,
                                "Content-Length: " + sent.length,
                                "Content-Encoding: " + (isCompressed ? "gzip" : "identity")))
                        .send(sent);
                await().until(() -> small.queue.usedBytes() > sent.length);
                assertThat(small.put("/metrics/job/small", "m 1\n").status()).isEqualTo(200);
                assertThat(connection.hasResponse()).isFalse();
            }
            // A lone body may exceed the whole budget, because it could never be pushed otherwise.
            assertThat(connection.receive().status()).isEqualTo(200);
            assertThat(small.memory.usedBytes()).isZero();
        }
    }

    @Test
    void rejectsLongGroupingLabelsOnManyMetrics() throws IOException {
        StringBuilder body = new StringBuilder();
        for (int i = 0; i < 100_000; i++) {
            body.append('m').append(i).append(" 1\n");
        }

        // Copying the grouping labels to every metric would take 50 GB.
        Reply reply = server.put("/metrics/job/" + "a".repeat(500_000), body.toString());

        assertThat(reply.status()).isEqualTo(413);
        assertThat(reply.text())
                .isEqualTo("the grouping labels have 500003 bytes, on each of 100000 metrics; the total is limited to"
                        + " 2097152; push less at a time, or raise --push.max-body-size\n");
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void stalledBodiesDoNotBlockOtherRequests() throws IOException {
        List<RawConnection> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) { // more than the thread pool size
                slow.add(server.connect());
                slow.get(i).send(RawConnection.requestHead("PUT", "/metrics/job/slow", "Content-Length: 4") + "m 1");
            }
            slow.add(server.connect()); // rejected, but the server waits for the rest of the body
            slow.get(300).send(RawConnection.requestHead("PUT", "/nope", "Content-Length: 4") + "m 1");
            assertThat(slow.get(300).receive().status()).isEqualTo(404);

            assertThat(server.put(GROUP, "m 1\n").status()).isEqualTo(200);
            assertThat(server.delete(GROUP).status()).isEqualTo(202);
            assertThat(server.get("/-/ready").status()).isEqualTo(200);

            assertThat(slow.get(0).send("\n").receive().status()).isEqualTo(200);
            slow.get(300).send("\n" + RawConnection.requestHead("GET", "/-/healthy"));
            assertThat(slow.get(300).receive().text()).isEqualTo("OK");
        } finally {
            close(slow);
        }
    }

    @Test
    void rejectsBodiesThatArriveTooSlowly() throws IOException {
        try (TestServer impatient = TestServer.builder()
                        .minBodyRate(Duration.ofMillis(100), 1 << 30)
                        .start();
                RawConnection slow = impatient.connect();
                RawConnection refused = impatient.connect()) {
            slow.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 1000000") + "m 1\n");
            Reply reply = slow.receive();
            assertThat(reply.status()).isEqualTo(408);
            assertThat(reply.text()).isEqualTo("the body arrived too slowly; nothing was stored\n");
            assertThat(slow.isClosedByServer()).isTrue();

            refused.send(RawConnection.requestHead("PUT", "/nope", "Content-Length: 1000000") + "m 1\n");
            assertThat(refused.receive().status()).isEqualTo(404);
            assertThat(refused.isClosedByServer()).isTrue();
        }
    }

    @Test
    void extendsBodyTimeoutAsBytesArrive() throws IOException {
        try (TestServer patient =
                        TestServer.builder().minBodyRate(Duration.ZERO, 1).start();
                RawConnection slow = patient.connect()) {
            slow.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 1005") + "#".repeat(1000));
            try (RawConnection other = patient.connect()) {
                other.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 1005") + "#");
                assertThat(other.receive().status()).isEqualTo(408);
            }
            assertThat(slow.send("\nm 1\n").receive().status()).isEqualTo(200);
        }
    }

    @Test
    void reclaimsTheMemoryOfSlowBodies() throws IOException {
        List<RawConnection> slow = new ArrayList<>();
        try (TestServer small = TestServer.builder()
                .bodyMemory(4 * 100_000)
                .slowBodyThreshold(Duration.ZERO)
                .start()) {
            for (int i = 0; i < 6; i++) { // fills the body memory
                slow.add(startPush(small));
            }
            try (RawConnection first = small.connect();
                    RawConnection second = small.connect()) {
                first.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 100") + "m 1\n");
                second.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 100") + "m 1\n");

                List<RawConnection> refused = await().until(
                                () -> slow.stream()
                                        .filter(RawConnection::hasResponse)
                                        .toList(),
                                responded -> responded.size() == 2);
                for (RawConnection connection : refused) {
                    assertBodyMemoryExhausted(connection.receive());
                    assertThat(connection.isClosedByServer()).isTrue();
                }
                assertThat(first.send("#".repeat(95) + "\n").receive().status()).isEqualTo(200);
                assertThat(second.send("#".repeat(95) + "\n").receive().status())
                        .isEqualTo(200);
                for (RawConnection connection : slow) {
                    if (!refused.contains(connection)) {
                        assertThat(connection.send("m 1\n").receive().status()).isEqualTo(200);
                    }
                }
            }
            assertThat(small.put("/metrics/job/b", "m 1\n").status()).isEqualTo(200);
        } finally {
            close(slow);
        }
    }

    @Test
    void rejectsNewBodyWhenMemoryIsFullAndNoBodyIsSlow() throws IOException {
        List<RawConnection> connections = new ArrayList<>();
        try (TestServer small = TestServer.builder()
                .bodyMemory(4 * 100_000)
                .slowBodyThreshold(Duration.ofDays(1))
                .start()) {
            for (int i = 0; i < 6; i++) { // fills the body memory
                connections.add(startPush(small));
            }

            try (RawConnection another = small.connect()) {
                another.send(RawConnection.requestHead("PUT", GROUP, "Expect: 100-continue", "Content-Length: 4"));
                assertBodyMemoryExhausted(another.receive());
                assertThat(another.isClosedByServer()).isTrue();
            }
            for (int i = 0; i < 6; i++) {
                assertThat(connections.get(i).send("m 1\n").receive().status()).isEqualTo(200);
            }
            for (int i = 6; i < 12; i++) { // all memory has been released
                connections.add(startPush(small));
            }
            for (int i = 6; i < 12; i++) {
                assertThat(connections.get(i).send("m 1\n").receive().status()).isEqualTo(200);
            }
        } finally {
            close(connections);
        }
    }

    /** Sends the headers of a push, and returns the connection once the server is waiting for the body. */
    private static RawConnection startPush(TestServer server) throws IOException {
        RawConnection connection = server.connect();
        connection.send(RawConnection.requestHead("PUT", GROUP, "Expect: 100-continue", "Content-Length: 4"));
        assertThat(connection.receive().status()).isEqualTo(100);
        return connection;
    }

    private static void assertBodyMemoryExhausted(Reply reply) {
        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.header("Retry-After")).isEqualTo("1");
        assertThat(reply.text())
                .isEqualTo("other requests are using all the memory reserved for slow request bodies; nothing was "
                        + "stored, send it again\n");
    }

    private static void close(List<RawConnection> connections) throws IOException {
        for (RawConnection connection : connections) {
            connection.close();
        }
    }

    private static Reply sendExpectContinue(String path, int length) throws IOException {
        try (RawConnection connection = server.connect()) {
            return connection
                    .send(RawConnection.requestHead("PUT", path, "Expect: 100-continue", "Content-Length: " + length))
                    .receive();
        }
    }

    private static Reply putChunked(byte[] body, String... headers) throws IOException {
        String[] allHeaders = Arrays.copyOf(headers, headers.length + 1);
        allHeaders[headers.length] = "Transfer-Encoding: chunked";
        try (RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", GROUP, allHeaders));
            for (int from = 0; from < body.length; from += 50_000) {
                byte[] chunk = Arrays.copyOfRange(body, from, Math.min(body.length, from + 50_000));
                connection
                        .send(Integer.toHexString(chunk.length) + "\r\n")
                        .send(chunk)
                        .send("\r\n");
            }
            return connection.send("0\r\n\r\n").receive();
        }
    }

    /** Returns a valid body of {@code length} bytes that consists of one comment line. */
    private static byte[] commentBody(int length) {
        byte[] comment = new byte[length];
        Arrays.fill(comment, (byte) '#');
        comment[length - 1] = '\n';
        return comment;
    }

    private static byte[][] manyEmptyGzipMembers() {
        byte[][] members = new byte[LIMIT / 20 + 1][];
        Arrays.fill(members, Bytes.gzip(new byte[0]));
        return members;
    }

    private static int countMalformedPushes() throws IOException {
        return server.get("/metrics?collect[]=node")
                .text()
                .lines()
                .filter(line -> line.startsWith("quorumgate_pushes_refused_total{reason=\"malformed\"} "))
                .mapToInt(line -> (int) Double.parseDouble(line.substring(line.indexOf(' ') + 1)))
                .sum();
    }

    private static String scrapePushed() throws IOException {
        return server.get("/metrics?collect[]=pushed").text();
    }
}
