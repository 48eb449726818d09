package dev.quorumgate.differential.random;

import java.util.ArrayList;
import java.util.List;

/**
 * Generates text format bodies from the grammar, including rare but valid forms. Uses few metric names, so that groups
 * conflict.
 */
final class RandomTextBodies {
    private static final int FAMILIES_MAX = 4;
    private static final int SAMPLES_MAX = 3;
    private static final List<String> NAMES =
            List.of("m", "n", "h", "s", "h_count", "s_sum", "h_bucket", "a:b", "m_total", "m", "n", "x");
    private static final List<String> UTF8_NAMES =
            List.of("\"m.n\"", "\"m\"", "\"caf\u00e9\"", "\"a b\"", "\"\"", "\"m\\n\"");
    private static final List<String> RESERVED_NAMES = List.of(
            "push_time_seconds",
            "push_failure_time_seconds",
            "go_goroutines",
            "pushgateway_build_info",
            "process_x",
            "quorumgate_x");
    private static final List<String> TYPES = List.of(
            "counter",
            "gauge",
            "untyped",
            "histogram",
            "summary",
            "gauge",
            "counter",
            "GAUGE",
            "Histogram",
            "gauge_histogram",
            "gaugehistogram");
    private static final List<String> LABEL_NAMES =
            List.of("x", "y", "instance", "job", "le", "quantile", "x", "\"x\"", "\"a.b\"", "__x", "_");
    private static final List<String> LABEL_VALUES = List.of(
            "1", "2", "", "i", "a\\\"b\\\\c\\nd", "\u00fc", "\ud83d\ude00", "a\tb", "}", "{", "#", ",", "\r", "\u0001");
    private static final List<String> VALUES = List.of(
            "1",
            "2",
            "0",
            "-0",
            "1.5",
            ".5",
            "5.",
            "012",
            "1e3",
            "1E-3",
            "1000000",
            "21000000",
            "123456789",
            "0.00001",
            "1e-999",
            "+1",
            "-1",
            "inf",
            "+Inf",
            "-INF",
            "infinity",
            "NaN",
            "nan",
            "1.7976931348623157e308",
            "5e-324",
            "0.1",
            "0.30000000000000004",
            "100000",
            "999999",
            "9007199254740993",
            "123456.789",
            "4.35",
            "2.5e-7");
    private static final List<String> BOUNDS = List.of("0.1", "1", "1.0", "10", "+Inf", "inf", "-1", "1e2", "0");
    private static final List<String> HELPS =
            List.of("Some help.", "Other help", "a \\\\ b \\n c", "\\\"quoted\\\"", "\u00fc ", "x\r");

    private final SeededRandom random;

    RandomTextBodies(SeededRandom random) {
        this.random = random;
    }

    /** Returns a random body, which is usually valid. */
    String nextBody() {
        StringBuilder body = new StringBuilder();
        int families = random.oneIn(20) ? 0 : 1 + random.nextInt(FAMILIES_MAX);
        for (int i = 0; i < families; i++) {
            appendFamily(body);
            if (random.oneIn(10)) {
                body.append(
                        random.pick("\n", "# a comment\n", "#\n", "  \t\n", "# EOF\n", "# UNIT m x\n", "\t# TYPE\n"));
            }
        }
        return body.toString();
    }

    private void appendFamily(StringBuilder body) {
        String name =
                random.oneIn(25) ? random.pick(random.oneIn(2) ? UTF8_NAMES : RESERVED_NAMES) : random.pick(NAMES);
        boolean quoted = name.startsWith("\"");
        String type = name.equals("h") || name.equals("s") ? random.pick("histogram", "summary") : random.pick(TYPES);
        String declaredType =
                random.oneIn(3) ? type : name.equals("h") ? "histogram" : name.equals("s") ? "summary" : type;
        boolean typed = name.equals("h") || name.equals("s") || random.oneIn(2);
        List<String> metadataLines = new ArrayList<>();
        if (random.oneIn(3)) {
            metadataLines.add("# HELP " + name + randomWhitespace(1) + random.pick(HELPS) + "\n");
        }
        if (typed) {
            metadataLines.add(
                    (random.oneIn(10) ? "#" : "# ") + "TYPE " + name + randomWhitespace(1) + declaredType + "\n");
        }
        metadataLines.forEach(body::append);
        boolean histogram =
                typed && declaredType.toLowerCase(java.util.Locale.ROOT).contains("histogram");
        boolean summary = typed && declaredType.equals("summary");
        int samples = 1 + random.nextInt(SAMPLES_MAX);
        for (int i = 0; i < samples; i++) {
            if (quoted) {
                appendQuotedSample(body, name);
            } else if (histogram) {
                appendDistribution(body, name, "le", "_bucket", i);
            } else if (summary) {
                appendDistribution(body, name, "quantile", "", i);
            } else {
                appendSample(body, name, i);
            }
        }
    }

    private void appendQuotedSample(StringBuilder body, String name) {
        switch (random.nextInt(3)) {
            case 0 -> body.append(name).append(' ');
            case 1 -> body.append('{').append(name).append(",x=\"1\"}").append(randomWhitespace(0));
            default -> body.append("{y=\"2\",").append(name).append("} ");
        }
        body.append(random.pick(VALUES)).append('\n');
    }

    private void appendSample(StringBuilder body, String name, int number) {
        body.append(optionalWhitespace()).append(name);
        if (number > 0 || random.oneIn(2)) {
            body.append(optionalWhitespace()).append('{').append(optionalWhitespace());
            int labels = number > 0 ? 1 + random.nextInt(2) : random.nextInt(3);
            for (int i = 0; i < labels; i++) {
                body.append(i > 0 ? "," + optionalWhitespace() : "");
                appendLabel(
                        body,
                        i == 0 && number > 0 ? "n" + number : random.pick(LABEL_NAMES),
                        random.pick(LABEL_VALUES));
            }
            body.append(labels > 0 && random.oneIn(8) ? "," : "").append('}');
        } else {
            body.append(randomWhitespace(1));
        }
        body.append(optionalWhitespace()).append(random.pick(VALUES));
        if (random.oneIn(40)) {
            body.append(random.pick(" 1234", " -1", "\t0", " +5", " 9223372036854775807"));
        }
        body.append('\n');
    }

    /** Appends the samples of a summary or histogram, occasionally omitting some. */
    private void appendDistribution(StringBuilder body, String name, String boundLabel, String suffix, int number) {
        String extraLabel = number == 0 || random.oneIn(20) ? "" : "x=\"" + number + "\"";
        int buckets = random.nextInt(4);
        for (int i = 0; i < buckets; i++) {
            String bound = random.oneIn(12) ? random.pick(BOUNDS) : i + ".5";
            String separator = extraLabel.isEmpty() ? "" : ",";
            body.append(name).append(suffix).append('{').append(extraLabel).append(separator);
            appendLabel(body, boundLabel, bound);
            body.append("} ")
                    .append(random.oneIn(12) ? random.pick(VALUES) : Integer.toString(i + 1))
                    .append('\n');
        }
        String labels = extraLabel.isEmpty() ? "" : "{" + extraLabel + "}";
        if (!random.oneIn(6)) {
            body.append(name)
                    .append("_sum")
                    .append(labels)
                    .append(' ')
                    .append(random.pick(VALUES))
                    .append('\n');
        }
        if (!random.oneIn(6)) {
            String count = random.oneIn(12) ? random.pick(VALUES) : Integer.toString(buckets + 1);
            body.append(name)
                    .append("_count")
                    .append(labels)
                    .append(' ')
                    .append(count)
                    .append('\n');
        }
        if (random.oneIn(12)) {
            body.append(name).append(labels).append(" 3\n");
        }
    }

    private void appendLabel(StringBuilder body, String name, String value) {
        body.append(name).append(optionalWhitespace()).append('=').append(optionalWhitespace());
        body.append('"').append(value).append('"').append(optionalWhitespace());
    }

    private String optionalWhitespace() {
        return random.oneIn(20) ? randomWhitespace(1) : "";
    }

    private String randomWhitespace(int minLength) {
        return random.oneIn(8) ? random.pick(" ", "\t", "  ", " \t ") : " ".repeat(minLength);
    }
}
