package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientAccess;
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
class SavedTextTest {
    private static final String JOB = "saved";
    private static final String GROUP = "/job/" + JOB;
    private static final List<String> OVER_HTTP = List.of("text", "gzip", "several");
    private static final String COMMAND_LINE = "command line";
    private static final String CLEAN = """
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
    static void start(TestRun run) throws Exception {
        cluster = run.cluster().nodes(1).start();
        gateway = cluster.leader().gateway();
        file = run.directory("body").resolve("body.prom");
    }

    static Stream<Arguments> saved() {
        String windows = CLEAN.replace("\n", "\r\n");
        return Stream.of(
                arguments("no line feed at the end", bytes(CLEAN.strip())),
                arguments("line ends of Windows", bytes(windows)),
                arguments("line ends of old Macs", bytes(CLEAN.replace('\n', '\r'))),
                arguments("two kinds of line ends", bytes(CLEAN.replaceFirst("\n", "\r\n"))),
                arguments("blanks behind each line", bytes(CLEAN.replace("\n", " \t\n"))),
                arguments("empty lines", bytes("\n" + CLEAN.replace("\n", "\n  \n") + "\n\n")),
                arguments("a byte order mark", bytes("\uFEFF" + windows)),
                arguments("UTF-16, as > in PowerShell writes it", in(StandardCharsets.UTF_16LE, "\uFEFF" + windows)),
                arguments("UTF-16, big-endian", in(StandardCharsets.UTF_16BE, "\uFEFF" + CLEAN)),
                arguments("UTF-16 without a mark", in(StandardCharsets.UTF_16LE, CLEAN)),
                arguments(
                        "TYPE behind the samples",
                        bytes(CLEAN.replace("# TYPE backup_seconds histogram\n", "")
                                + "# TYPE backup_seconds histogram\n")),
                arguments(
                        "a loop that repeats HELP and TYPE",
                        bytes(CLEAN.replace("backup_size_bytes{disk=\"b\"}", """
                                # HELP backup_size_bytes Size.
                                # TYPE backup_size_bytes gauge
                                backup_size_bytes{disk="b"}"""))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("saved")
    void storesTheCleanForm(String name, byte[] body) throws Exception {
        assertStoresTheCleanForm(body, OVER_HTTP);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("saved")
    void theCommandLineStoresTheCleanForm(String name, byte[] body) throws Exception {
        assertStoresTheCleanForm(body, List.of(COMMAND_LINE));
    }

    /**
     * Checks only two bodies through the CLI. Each command starts a JVM, so the remaining CLI cases are tagged
     * {@code long}.
     */
    @Test
    void theCommandLinePassesOnTheBodyAndTheCause() throws Exception {
        byte[] ofPowerShell = in(StandardCharsets.UTF_16LE, "\uFEFF" + CLEAN.replace("\n", "\r\n"));

        assertStoresTheCleanForm(ofPowerShell, List.of(COMMAND_LINE));
        assertThat(push(COMMAND_LINE, bytes("m{a=\"1\"}\u00A0 1\n"))).contains("error", "U+00A0 (no-break space)");
    }

    private static void assertStoresTheCleanForm(byte[] body, List<String> ways) throws Exception {
        assertThat(gateway.push(GROUP, CLEAN).status()).isEqualTo(200);
        String clean = shown();
        assertThat(clean).contains("Größe des Backups.\n", "backup_seconds_bucket");

        for (String way : ways) {
            gateway.delete(GROUP);
            assertThat(push(way, body)).as(way).doesNotContain("error");
            assertThat(shown()).as(way).isEqualTo(clean);
        }
    }

    static Stream<Arguments> misunderstood() {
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
    @MethodSource("misunderstood")
    void isRefusedWithTheRealCause(String body, String cause) throws Exception {
        for (String way : OVER_HTTP) {
            assertThat(push(way, bytes(body))).as(way).contains("error", cause);
        }
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("misunderstood")
    void theCommandLineReportsTheRealCause(String body, String cause) throws Exception {
        assertThat(push(COMMAND_LINE, bytes(body))).contains("error", cause);
    }

    /** Pushes a body over the given transport, and returns the node's response or the client's output. */
    private static String push(String way, byte[] body) throws Exception {
        Files.write(file, body);
        return switch (way) {
            case "text" -> gateway.push(GROUP, "text/plain", body).text();
            case "gzip" ->
                ClientTools.shell(
                                ClientAccess.plain(gateway.url()),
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
            default -> throw new IllegalArgumentException(way);
        };
    }

    private static String shown() throws Exception {
        return gateway.scrapePushed()
                .text()
                .lines()
                .filter(line -> !line.contains("push_"))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static byte[] bytes(String text) {
        return in(StandardCharsets.UTF_8, text);
    }

    private static byte[] in(Charset charset, String text) {
        return text.getBytes(charset);
    }
}
