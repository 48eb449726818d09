package dev.quorumgate.metrics.parse.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.metrics.format.FamilyFormatter;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.PushedFamily;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the text format is parsed as Pushgateway 1.11 parses it.
 *
 * <p>Each rule of the Pushgateway's parser has at least one case, with expected results recorded from Pushgateway
 * 1.11.2. Cases with the same number cover the same rule. The prefix "we" marks an intentional difference.
 */
class TextParserTest {
    static Stream<Arguments> validBodies() {
        return Stream.of(
                valid("1: nothing", ""),
                valid("1: an empty line", "\n"),
                valid("1: blanks without a line end", "   "),
                valid("1: blanks before a sample", " \t m 1\n", "untyped m{} 1"),
                valid("3: CR in a comment", "# EOF\r\n"),
                valid("we: 2: no line end", "# TYPE m gauge\nm 1", "gauge m{} 1"),
                valid("we: 2: a comment without line end", "m 1\n#", "untyped m{} 1"),
                valid(
                        "we: 3: line ends of Windows",
                        "# HELP m x\r\n# TYPE m gauge\r\n\r\nm{a=\"b\"} 1\r\n",
                        "help m: x",
                        "gauge m{a=\"b\"} 1"),
                valid("we: 3: CR behind a timestamp", "m 1 2\r\n", "untyped m{} 1 timestamped"),
                valid(
                        "we: blanks behind everything",
                        "# HELP m x \t\n# TYPE m gauge \n \t\nm 1 \t \n",
                        "help m: x",
                        "gauge m{} 1"),
                valid("4: a no-break space after HELP", "# HELP\u00C2\u00A0m x\nm 1\n", "untyped m{} 1"),
                valid("4: only no-break spaces", "#\u00C2\u00A0HELP\u00C2\u00A0m\nm 1\n", "untyped m{} 1"),
                valid("4: no blank before the keyword", "#TYPE m gauge\nm 1\n", "gauge m{} 1"),
                valid("4: keywords are case-sensitive", "# type m gauge\nm 1\n", "untyped m{} 1"),
                valid("4: a keyword alone", "# TYPE\n# HELP\nm 1\n", "untyped m{} 1"),
                valid("4: free text, UNIT and EOF", "# free\n# UNIT m s\n#\n# EOF\nm 1\n", "untyped m{} 1"),
                valid("7: a name alone", "# TYPE m\n# HELP m\nm 1\n", "untyped m{} 1"),
                valid("7: a quoted name alone, whatever it is", "# HELP \"m n\"\n"),
                valid(
                        "8: an empty help before a real one",
                        "# HELP m \n# HELP m x\nm 1\n",
                        "help m: x",
                        "untyped m{} 1"),
                valid(
                        "8: a help text makes the family",
                        "# HELP m \\n\nn 1\nm 2\n",
                        "help m: \n",
                        "untyped m{} 2",
                        "untyped n{} 1"),
                valid("9: escapes in help", "# HELP m a\\\\b\\nc\\\"d\nm 1\n", "help m: a\\b\nc\"d", "untyped m{} 1"),
                valid(
                        "we: 20: a path of Windows has no line feeds in it",
                        "m{path=\"C:\\new\\table\"} 1\n",
                        "untyped m{path=\"C:\\\\new\\\\table\"} 1"),
                valid("we: a mark where files were joined", "m 1\n\uFEFFn 2\n", "untyped m{} 1", "untyped n{} 2"),
                valid("9: help after samples", "m 1\n# HELP m late\n", "help m: late", "untyped m{} 1"),
                valid("9: quotes in help", "# HELP m \"x\"\nm 1\n", "help m: \"x\"", "untyped m{} 1"),
                valid(
                        "we: 9: the first help counts",
                        "# HELP m x\nm{a=\"1\"} 1\n# HELP m y\nm{a=\"2\"} 2\n",
                        "help m: x",
                        "untyped m{a=\"1\"} 1",
                        "untyped m{a=\"2\"} 2"),
                valid(
                        "we: 10: types of OpenMetrics",
                        "# TYPE a info\na 1\n# TYPE b stateset\nb 1\n# TYPE c unknown\nc 1\n",
                        "gauge a{} 1",
                        "gauge b{} 1",
                        "untyped c{} 1"),
                valid(
                        "we: 11: a type for each sample",
                        "# TYPE m counter\nm{a=\"1\"} 1\n# TYPE m counter\nm{a=\"2\"} 2\n",
                        "counter m{a=\"1\"} 1",
                        "counter m{a=\"2\"} 2"),
                valid(
                        "we: 11: a type behind the samples",
                        "m 1\n# TYPE m gauge\nm{a=\"b\"} 2\n",
                        "gauge m{} 1",
                        "gauge m{a=\"b\"} 2"),
                valid(
                        "we: 11: untyped states no type",
                        "# TYPE m untyped\n# TYPE m gauge\n# TYPE m untyped\nm 1\n",
                        "gauge m{} 1"),
                valid(
                        "we: 7: free text that begins with HELP",
                        "# HELP m-x y\n#TYPE of machine\nm 1\n",
                        "untyped m{} 1"),
                valid(
                        "we: 9, 20: a backslash that escapes nothing is itself",
                        "# HELP m In C:\\temp\\\nm{a=\"C:\\temp\\x\"} 1\n",
                        "help m: In C:\\temp\\",
                        "untyped m{a=\"C:\\\\temp\\\\x\"} 1"),
                valid(
                        "we: 11: the type of a summary behind its samples",
                        "s{quantile=\"0.5\"} 1\ns_sum 2\n# TYPE s summary\ns_count 3\n",
                        "summary s{} count=3 sum=2 0.5:1"),
                valid("10: types in any case", "# TYPE m GAUGE\nm 1\n", "gauge m{} 1"),
                valid("10: a backslash in a type", "# TYPE m gau\\ge\nm 1\n", "gauge m{} 1"),
                valid("10: blanks before the type", "#\tTYPE\tm \tcounter\nm 1\n", "counter m{} 1"),
                valid(
                        "12: help of a part is help of the base",
                        "# TYPE h histogram\n# HELP h_count x\nh_count 1\n",
                        "help h: x",
                        "histogram h{} count=1"),
                valid(
                        "13: families interleaved",
                        "a 1\nb 2\na{x=\"1\"} 3\n",
                        "untyped a{} 1",
                        "untyped a{x=\"1\"} 3",
                        "untyped b{} 2"),
                valid("13: a family without samples", "# TYPE m gauge\n# HELP m x\n"),
                valid("14: colons in metric names", ":a:b 1\n", "untyped :a:b{} 1"),
                valid("14: no blank before the value", "m{a=\"b\"}1\nn+1\n", "untyped m{a=\"b\"} 1", "untyped n{} 1"),
                valid("16: blanks everywhere", "m\t{ a\t= \"b\" , c=\t\"d\" , } \t1\n", "untyped m{a=\"b\",c=\"d\"} 1"),
                valid("17: empty braces", "m{} 1\nn{ } 1\n", "untyped m{} 1", "untyped n{} 1"),
                valid("19: other names with underscores", "m{__x=\"y\"} 1\n", "untyped m{__x=\"y\"} 1"),
                valid("20: escapes in values", "m{a=\"\\\\ \\\" \\n\"} 1\n", "untyped m{a=\"\\\\ \\\" \\n\"} 1"),
                valid("20: tabs and NUL in values", "m{a=\"\t\0\"} 1\n", "untyped m{a=\"\t\0\"} 1"),
                valid(
                        "20: UTF-8 in values",
                        "m{a=\"\u00E9\uD83D\uDE00\"} 1\n",
                        "untyped m{a=\"\u00E9\uD83D\uDE00\"} 1"),
                valid("22: an empty value", "m{a=\"\"} 1\n", "untyped m{a=\"\"} 1"),
                valid("23: the same sample twice", "m 1\nm 2\n", "untyped m{} 1", "untyped m{} 2"),
                valid(
                        "24: numbers",
                        "m .5\nm 5.\nm 012\nm -INF\nm infinity\nm nAn\nm 1e-999\n",
                        "untyped m{} 0.5",
                        "untyped m{} 5",
                        "untyped m{} 12",
                        "untyped m{} -Inf",
                        "untyped m{} +Inf",
                        "untyped m{} NaN",
                        "untyped m{} 0"),
                valid("we: 25: NaN with a sign", "m -nan\nm +NaN\n", "untyped m{} NaN", "untyped m{} NaN"),
                valid(
                        "26: timestamps",
                        "m 1 1234\nm 1 +1\nm 1\t-9223372036854775808\nm 1 0\nm 2\n",
                        "untyped m{} 1 timestamped",
                        "untyped m{} 1 timestamped",
                        "untyped m{} 1 timestamped",
                        "untyped m{} 1 timestamped",
                        "untyped m{} 2"),
                valid(
                        "27: parts without a type", "h_bucket{le=\"1\"} 1\nh_count 1\n",
                        "untyped h_bucket{le=\"1\"} 1", "untyped h_count{} 1"),
                valid(
                        "we: 27: the type after the first bucket",
                        "h_bucket{le=\"1\"} 1\n# TYPE h histogram\nh_count 1\n",
                        "histogram h{} count=1 1:1"),
                valid(
                        "28: s_bucket is no part of a summary", "# TYPE s summary\ns_bucket 1\ns_sum 2\n",
                        "summary s{} sum=2", "untyped s_bucket{} 1"),
                valid(
                        "28: an exact name goes first", "# TYPE h_sum gauge\n# TYPE h histogram\nh_sum 1\nh_count 2\n",
                        "gauge h_sum{} 1", "histogram h{} count=2"),
                valid(
                        "28: a part of a part is none", "# TYPE h histogram\nh_sum 1\nh_sum_count 2\n",
                        "histogram h{} sum=1", "untyped h_sum_count{} 2"),
                valid(
                        "28: a suffix alone is a name", "_sum 1\n# TYPE _count summary\n_count_sum 1\n",
                        "untyped _sum{} 1", "summary _count{} sum=1"),
                valid(
                        "29: labels in any order make one metric",
                        "# TYPE h histogram\nh_bucket{b=\"1\",a=\"2\",le=\"3\"} 1\nh_count{a=\"2\",b=\"1\"} 5\n",
                        "histogram h{b=\"1\",a=\"2\"} count=5 3:1"),
                valid(
                        "29: metrics interleaved",
                        "# TYPE s summary\ns_sum{a=\"1\"} 1\ns_sum{a=\"2\"} 2\ns_count{a=\"1\"} 3\ns_sum 4\n",
                        "summary s{a=\"1\"} count=3 sum=1",
                        "summary s{a=\"2\"} sum=2",
                        "summary s{} sum=4"),
                valid(
                        "29: le and quantile are ordinary elsewhere",
                        "m{le=\"x\",quantile=\"y\"} 1\n",
                        "untyped m{le=\"x\",quantile=\"y\"} 1"),
                valid("29: le on a sum is dropped", "# TYPE h histogram\nh_sum{le=\"1\"} 2\n", "histogram h{} sum=2"),
                valid(
                        "30: a summary",
                        "# TYPE s summary\ns{quantile=\"0.9\"} 1\ns{quantile=\"0.5\"} NaN\ns_sum -4\ns_count 3.7\n",
                        "summary s{} count=3 sum=-4 0.9:1 0.5:NaN"),
                valid("30: a summary of nothing", "# TYPE s summary\ns 1\n", "summary s{}"),
                valid(
                        "31: a histogram",
                        "# TYPE h histogram\nh_bucket{le=\"+Inf\"} 3\nh_bucket{le=\"1.0\"} 1\nh_count 3\nh_sum 1.5\n",
                        "histogram h{} count=3 sum=1.5 +Inf:3 1:1"),
                valid("31: a histogram of nothing", "# TYPE h histogram\nh 1\nh_bucket -1\n", "histogram h{}"),
                valid("31: a bucket under the bare name", "# TYPE h histogram\nh{le=\"1\"} 2\n", "histogram h{} 1:2"),
                valid(
                        "32: sum and count twice",
                        "# TYPE h histogram\nh_sum 1\nh_sum 2\nh_count 3.5\nh_count 4\n",
                        "histogram h{} count=4 sum=2"),
                valid(
                        "33: a histogram of floats",
                        "# TYPE h histogram\nh_count 3\nh_bucket{le=\"1\"} 2.5\n",
                        "histogram h{} floatCount=3 1:float 2.5"),
                valid(
                        "33: a histogram of floats without a count",
                        "# TYPE h histogram\nh_bucket{le=\"1\"} 2.5\n",
                        "histogram h{} floatCount=0 1:float 2.5"),
                valid(
                        "33: a count of -0 is 0",
                        "# TYPE h histogram\nh_bucket{le=\"1\"} -0\nh_bucket{le=\"2\"} 0.5\nh_count -0\n",
                        "histogram h{} floatCount=0 1:float 0 2:float 0.5"),
                valid(
                        "33: counts beyond 64 bits are floats",
                        "# TYPE h histogram\nh_count 18446744073709551616\n",
                        "histogram h{} floatCount=1.8446744073709552e+19"),
                valid(
                        "33: counts of 64 bits",
                        "# TYPE h histogram\nh_count 9223372036854775808\n",
                        "histogram h{} count=9223372036854775808"),
                valid("33: negative zero is a count", "# TYPE h histogram\nh_count -0\n", "histogram h{} count=0"),
                valid(
                        "34: gauge histograms",
                                "# TYPE h gauge_histogram\nh_count 1\n# TYPE i GaugeHistogram\ni_bucket{le=\"1\"} 1\n",
                        "gauge_histogram h{} count=1", "gauge_histogram i{} 1:1"),
                valid("35: a negative counter", "# TYPE m counter\nm -1\n", "counter m{} -1"),
                valid(
                        "36: a quoted name",
                        "\"m\" 1\n\"n\"2\n\"o\"{a=\"b\"} 3\n",
                        "untyped m{} 1",
                        "untyped n{} 2",
                        "untyped o{a=\"b\"} 3"),
                valid(
                        "36: the name inside the braces",
                        "{\"m\",a=\"b\"} 1\n{a=\"c\",\"m\"} 2\n{ \"m\" , } 3\n{m} 4\n",
                        "untyped m{a=\"b\"} 1",
                        "untyped m{a=\"c\"} 2",
                        "untyped m{} 3",
                        "untyped m{} 4"),
                valid("36: a quoted label name", "m{\"a\"=\"b\"} 1\n", "untyped m{a=\"b\"} 1"),
                valid(
                        "36: le on either side of the name inside the braces",
                        "# TYPE h histogram\n{\"h_bucket\",le=\"1\"} 1\n{le=\"2\",a=\"b\",\"h_bucket\"} 2\n",
                        "histogram h{} 1:1",
                        "histogram h{a=\"b\"} 2:2"),
                valid(
                        "38: quoted names in comments",
                        "# TYPE \"m\" gauge\n# HELP \"m\" x\nm 1\n",
                        "help m: x",
                        "gauge m{} 1"),
                valid(
                        "OpenMetrics: no suffix is taken off",
                        "# TYPE m counter\nm_total 1\n# EOF\n",
                        "untyped m_total{} 1"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("validBodies")
    void parsesValidBodiesLikePushgateway(String rule, String body, List<String> expected) throws Exception {
        assertThat(FamilyFormatter.toLines(parse(body, NameRules.LEGACY))).isEqualTo(expected);
        assertThat(FamilyFormatter.toLines(parse(body, NameRules.LEGACY)))
                .as("with cached comments")
                .isEqualTo(expected);
    }

    static Stream<Arguments> invalidBodies() {
        return Stream.of(
                invalid(
                        "2: a single comment without line end",
                        "# TYPE m gaugem 1",
                        1,
                        "unexpected end of input stream"),
                invalid("2: half a label", "m{a=\"b", 1, "label value \"b\" contains unescaped new-line"),
                invalid("2: half an escape", "m{a=\"\\", 1, "label value \"\\\\\" contains unescaped new-line"),
                invalid("3: CR not at the end", "m 1\r 2\n", 1, "expected float as value, got \"1\\r\""),
                invalid("5: a comment behind a sample", "m 1 # c\n", 1, "expected integer as timestamp, got \"#\""),
                invalid("7: a digit first", "# TYPE 1m gauge\n", 1, "invalid metric name in comment"),
                invalid("7: no blank behind a quoted name", "# TYPE \"m\"gauge\n", 1, "invalid metric name in comment"),
                invalid(
                        "11: another TYPE",
                        "# TYPE m gauge\nm 1\n# TYPE m counter\n",
                        3,
                        "second TYPE line for metric name \"m\", or TYPE reported after samples"),
                invalid(
                        "12: TYPE of a part",
                        "# TYPE h histogram\n# TYPE h_count gauge\n",
                        2,
                        "second TYPE line for metric name \"h\", or TYPE reported after samples"),
                invalid("14: a digit first", "1m 1\n", 1, "invalid metric name"),
                invalid("14: a dash in a name", "m-n 1\n", 1, "expected float as value, got \"-n\""),
                invalid("14: a dot in a name", "m.n 1\n", 1, "expected float as value, got \".n\""),
                invalid("17: a comma alone", "m{,} 1\n", 1, "invalid label name for metric \"m\""),
                invalid("17: two commas", "m{a=\"b\",,} 1\n", 1, "invalid label name for metric \"m\""),
                invalid("18: a colon first", "m{:a=\"b\"} 1\n", 1, "invalid label name for metric \"m\""),
                invalid(
                        "18: a dash in a label name",
                        "m{a-b=\"c\"} 1\n",
                        1,
                        "expected '=' after label name, found '-'"),
                invalid("18: two words", "m{a b=\"c\"} 1\n", 1, "expected '=' after label name, found 'b'"),
                invalid("18: a quote", "m{a'=\"c\"} 1\n", 1, "expected '=' after label name, found '\\''"),
                invalid("18: no label", "m{\"n\"} 1\n", 1, "expected '=' after label name, found '}'"),
                invalid("18: a line end", "m{a\n", 1, "expected '=' after label name, found '\\n'"),
                invalid("19: __name__", "m{__name__=\"x\"} 1\n", 1, "label name \"__name__\" is reserved"),
                invalid("20: single quotes", "m{a='b'} 1\n", 1, "expected '\"' at start of label value, found '\\''"),
                invalid("20: a line end", "m{a=\"b\n\"} 1\n", 1, "label value \"b\" contains unescaped new-line"),
                invalid("20: more behind the quote", "m{a=\"b\"c=\"d\"} 1\n", 1, "unexpected end of label value \"b\""),
                invalid("21: a label twice", "m{a=\"b\",a=\"b\"} 1\n", 1, "duplicate label names for metric \"m\""),
                invalid("25: no value", "m\n", 1, "expected float as value, got \"\""),
                invalid("25: no value behind braces", "m{a=\"b\"} \n", 1, "expected float as value, got \"\""),
                invalid("25: hexadecimal", "m 0x1F\n", 1, "expected float as value, got \"0x1F\""),
                invalid("25: underscores", "m 1_000\n", 1, "expected float as value, got \"1_000\""),
                invalid("25: overflow", "m 1e999\n", 1, "expected float as value, got \"1e999\""),
                invalid("26: a fraction", "m 1 1.5\n", 1, "expected integer as timestamp, got \"1.5\""),
                invalid(
                        "26: beyond 64 bits",
                        "m 1 9223372036854775808\n",
                        1,
                        "expected integer as timestamp, got \"9223372036854775808\""),
                invalid("26: more behind the timestamp", "m 1 1 x\\y\n", 1, "spurious string after timestamp: \" xy\""),
                invalid(
                        "29: le of a sum is no float",
                        "# TYPE h histogram\nh_sum{le=\"x\"} 1\n",
                        2,
                        "expected float as value for 'le' label, got \"x\""),
                invalid(
                        "30: quantile is no float",
                        "# TYPE s summary\ns{quantile=\"x\"} 1\n",
                        2,
                        "expected float as value for 'quantile' label, got \"x\""),
                invalid(
                        "31: le is no float",
                        "# TYPE h histogram\nh_bucket{le=\"\"} 1\n",
                        2,
                        "expected float as value for 'le' label, got \"\""),
                invalid(
                        "31: le before the name is no float",
                        "# TYPE h histogram\n{le=\"x\",\"h\"} 1\n",
                        2,
                        "expected float as value for 'le' label, got \"x\""),
                invalid(
                        "33: a negative count",
                        "# TYPE h histogram\nh_count -0.5\n",
                        2,
                        "negative count for histogram \"h\""),
                invalid(
                        "33: a negative bucket",
                        "# TYPE h gauge_histogram\nh_bucket{le=\"1\"} -1\n",
                        2,
                        "negative bucket population for histogram \"h\""),
                invalid("37: a dot in a quoted name", "\"m.n\" 1\n", 1, "invalid metric name \"m.n\""),
                invalid("37: a dot in a name inside braces", "{\"m.n\"} 1\n", 1, "invalid metric name \"m.n\""),
                invalid("37: a dash in a quoted label name", "m{\"a-b\"=\"c\"} 1\n", 1, "invalid label name \"a-b\""),
                invalid(
                        "37: escapes in a quoted name",
                        "\"m\\\\\\\"\\n\" 1\n",
                        1,
                        "invalid metric name \"m\\\\\\\"\\n\""),
                invalid(
                        "37: a line end in a metric name",
                        "\"m\n\" 1\n",
                        1,
                        "metric name \"m\" contains unescaped new-line"),
                invalid("37: a line end in a label name", "m{\"a\n", 1, "label name \"a\" contains unescaped new-line"),
                invalid("37: an empty metric name", "\"\" 1\n", 1, "invalid metric name"),
                invalid("37: an empty metric name in a comment", "# HELP \"\" x\n", 1, "invalid metric name \"\""),
                invalid("37: an empty label name", "m{\"\"=\"b\"} 1\n", 1, "invalid label name for metric \"m\""),
                invalid("38: a dot in a comment", "# TYPE \"m.n\" gauge\n", 1, "invalid metric name \"m.n\""),
                invalid("39: two names", "{\"m\",\"n\"} 1\n", 1, "multiple metric names for metric \"m\""),
                invalid("39: more behind the name", "{\"m\" x} 1\n", 1, "unexpected end of metric name 'x'"),
                invalid("39: labels without name", "{a=\"b\"} 1\n", 1, "invalid metric name"),
                invalid(
                        "we: 9: help that is not UTF-8",
                        "# HELP m x\u00FF\n",
                        1,
                        "help text of metric \"m\" is not UTF-8: \"x\\xff\""),
                invalid("20: a value that is not UTF-8", "m{a=\"\u00FF\"} 1\n", 1, "invalid label value \"\\xff\""),
                invalid(
                        "we: 21: le twice",
                        "# TYPE h histogram\nh{le=\"1\",le=\"2\"} 1\n",
                        2,
                        "duplicate label names for metric \"h\""),
                invalid(
                        "we: 32: a bucket twice",
                        "# TYPE h histogram\nh_bucket{a=\"b\",le=\"1\"} 1\nh_bucket{a=\"b\",le=\"1.0\"} 1\n",
                        3,
                        "second sample with 'le' label \"1\" for histogram \"h\" {a=\"b\"}"),
                invalid(
                        "we: 32: an earlier bucket twice",
                        "# TYPE h histogram\nh{le=\"0\"} 1\nh{le=\"2\"} 1\nh{le=\"1\"} 1\nh{le=\"-0\"} 1\n",
                        5,
                        "second sample with 'le' label \"0\" for histogram \"h\" {}"),
                invalid(
                        "we: 32: a quantile twice",
                        "# TYPE s summary\ns{quantile=\"1\"} 1\ns{quantile=\"1\"} 1\n",
                        3,
                        "second sample with 'quantile' label \"1\" for summary \"s\" {}"),
                invalid(
                        "we: 33: a count that is no number",
                        "# TYPE h histogram\nh_count NaN\n",
                        2,
                        "count for histogram \"h\" is not a number"),
                invalid(
                        "we: 33: a bucket that is no number",
                        "# TYPE h histogram\nh{le=\"1\"} NaN\n",
                        2,
                        "bucket population for histogram \"h\" is not a number"),
                invalid(
                        "we: 33: a negative count of a summary",
                        "# TYPE s summary\ns_count -1\n",
                        2,
                        "negative count for summary \"s\""),
                invalid(
                        "we: 33: a count of a summary that is no number",
                        "# TYPE s summary\ns_count NaN\n",
                        2,
                        "count for summary \"s\" is not a number"),
                invalid(
                        "we: 33: a count of a summary beyond 64 bits",
                        "# TYPE s summary\ns_count +Inf\n",
                        2,
                        "count beyond 64 bits for summary \"s\""),
                invalid("we: 36: a quote inside a name", "m\"n\" 1\n", 1, "expected float as value, got \"\\\"n\\\"\""),
                invalid("we: 39: empty braces without name", "{} 1\n", 1, "invalid metric name"),
                invalid("we: 39: labels without name after a sample", "m 1\n{a=\"b\"} 1\n", 2, "invalid metric name"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidBodies")
    void rejectsInvalidBodiesWithPushgatewayMessages(String rule, String body, int line, String message) {
        assertThatThrownBy(() -> parse(body, NameRules.LEGACY))
                .isInstanceOf(MalformedPushException.class)
                .message()
                .startsWith(
                        "text format parsing error in line " + line + ": " + message + "\nline " + line + ", column ");
    }

    static Stream<Arguments> validUtf8Bodies() {
        return Stream.of(
                valid("a dot in a name", "{\"m.n\",\"a-b\"=\"c\"} 1\n", "untyped m.n{a-b=\"c\"} 1"),
                valid("blanks in a name", "# HELP \"m n\" x\n\"m n\" 1\n", "help m n: x", "untyped m n{} 1"),
                valid("escapes in a name", "\"\\\\\\\"\\n\" 1\n", "untyped \\\"\n{} 1"),
                valid("characters beyond ASCII", "{\"\u00E9\"} 1\n", "untyped \u00E9{} 1"),
                valid(
                        "parts",
                        "# TYPE \"h x\" histogram\n{\"h x_bucket\",le=\"1\"} 1\n{\"h x_count\"} 2\n",
                        "histogram h x{} count=2 1:1"),
                valid("plain names", "m{a=\"b\"} 1\n", "untyped m{a=\"b\"} 1"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("validUtf8Bodies")
    void acceptsAnyUtf8Name(String name, String body, List<String> expected) throws Exception {
        assertThat(FamilyFormatter.toLines(parse(body, NameRules.UTF8))).isEqualTo(expected);
    }

    @Test
    void cachedCommentDoesNotBypassNameValidation() throws Exception {
        String body = "# TYPE \"cached.name\" gauge\n";
        parse(body, NameRules.UTF8);

        assertThatThrownBy(() -> parse(body, NameRules.LEGACY)).hasMessageContaining("invalid metric name");
    }

    @Test
    void rejectsConflictingCachedTypeLineAndReportsColumn() throws Exception {
        parse("# TYPE cached counter\n", NameRules.LEGACY);

        assertThatThrownBy(() -> parse("# TYPE cached gauge\n# TYPE cached counter\n", NameRules.LEGACY))
                .hasMessageContainingAll("second TYPE line", "line 2, column 22");
    }

    @Test
    void cachedHelpLineDoesNotReplaceFirstHelpText() throws Exception {
        parse("# HELP cached second\n", NameRules.LEGACY);

        assertThat(FamilyFormatter.toLines(
                        parse("# HELP cached first\n# HELP cached second\ncached 1\n", NameRules.LEGACY)))
                .contains("help cached: first");
    }

    static Stream<Arguments> invalidUtf8Bodies() {
        return Stream.of(
                invalid("a name that is not UTF-8", "\"m\u00FF\" 1\n", 1, "invalid metric name \"m\\xff\""),
                invalid("a label name that is not UTF-8", "m{\"\u00FF\"=\"b\"} 1\n", 1, "invalid label name \"\\xff\""),
                invalid("an empty name", "\"\" 1\n", 1, "invalid metric name"),
                invalid("a dot without quotes", "m.n 1\n", 1, "expected float as value, got \".n\""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidUtf8Bodies")
    void rejectsInvalidNamesInUtf8Mode(String name, String body, int line, String message) {
        assertThatThrownBy(() -> parse(body, NameRules.UTF8))
                .message()
                .startsWith(
                        "text format parsing error in line " + line + ": " + message + "\nline " + line + ", column ");
    }

    @Test
    void ignoresBytesBeyondGivenLength() throws Exception {
        byte[] body = "m 1\nn 2\n".getBytes(StandardCharsets.US_ASCII);

        assertThat(FamilyFormatter.toLines(TextParser.parse(body, 4, NameRules.LEGACY, ParserMemory.UNCOUNTED)))
                .containsExactly("untyped m{} 1");
        assertThat(FamilyFormatter.toLines(TextParser.parse(body, 3, NameRules.LEGACY, ParserMemory.UNCOUNTED)))
                .containsExactly("untyped m{} 1");
    }

    private static Arguments valid(String name, String body, String... expected) {
        return arguments(name, body, List.of(expected));
    }

    private static Arguments invalid(String name, String body, int line, String message) {
        return arguments(name, body, line, message);
    }

    /** Parses a body in UTF-8. U+00FF stands for a byte that is invalid in UTF-8. */
    private static List<PushedFamily> parse(String body, NameRules rules) throws MalformedPushException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        body.codePoints().forEach(c -> {
            if (c == 0xFF) {
                bytes.write(c);
            } else {
                bytes.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
            }
        });
        return TextParser.parse(bytes.toByteArray(), bytes.size(), rules, ParserMemory.UNCOUNTED);
    }
}
