package dev.quorumgate.metrics.parse.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.parse.protobuf.ProtobufParser;
import dev.quorumgate.metrics.parse.protobuf.ProtobufParserTest;
import dev.quorumgate.proto.client.MetricType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a parse error shows its position and suggests a fix, using bodies with common errors.
 * {@link TextParserTest} covers the first line of each message.
 */
class ParseErrorMessagesTest {
    static Stream<Arguments> errorPositions() {
        return Stream.of(
                arguments("m{a=\"b\"} x\n", "line 1, column 10: m{a=\"b\"} x\n                            ^"),
                arguments("a 1\n\tb\t1,5\n", "line 2, column 4: \\tb\\t1,5\n                       ^"),
                arguments("m{a=\"é😀\"} 1é\n", "line 1, column 11: m{a=\"é😀\"} 1é\n                             ^"),
                arguments("m 1\0\n", "line 1, column 3: m 1\\x00\n                    ^"),
                arguments(
                        "m{a=\"" + "v".repeat(100) + "\"} x" + "y".repeat(1000) + "\n",
                        "line 1, column 109: …" + "v".repeat(67) + "\"} x" + "y".repeat(39) + "…\n" + " ".repeat(91)
                                + "^"),
                arguments("# TYPE m gauges\n", "line 1, column 10: # TYPE m gauges\n                            ^"),
                arguments("m", "line 1, column 2: m\n                   ^"));
    }

    @ParameterizedTest
    @MethodSource("errorPositions")
    void showsErrorLineAndColumn(String body, String expected) {
        assertThat(errorMessageFor(body)).contains("\n" + expected);
    }

    static Stream<Arguments> commonErrors() {
        return Stream.of(
                arguments("curl -d @file, comments first", "# TYPE m gaugem 1", ErrorHints.COMMENT_ONLY_BODY.text()),
                arguments("curl -d @file", "backup_ok 1backup_seconds 12", "--data-binary keeps them"),
                arguments("echo with \\n", "a 1\\nb 2\n", "the two characters \\n where a line should end; printf"),
                arguments("echo -e in sh", "-e m 1\n", "use printf 'NAME VALUE\\n'"),
                arguments("echo with quotes in cmd.exe", "\"m 1\" \r\n", "leave them out: echo NAME VALUE"),
                arguments("echo with \\n behind a comment", "# HELP a x\\n# TYPE a gauge\\na 1\n", "printf"),
                arguments("echo with \\n behind a type", "# TYPE a gauge\\na 1\nb 1\n", "printf"),
                arguments("single quotes in cmd.exe", "'m 1'\r\n", "leave them out: echo NAME VALUE"),
                arguments("quotes around labels in cmd.exe", "\"m{a=\"b\"} 1\"\r\n", "leave them out: echo NAME VALUE"),
                arguments("a no-break space behind the value", "m 1\u00C2\u00A0\n", "U+00A0 (no-break space)"),
                arguments("a no-break space", "m{a=\"1\"}\u00C2\u00A0 1\n", "U+00A0 (no-break space)"),
                arguments(
                        "a no-break space in a comment", "# TYPE\u00C2\u00A0m gauge\nm 1\n", "U+00A0 (no-break space)"),
                arguments("typographic quotes", "m{a=\u201C1\u201D} 1é\n", "write a plain double quote instead"),
                arguments("a typographic minus", "m \u22121\n", "write a plain minus sign instead"),
                arguments("single quotes in the shell", "m $VALUE\n", "does not expand variables inside single quotes"),
                arguments("an empty variable", "m \n", "was a shell variable empty?"),
                arguments("quotes that the shell took", "m{a=b} 1\n", ErrorHints.LABEL_VALUE.text()),
                arguments("a comma", "m 1,5\n", "the decimal separator is a point"),
                arguments("a comma before an exponent", "m 0,000000e+00\n", "the decimal separator is a point"),
                arguments(
                        "a comma with two meanings",
                        "m 412,870\n",
                        "if the comma separates thousands, write 412870; if it is a decimal comma, write 412.870"),
                arguments("a comma after zero", "m 0,870\n", "the decimal separator is a point, not a comma"),
                arguments("a comma after four digits", "m 1412,870\n", "the decimal separator is a point, not a comma"),
                arguments("millions", "m 1,412,870\n", "no thousands separators"),
                arguments("thousands in English", "m -1,412.87\n", "write -1412.87"),
                arguments("thousands in German", "m 1.412,870\n", "write 1412.870"),
                arguments("millions in German", "m 1.412.870\n", "write 1412870"),
                arguments("thousands in Switzerland", "m 412'870\n", "write 412870"),
                arguments("thousands in French", "m 412\u202F870,5\n", "write 412870.5"),
                arguments("lakhs", "m 4,12,870\n", "write 412870"),
                arguments("a unit", "m 5ms\n", "without a unit"),
                arguments("a quoted number", "m \"1\"\n", "numbers must not be quoted"),
                arguments("a dash in a name", "m-n 1\n", ErrorHints.PLAIN_NAMES.text()),
                arguments("a name of UTF-8", "{\"m.n\"} 1\n", ErrorHints.PLAIN_NAMES.text()),
                arguments("a comment behind a value", "m 1 # c\n", ErrorHints.NO_TIMESTAMP.text()),
                arguments("gzip", "\u001f\u008b\b\0\n", "Content-Encoding: gzip"),
                arguments("the name of a file", "@metrics.txt\n", "--data-binary @FILE"),
                arguments("JSON", "[]\n", "a line is NAME VALUE"),
                arguments("a label twice", "m{a=\"1\",b=\"2\",a=\"3\"} 1\n", "the label \"a\" occurs twice"),
                arguments("an open quote", "m{a=\"1} 1\n", "a closing quote is missing"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("commonErrors")
    void suggestsFixForCommonErrors(String error, String body, String expected) {
        String message = errorMessageFor(body);

        assertThat(message.lines()).hasSize(4);
        assertThat(message.lines().skip(3).findFirst().orElseThrow()).contains(expected);
        assertThat(message.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(600);
    }

    @Test
    void identifiesInvalidMetricInProtobufBody() {
        byte[] body = ProtobufParserTest.encodeDelimited(List.of(
                ProtobufParserTest.family("a", MetricType.GAUGE, ProtobufParserTest.gauge(1)),
                ProtobufParserTest.family(
                        "b", MetricType.GAUGE, ProtobufParserTest.gauge(1), ProtobufParserTest.gauge(2, "", "1"))));

        assertThatThrownBy(() -> ProtobufParser.parse(body, body.length, ParserMemory.UNCOUNTED))
                .hasMessage("invalid label name \"\" of metric \"b\"\nmessage 2 (\"b\"), metric 2, before byte "
                        + (body.length - 11) + " of the decoded body");
    }

    /**
     * Returns the parse error message for a body. Characters from U+0080 to U+00FF stand for single bytes, unless the
     * body contains "é" or a character above U+00FF.
     */
    private static String errorMessageFor(String body) {
        boolean utf8 = body.codePoints().anyMatch(c -> c > 0xFF) || body.contains("é");
        byte[] bytes = body.getBytes(utf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
        try {
            TextParser.parse(bytes, bytes.length, NameRules.LEGACY, ParserMemory.UNCOUNTED);
            throw new AssertionError("accepted");
        } catch (MalformedPushException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
