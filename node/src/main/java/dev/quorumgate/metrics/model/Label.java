package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.text.Utf16;
import java.util.Comparator;
import java.util.List;

/**
 * A label name and its value, both {@linkplain Utf16#isWellFormed well-formed}. An empty value differs from an absent
 * label.
 */
public record Label(String name, String value) {
    /** Sorts by name, as labels are stored and exposed. */
    public static final Comparator<Label> BY_NAME = (a, b) -> CodePointOrder.compare(a.name, b.name);

    /** The length in characters at which {@link #format} truncates, because a label value can be megabytes long. */
    private static final int FORMAT_LENGTH_MAX = 1000;

    public Label {
        Utf16.requireWellFormed(name);
        Utf16.requireWellFormed(value);
    }

    /** Formats a label set in Prometheus notation, such as {@code {job="a",zone="eu"}}. Long output is truncated. */
    public static String format(List<Label> labels) {
        StringBuilder text = new StringBuilder("{");
        for (Label label : labels) {
            if (text.length() > 1) {
                text.append(',');
            }
            text.append(label.name).append("=\"");
            appendEscaped(text, label.value);
            text.append('"');
            if (text.length() > FORMAT_LENGTH_MAX) {
                break;
            }
        }
        if (text.length() > FORMAT_LENGTH_MAX) {
            int end = Character.isHighSurrogate(text.charAt(FORMAT_LENGTH_MAX - 1))
                    ? FORMAT_LENGTH_MAX - 1
                    : FORMAT_LENGTH_MAX;
            text.setLength(end);
            return text.append("…}").toString();
        }
        return text.append('}').toString();
    }

    private static void appendEscaped(StringBuilder text, String value) {
        for (int i = 0; i < value.length() && text.length() <= FORMAT_LENGTH_MAX; i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\' -> text.append("\\\\");
                case '"' -> text.append("\\\"");
                case '\n' -> text.append("\\n");
                default -> text.append(c);
            }
        }
    }

    /** Hashes a metric name and its labels. The result is part of the log format. */
    public static long seriesId(String name, List<Label> labels) {
        return Hash64.mix(hashSeries("", labels), Hash64.of(name));
    }

    /**
     * The series hash of older log formats, in which a metric name cancels an equal first label name. Must not change.
     */
    public static long hashSeries(String name, List<Label> labels) {
        long hash = Hash64.of(name);
        for (Label label : labels) {
            hash = Hash64.mix(Hash64.mix(hash, Hash64.of(label.name)), Hash64.of(label.value));
        }
        return hash;
    }
}
