package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientSettings;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: a push body with the encodings, line endings and whitespace that shells, editors or Windows produce is
 * normalized. An unparsable body is rejected with its root cause. Both hold for every way of pushing.
 *
 * <p>Method: send each body as plain text, gzipped, in a multi-group request, and through the CLI. Compare the scrapes
 * byte for byte.
 */
@ClusterTest
@Tag("long")
class TextNormalizationTest {
    private static final String JOB = "saved";
    private static final String GROUP = "/job/" + JOB;
    private static final List<String> HTTP_TRANSPORTS = List.of("text", "gzip", "several");
    private static final String COMMAND_LINE = "command line";
    private static final String CANONICAL = """
            # HELP backup_size_bytes Größe des Backups.
            # TYPE backup_size_bytes gauge
            backup_size_bytes{disk="a"} 1
            backup_size_bytes{disk="b"} 2
            # TYPE backup_seconds histogram
            backup_seconds_bucket{le="+Inf"} 1
            backup_seconds_sum 3
            backup_seconds_count 1
            """;

    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static TestCluster cluster;

    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static Gateway gateway;

    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static Path file;

    @BeforeAll
    static void startNode(TestRun run) throws Exception {
        cluster = run.cluster().nodes(1).start();
        gateway = cluster.leader().gateway();
        file = run.directory("body").resolve("body.prom");
    }

    static Stream<Arguments> bodyVariants() {
        String windows = CANONICAL.replace("\n", "\r\n");
        return Stream.of(
                arguments("no line feed at the end", toUtf8(CANONICAL.strip())),
                arguments("line ends of Windows", toUtf8(windows)),
                arguments("line ends of old Macs", toUtf8(CANONICAL.replace('\n', '\r'))),
                arguments("two kinds of line ends", toUtf8(CANONICAL.replaceFirst("\n", "\r\n"))),
                arguments("blanks behind each line", toUtf8(CANONICAL.replace("\n", " \t\n"))),
                arguments("empty lines", toUtf8("\n" + CANONICAL.replace("\n", "\n  \n") + "\n\n")),
                arguments("a byte order mark", toUtf8("\uFEFF" + windows)),
                arguments(
                        "UTF-16, as > in PowerShell writes it", encode(StandardCharsets.UTF_16LE, "\uFEFF" + windows)),
                arguments("UTF-16, big-endian", encode(StandardCharsets.UTF_16BE, "\uFEFF" + CANONICAL)),
                arguments(
                        "TYPE behind the samples",
                        toUtf8(CANONICAL.replace("# TYPE backup_seconds histogram\n", "")
                                + "# TYPE backup_seconds histogram\n")),
                arguments(
                        "a loop that repeats HELP and TYPE",
                        toUtf8(CANONICAL.replace("backup_size_bytes{disk=\"b\"}", """
                                # HELP backup_size_bytes Size.
                                # TYPE backup_size_bytes gauge
                                backup_size_bytes{disk="b"}"""))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bodyVariants")
    void normalizesBodyPushedOverHttp(String name, byte[] body) throws Exception {
        assertBodyIsNormalized(body, HTTP_TRANSPORTS);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bodyVariants")
    void normalizesBodyPushedWithCli(String name, byte[] body) throws Exception {
        assertBodyIsNormalized(body, List.of(COMMAND_LINE));
    }

    /**
     * Checks only two bodies through the CLI. Each command starts a JVM, so the remaining CLI cases are tagged
     * {@code long}.
     */
    @Test
    void cliPushesUtf16BodyAndPrintsParseErrors() throws Exception {
        byte[] powerShellBody = encode(StandardCharsets.UTF_16LE, "\uFEFF" + CANONICAL.replace("\n", "\r\n"));

        assertBodyIsNormalized(powerShellBody, List.of(COMMAND_LINE));
        assertThat(push(COMMAND_LINE, toUtf8("m{a=\"1\"}\u00A0 1\n"))).contains("error", "U+00A0 (no-break space)");
    }

    private static void assertBodyIsNormalized(byte[] body, List<String> transports) throws Exception {
        assertThat(gateway.push(GROUP, CANONICAL).status()).isEqualTo(200);
        String expected = scrapeWithoutPushTimes();
        assertThat(expected).contains("Größe des Backups.\n", "backup_seconds_bucket");

        for (String transport : transports) {
            gateway.delete(GROUP);
            assertThat(push(transport, body)).as(transport).doesNotContain("error");
            assertThat(scrapeWithoutPushTimes()).as(transport).isEqualTo(expected);
        }
    }

    static Stream<Arguments> malformedBodies() {
        Map<String, String> causes = new LinkedHashMap<>();
        causes.put("# TYPE m gaugem 1", "--data-binary keeps them");
        causes.put("backup_ok 1backup_seconds 12", "--data-binary keeps them");
        causes.put("m{disk=\"a\"} 0,000000e+00\n", "the decimal separator is a point, not a comma");
        causes.put("m{a=\"1\"}\u00A0 1\n", "U+00A0 (no-break space)");
        causes.put("\"m 3.14\" \r\n", "which echo in cmd.exe keeps; leave them out");
        causes.put("-e m 3.14\n", "echo takes no options in sh; use printf");
        causes.put("a 1\\n\n", "where a line should end; printf");
        causes.put("-en a 1\n", "echo takes no options in sh; use printf");
        causes.put("gr\u00F6\u00DFe 5\n", "plain names consist of letters");
        causes.put("a 1\\nb 2\n", "where a line should end; printf");
        return causes.entrySet().stream().map(each -> arguments(each.getKey(), each.getValue()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("malformedBodies")
    void rejectsMalformedBodyWithRootCause(String body, String cause) throws Exception {
        for (String transport : HTTP_TRANSPORTS) {
            assertThat(push(transport, toUtf8(body))).as(transport).contains("error", cause);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("malformedBodies")
    void cliReportsRootCauseOfMalformedBody(String body, String cause) throws Exception {
        assertThat(push(COMMAND_LINE, toUtf8(body))).contains("error", cause);
    }

    /** Pushes a body over the given transport, and returns the node's response or the client's output. */
    private static String push(String transport, byte[] body) throws Exception {
        Files.write(file, body);
        return switch (transport) {
            case "text" -> gateway.push(GROUP, "text/plain", body).text();
            case "gzip" ->
                ClientTools.runShell(
                                ClientSettings.ofPlainHttp(gateway.url()),
                                "gzip -c '" + file
                                        + "' | curl -sS -X PUT -H 'Content-Encoding: gzip' --data-binary @- $URL/metrics"
                                        + GROUP)
                        .output();
            case "several" ->
                gateway.post(
                                "/api/v2/push",
                                "application/json",
                                "{\"pushes\":[{\"method\":\"PUT\",\"labels\":{\"job\":\"" + JOB
                                        + "\"},\"body_base64\":\""
                                        + Base64.getEncoder().encodeToString(body) + "\"}]}")
                        .text();
            case COMMAND_LINE ->
                cluster.cli()
                        .run("push", "--job", JOB, "--replace", file.toString())
                        .out();
            default -> throw new IllegalArgumentException(transport);
        };
    }

    private static String scrapeWithoutPushTimes() throws Exception {
        return gateway.scrapePushed()
                .text()
                .lines()
                .filter(line -> !line.contains("push_"))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static byte[] toUtf8(String text) {
        return encode(StandardCharsets.UTF_8, text);
    }

    private static byte[] encode(Charset charset, String text) {
        return text.getBytes(charset);
    }
}
