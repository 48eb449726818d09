package dev.quorumgate.metrics.write;

import com.google.common.base.Utf8;
import com.google.protobuf.CodedOutputStream;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.Optional;

/**
 * Writes families as length-delimited {@code io.prometheus.client.MetricFamily} messages. Metrics are already stored in
 * this encoding, so their bytes are copied after the header.
 */
public final class ProtobufEncoder {
    private static final int NAME = (1 << 3) | 2;
    private static final int HELP = (2 << 3) | 2;
    private static final int TYPE = 3 << 3;
    private static final int UNIT = (5 << 3) | 2;

    private ProtobufEncoder() {}

    /**
     * Writes a family's length prefix and metadata. The caller must then append exactly {@code metricBytes} bytes of
     * metrics.
     */
    public static void appendHeader(
            ByteBuilder out,
            String name,
            Optional<String> help,
            Optional<String> unit,
            MetricType type,
            long metricBytes) {
        long fieldBytes = stringFieldSize(name)
                + help.map(ProtobufEncoder::stringFieldSize).orElse(0L)
                + 2
                + unit.map(ProtobufEncoder::stringFieldSize).orElse(0L);
        out.appendVarint(fieldBytes + metricBytes);
        appendString(out, NAME, name);
        help.ifPresent(text -> appendString(out, HELP, text));
        out.append((byte) TYPE).append((byte) type.number());
        unit.ifPresent(text -> appendString(out, UNIT, text));
    }

    /**
     * Writes a family's metrics as the given type. Equivalent to writing the result of {@link MetricFamily#withType},
     * but without copying the family.
     */
    public static void appendMetrics(ByteBuilder out, MetricFamily family, MetricType type) {
        if (family.type() == type) {
            family.chunks().forEach(out::append);
            return;
        }
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            appendMetric(out, metric, family.type(), type);
        }
    }

    /** Writes the cursor's current metric as {@code type}, which must be compatible with its stored type. */
    static void appendMetric(ByteBuilder out, MetricCursor metric, MetricType storedType, MetricType type) {
        byte[] bytes = metric.bytes();
        int valueOffset = metric.valueStart();
        out.append(bytes, metric.metricStart(), valueOffset);
        if (storedType != type && bytes[valueOffset] == storedType.valueTag()) {
            out.append(type.valueTag());
            valueOffset++;
        }
        out.append(bytes, valueOffset, metric.metricEnd());
    }

    private static long stringFieldSize(String text) {
        return 1L + CodedOutputStream.computeStringSizeNoTag(text);
    }

    private static void appendString(ByteBuilder out, int tag, String text) {
        out.append((byte) tag).appendVarint(Utf8.encodedLength(text)).append(text);
    }
}
