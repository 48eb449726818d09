package dev.quorumgate.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: clients observe the same behavior as with the Pushgateway.
 *
 * <p>Method: the requests in {@code examples.txt} are sent over real HTTP. After each example, the complete scrape must
 * match the expected lines.
 *
 * <p>The query API, the wipe endpoint, {@code /-/quit}, the web configuration and UTF-8 names have separate tests.
 */
class ExamplesTest {
    private static final Pattern ROW = Pattern.compile("(\\d+)( \\[(\\w+)])?  (.*)");
    private static final Pattern REQUEST = Pattern.compile("([A-Z]+) (\\S+)( \\| .*?| \\|)? => (\\d+)(.*)");
    private static final Pattern TIME = Pattern.compile("push_(failure_)?time_seconds(\\{.*}) (\\S+)");

    private static final String INCONSISTENT = "pushed metrics are invalid or inconsistent with existing metrics: ";
    private static final String UNPARSABLE = "text format parsing error in line ";

    private static final Map<String, byte[]> BODIES = buildNamedBodies();

    private static TestServer checked;
    private static TestServer unchecked;

    /**
     * One example from {@code examples.txt}: requests with their expected responses, and the expected scrape
     * afterwards.
     */
    record Example(int number, String tag, String title, List<String> requests, List<String> expectedScrape) {
        @Override
        public String toString() {
            return number + (tag.isEmpty() ? "" : " [" + tag + "]") + ": " + title;
        }
    }

    @BeforeAll
    static void start() throws IOException {
        checked = TestServer.builder().start();
        unchecked = TestServer.builder().disableConsistencyCheck().start();
    }

    @AfterAll
    static void stop() {
        checked.close();
        unchecked.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("examples")
    void matchesRecordedPushgatewayBehavior(Example example) throws IOException {
        TestServer server = example.tag.equals("unchecked") ? unchecked : checked;
        server.log.clear();

        for (String request : example.requests) {
            sendAndAssertResponse(server, request);
        }

        String scrape = server.get("/metrics?collect[]=pushed").text();
        assertThat(normalizeScrape(scrape)).as("scrape: %s", scrape).isEqualTo(example.expectedScrape);
    }

    @Test
    void coversAllExampleNumbersExceptKnownExclusions() throws IOException {
        List<Integer> excluded = List.of(94, 95, 96, 97, 98, 100, 103);

        assertThat(examples().map(Example::number))
                .containsExactlyElementsOf(IntStream.rangeClosed(1, 106)
                        .boxed()
                        .filter(number -> !excluded.contains(number))
                        .toList());
    }

    static Stream<Example> examples() throws IOException {
        try (InputStream in = ExamplesTest.class.getResourceAsStream("examples.txt")) {
            String table = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return Stream.of(table.split("\n\n"))
                    .map(paragraph -> Arrays.asList(paragraph.split("\n")))
                    .filter(lines -> ROW.matcher(lines.get(0)).matches())
                    .map(ExamplesTest::parseExample);
        }
    }

    private static Example parseExample(List<String> lines) {
        Matcher head = ROW.matcher(lines.get(0));
        assertThat(head.matches()).as(lines.get(0)).isTrue();
        List<String> requests = new ArrayList<>();
        List<String> expectedScrape = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            (REQUEST.matcher(line).matches() ? requests : expectedScrape).add(line);
        }
        assertThat(requests).as(lines.get(0)).isNotEmpty();
        String tag = head.group(3) == null ? "" : head.group(3);
        return new Example(Integer.parseInt(head.group(1)), tag, head.group(4), requests, expectedScrape);
    }

    private static void sendAndAssertResponse(TestServer server, String line) throws IOException {
        Matcher request = REQUEST.matcher(line);
        assertThat(request.matches()).as(line).isTrue();
        List<String> sent = splitColumns(request.group(3));
        byte[] body = sent.isEmpty() ? new byte[0] : parseBody(sent.get(0));
        String[] headers = sent.stream().skip(1).toArray(String[]::new);
        List<String> expected = splitColumns(" |" + (request.group(5).startsWith(" |") ? " " : "") + request.group(5));

        Reply reply = server.request(request.group(1), request.group(2), body, headers);

        assertThat(reply.status()).as("%s\n%s", line, reply).isEqualTo(Integer.parseInt(request.group(4)));
        assertThat(reply.text()).as(line).matches(expectedBodyPattern(expected.get(0), reply.status()));
        for (String header : expected.subList(1, expected.size())) {
            String[] parts = header.split(": ", 2);
            assertThat(reply.header(parts[0])).as(parts[0]).isEqualTo(parts[1]);
        }
        if (reply.status() >= 400) {
            assertThat(reply.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
            assertThat(reply.header("X-Content-Type-Options")).isEqualTo("nosniff");
        }
    }

    /** Splits part of a request line into its pipe-separated columns. */
    private static List<String> splitColumns(String text) {
        return text == null
                ? List.of()
                : Stream.of(text.substring(2).split(" \\|(?= |$)", -1))
                        .map(column -> column.startsWith(" ") ? column.substring(1) : column)
                        .toList();
    }

    private static byte[] parseBody(String column) {
        if (BODIES.containsKey(column)) {
            return BODIES.get(column);
        }
        assertThat(column).doesNotStartWith("<");
        String text = column.replace("\\\\", "\0")
                .replace("\\n", "\n")
                .replace("\\r", "\r")
                .replace("\0", "\\");
        return Bytes.utf8(text);
    }

    /**
     * Builds the pattern for an expected response body. An error body ends with a newline, and may have additional
     * explanatory lines.
     */
    private static Pattern expectedBodyPattern(String column, int status) {
        String expanded = column.replaceFirst("^P", INCONSISTENT)
                .replaceFirst("^T(\\d+)", UNPARSABLE + "$1: ")
                .replaceFirst("^T…", UNPARSABLE + "…");
        String pattern = Stream.of(expanded.split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        return Pattern.compile(pattern + (status >= 400 ? "(\n.*)?\n" : ""), Pattern.DOTALL);
    }

    /** Converts a scrape to the notation of {@code examples.txt}, which replaces push times with command numbers. */
    private static List<String> normalizeScrape(String scrape) {
        List<String> lines = new ArrayList<>();
        Map<String, Map<String, String>> times = new LinkedHashMap<>();
        for (String line : scrape.lines().toList()) {
            Matcher time = TIME.matcher(line);
            if (time.matches()) {
                times.computeIfAbsent(time.group(2), labels -> new TreeMap<>())
                        .put(time.group(1) == null ? "pushed" : "failed", toCommandNumber(time.group(3)));
            } else if (!line.matches("# (HELP|TYPE) push_(failure_)?time_seconds .*")) {
                lines.add(line);
            }
        }
        times.forEach((labels, time) ->
                lines.add(labels + " pushed=" + time.get("pushed") + " failed=" + time.get("failed")));
        return lines;
    }

    private static String toCommandNumber(String seconds) {
        double value = Double.parseDouble(seconds);
        return Long.toString(value == 0 ? 0 : (long) value - MemoryLog.FIRST_SECONDS + 1);
    }

    private static Map<String, byte[]> buildNamedBodies() {
        byte[] text = Bytes.utf8("m 1\n");
        byte[] gzip = Bytes.gzip(text);
        MetricFamily counter = counter("c", 5).build();
        MetricFamily gauge = MetricFamily.newBuilder()
                .setName("c")
                .setType(MetricType.GAUGE)
                .addMetric(Metric.newBuilder().setGauge(Gauge.newBuilder().setValue(6)))
                .build();
        byte[] delimited = Bytes.encodeDelimited(counter);
        MetricFamily.Builder timestamped = counter("c", 5);
        timestamped.getMetricBuilder(0).setTimestampMs(0);
        return Map.of(
                "<gzip>", gzip,
                "<gzip, last three bytes missing>", Arrays.copyOf(gzip, gzip.length - 3),
                "<snappy>", Bytes.snappy(text),
                "<counter c>", delimited,
                "<counter c, last two bytes missing>", Arrays.copyOf(delimited, delimited.length - 2),
                "<counter c, gauge c>", Bytes.encodeDelimited(counter, gauge),
                "<counter c with timestamp 0>", Bytes.encodeDelimited(timestamped.build()),
                "<counter 1 x>", Bytes.encodeDelimited(counter("1 x", 5).build()),
                "<counter without a name>", Bytes.encodeDelimited(counter("", 5).build()),
                "<gauge with a counter inside>",
                        Bytes.encodeDelimited(
                                counter.toBuilder().setType(MetricType.GAUGE).build()));
    }

    private static MetricFamily.Builder counter(String name, double value) {
        return MetricFamily.newBuilder()
                .setName(name)
                .setType(MetricType.COUNTER)
                .addMetric(Metric.newBuilder().setCounter(Counter.newBuilder().setValue(value)));
    }
}
