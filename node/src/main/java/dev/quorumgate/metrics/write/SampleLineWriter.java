package dev.quorumgate.metrics.write;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.proto.client.LabelPair;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes the sample lines of one family in the syntax that both text formats share: name, labels, value. Labels are
 * copied directly from the stored bytes. Non-legacy names are quoted, and a quoted metric name goes inside the braces.
 * Not thread-safe.
 */
final class SampleLineWriter {
    private static final boolean[] IS_LEGACY_CHAR = buildLegacyCharTable();

    private final ByteBuilder out;
    private final byte[] name;
    private final boolean nameQuoted;

    SampleLineWriter(ByteBuilder out, String name) {
        this.out = out;
        this.nameQuoted = !NameRules.LEGACY.isValidMetricName(name);
        ByteBuilder escapedName = new ByteBuilder(name.length() + 16);
        appendEscaped(escapedName, name);
        this.name = escapedName.toByteArray();
    }

    /** Writes a metric name for a HELP, TYPE or UNIT line, quoting it if necessary. */
    static void appendName(ByteBuilder out, String name) {
        if (NameRules.LEGACY.isValidMetricName(name)) {
            out.append(name);
        } else {
            out.append('"');
            appendEscaped(out, name);
            out.append('"');
        }
    }

    /** Writes a sample's name, labels and value, without a trailing newline. */
    void append(MetricCursor metric, double value) {
        if (nameQuoted) {
            appendQuotedName("");
        } else {
            out.append(name);
        }
        if (metric.nextLabel()) {
            out.append(nameQuoted ? ',' : '{');
            appendLabels(out, metric);
            out.append('}');
        } else if (nameQuoted) {
            out.append('}');
        }
        out.append(' ').append(value);
    }

    /**
     * Formats a metric's labels for {@link #append(String, byte[], double)}. Returns an empty array if the metric has
     * no labels.
     */
    byte[] formatLabels(MetricCursor metric) {
        ByteBuilder labels = new ByteBuilder(metric.valueStart() - metric.labelsStart() + 16);
        if (metric.nextLabel()) {
            appendLabels(labels, metric);
        }
        return labels.toByteArray();
    }

    /** Writes a sample with a name suffix and preformatted labels, without a trailing newline. */
    void append(String suffix, byte[] labels, double value) {
        appendSampleName(suffix);
        if (nameQuoted) {
            if (labels.length > 0) {
                out.append(',').append(labels);
            }
            out.append('}');
        } else if (labels.length > 0) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ').append(value);
    }

    /** Writes a sample with an {@code le} or {@code quantile} label, without a trailing newline. */
    void appendWithBound(String suffix, byte[] labels, String label, double bound, double value) {
        appendSampleName(suffix);
        out.append(nameQuoted ? ',' : '{');
        if (labels.length > 0) {
            out.append(labels).append(',');
        }
        out.append(label).append("=\"").append(bound);
        out.append("\"} ").append(value);
    }

    /** Writes an exemplar's labels in braces. The label names must be legacy names. */
    void appendExemplarLabels(List<LabelPair> labels) {
        String separator = "{";
        for (LabelPair label : labels) {
            byte[] value = label.getValueBytes().toByteArray();
            out.append(separator).append(label.getName()).append('=').append('"');
            appendEscaped(out, value, 0, value.length);
            out.append('"');
            separator = ",";
        }
        out.append(labels.isEmpty() ? "{}" : "}");
    }

    private void appendSampleName(String suffix) {
        if (nameQuoted) {
            appendQuotedName(suffix);
        } else {
            out.append(name).append(suffix);
        }
    }

    private void appendQuotedName(String suffix) {
        out.append('{').append('"').append(name).append(suffix).append('"');
    }

    /** Writes the cursor's current label and all following labels of the metric. */
    private static void appendLabels(ByteBuilder to, MetricCursor metric) {
        do {
            appendLabelName(to, metric.bytes(), metric.labelNameStart(), metric.labelNameEnd());
            to.append('=').append('"');
            appendEscaped(to, metric.bytes(), metric.labelValueStart(), metric.labelValueEnd());
            to.append('"').append(',');
        } while (metric.nextLabel());
        to.dropLast();
    }

    private static void appendLabelName(ByteBuilder to, byte[] bytes, int from, int end) {
        if (isLegacyLabel(bytes, from, end)) {
            to.append(bytes, from, end);
        } else {
            to.append('"');
            appendEscaped(to, bytes, from, end);
            to.append('"');
        }
    }

    /** Returns whether a byte range is a valid legacy label name. */
    static boolean isLegacyLabel(byte[] bytes, int from, int end) {
        if (from == end || (bytes[from] >= '0' && bytes[from] <= '9')) {
            return false;
        }
        for (int i = from; i < end; i++) {
            if (!IS_LEGACY_CHAR[bytes[i] & 0xFF]) {
                return false;
            }
        }
        return true;
    }

    private static void appendEscaped(ByteBuilder out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        appendEscaped(out, bytes, 0, bytes.length);
    }

    private static void appendEscaped(ByteBuilder out, byte[] bytes, int from, int to) {
        int copied = from;
        for (int i = from; i < to; i++) {
            byte b = bytes[i];
            if (b == '\\' || b == '"' || b == '\n') {
                out.append(bytes, copied, i).append('\\').append(b == '\n' ? (byte) 'n' : b);
                copied = i + 1;
            }
        }
        out.append(bytes, copied, to);
    }

    private static boolean[] buildLegacyCharTable() {
        boolean[] legacy = new boolean[1 << Byte.SIZE];
        for (int c = 0; c < legacy.length; c++) {
            legacy[c] = NameRules.isLegacyNamePart(c, false);
        }
        return legacy;
    }
}
