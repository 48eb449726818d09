package dev.quorumgate.metrics.write;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.LabelPair;
import java.math.BigDecimal;
import java.util.Optional;

/**
 * The differences between the Prometheus text format and OpenMetrics. Their sample lines differ only in exemplars.
 *
 * <p>Prometheus must get the same series from both formats. In OpenMetrics, a counter whose name lacks the
 * {@code _total} suffix is therefore written as {@code unknown}, and a gauge histogram as a histogram. Created
 * timestamps, which would be additional series, are omitted.
 *
 * <p>Both write {@code le} and {@code quantile} as the Pushgateway does, {@code 1} instead of the {@code 1.0} that
 * OpenMetrics recommends. Any job's push can switch a scrape to the text format, and must not rename other series.
 *
 * <p>In OpenMetrics, counters and buckets include exemplars, unless an exemplar is too long, contains NUL or has a
 * label name that needs quotes.
 *
 * <p>Source: the scrapes of Pushgateway 1.11; OpenMetrics 1.0.
 */
public enum TextDialect {
    /** The Prometheus text format 0.0.4. */
    PROMETHEUS {
        @Override
        public void appendHeader(
                ByteBuilder out, String name, Optional<String> help, Optional<String> unit, MetricType type) {
            if (help.isPresent()) {
                appendHelp(out, name, help.get(), false);
            }
            appendMetadataLine(out, "# TYPE ", name, typeName(type));
        }

        @Override
        public void appendEnd(ByteBuilder out) {
            // there is no terminator
        }

        @Override
        boolean hasExemplars(String name) {
            return false;
        }
    },

    /** The OpenMetrics 1.0 text format. */
    OPENMETRICS {
        @Override
        public void appendHeader(
                ByteBuilder out, String name, Optional<String> help, Optional<String> unit, MetricType type) {
            String family = openMetricsFamilyName(name, type);
            boolean isUnknown = type == MetricType.UNTYPED || OpenMetricsRules.losesCounterType(name, type);
            appendMetadataLine(out, "# TYPE ", family, isUnknown ? "unknown" : typeName(type));
            if (unit.isPresent() && NameRules.LEGACY.isValidLabelName(unit.get())) {
                appendMetadataLine(out, "# UNIT ", family, unit.get());
            }
            if (help.isPresent()) {
                appendHelp(out, family, help.get(), true);
            }
        }

        @Override
        public void appendEnd(ByteBuilder out) {
            out.append("# EOF\n");
        }

        @Override
        boolean hasExemplars(String name) {
            return name.endsWith(TOTAL);
        }
    };

    private static final String TOTAL = "_total";

    /** The maximum combined length of an exemplar's label names and values, in code points. */
    private static final int EXEMPLAR_LENGTH_MAX = 128;

    /**
     * Writes the metadata lines that precede a family's samples.
     *
     * @param unit the family's unit, which must satisfy {@link OpenMetricsRules#isValidUnit}
     */
    public abstract void appendHeader(
            ByteBuilder out, String name, Optional<String> help, Optional<String> unit, MetricType type);

    /** Writes the response terminator, if the format has one. */
    public abstract void appendEnd(ByteBuilder out);

    /**
     * Returns whether this format exposes the exemplars of a counter with the given name. Bucket exemplars do not
     * depend on the name.
     */
    abstract boolean hasExemplars(String name);

    /** Returns the OpenMetrics family name, which omits a counter's {@code _total} suffix. */
    static String openMetricsFamilyName(String name, MetricType type) {
        return type == MetricType.COUNTER && name.endsWith(TOTAL) && name.length() > TOTAL.length()
                ? name.substring(0, name.length() - TOTAL.length())
                : name;
    }

    /**
     * Returns whether an exemplar is valid in OpenMetrics. An invalid exemplar could make a scraper reject the whole
     * response.
     */
    static boolean isValidExemplar(Exemplar exemplar) {
        int length = 0;
        for (LabelPair label : exemplar.getLabelList()) {
            length += label.getName().length()
                    + label.getValue().codePointCount(0, label.getValue().length());
            // Prometheus accepts NUL in the label values of a series, but not of an exemplar.
            if (!NameRules.LEGACY.isValidLabelName(label.getName())
                    || label.getValue().indexOf(0) >= 0) {
                return false;
            }
        }
        return length <= EXEMPLAR_LENGTH_MAX;
    }

    /** Appends an exemplar to the current sample line. Skips an invalid exemplar. */
    static void appendExemplar(ByteBuilder out, SampleLineWriter lines, Exemplar exemplar) {
        if (!isValidExemplar(exemplar)) {
            return;
        }
        out.append(" # ");
        lines.appendExemplarLabels(exemplar.getLabelList());
        out.append(' ').append(exemplar.getValue());
        if (exemplar.hasTimestamp()) {
            BigDecimal seconds = BigDecimal.valueOf(exemplar.getTimestamp().getSeconds())
                    .add(BigDecimal.valueOf(exemplar.getTimestamp().getNanos(), 9));
            out.append(' ').append(seconds.stripTrailingZeros().toPlainString());
        }
    }

    private static String typeName(MetricType type) {
        return type.hasBuckets() ? MetricType.HISTOGRAM.lowerCaseName() : type.lowerCaseName();
    }

    private static void appendMetadataLine(ByteBuilder out, String keyword, String name, String text) {
        out.append(keyword);
        SampleLineWriter.appendName(out, name);
        out.append(' ').append(text).append('\n');
    }

    private static void appendHelp(ByteBuilder out, String name, String help, boolean escapesQuotes) {
        out.append("# HELP ");
        SampleLineWriter.appendName(out, name);
        out.append(' ');
        ByteBuilder.encodeUtf8InChunks(help, chunk -> appendEscaped(out, chunk, escapesQuotes));
        out.append('\n');
    }

    private static void appendEscaped(ByteBuilder out, byte[] text, boolean escapesQuotes) {
        for (byte b : text) {
            if (b == '\\' || b == '\n' || (b == '"' && escapesQuotes)) {
                out.append('\\').append(b == '\n' ? (byte) 'n' : b);
            } else {
                out.append(b);
            }
        }
    }
}
