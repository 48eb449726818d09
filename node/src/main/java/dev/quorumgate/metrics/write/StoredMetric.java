package dev.quorumgate.metrics.write;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Reads metric values from their stored protobuf bytes. A value that is a single double is read without decoding the
 * metric, because this is the hot path of a scrape.
 */
public final class StoredMetric {
    private static final VarHandle DOUBLES =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    /** The encoded length of a metric value that consists of a single double, as nearly all values do. */
    private static final int SINGLE_DOUBLE_BYTES = 11;

    private static final byte DOUBLE_FIELD = (1 << 3) | 1;

    private StoredMetric() {}

    /** Returns whether the metric's value consists of a single double, in the field for the given type. */
    static boolean isSingleDouble(MetricType type, MetricCursor metric) {
        byte[] bytes = metric.bytes();
        int valueOffset = metric.valueStart();
        return metric.metricEnd() - valueOffset == SINGLE_DOUBLE_BYTES
                && bytes[valueOffset] == valueFieldTag(type)
                && bytes[valueOffset + 1] == SINGLE_DOUBLE_BYTES - 2
                && bytes[valueOffset + 2] == DOUBLE_FIELD;
    }

    /** Reads the value of a metric for which {@link #isSingleDouble} is true. */
    static double readSingleDouble(MetricCursor metric) {
        return (double) DOUBLES.get(metric.bytes(), metric.valueStart() + 3);
    }

    /** Returns the value of the cursor's counter, gauge or untyped metric. */
    public static double scalarValue(MetricType type, MetricCursor metric) {
        return isSingleDouble(type, metric) ? readSingleDouble(metric) : scalarValue(type, decode(metric));
    }

    static double scalarValue(MetricType type, Metric metric) {
        return switch (type) {
            case COUNTER -> metric.getCounter().getValue();
            case GAUGE -> metric.getGauge().getValue();
            default -> metric.getUntyped().getValue();
        };
    }

    /** Decodes all fields of the cursor's current metric except its labels. */
    public static Metric decode(MetricCursor metric) {
        int start = metric.valueStart();
        try {
            return Metric.parseFrom(CodedInputStream.newInstance(metric.bytes(), start, metric.metricEnd() - start));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored metric does not parse", e);
        } catch (IOException e) {
            throw new IllegalStateException("an array refused to be read", e);
        }
    }

    /** Returns a histogram's float count if it is positive, or else its integer count, as the Pushgateway does. */
    static double sampleCount(Histogram histogram) {
        return selectCount(histogram.getSampleCountFloat(), histogram.getSampleCount());
    }

    /** Returns a bucket's float count if it is positive, or else its integer count, as the Pushgateway does. */
    static double cumulativeCount(Bucket bucket) {
        return selectCount(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount());
    }

    /** Converts an unsigned 64-bit integer to the nearest double. */
    static double unsignedToDouble(long count) {
        return count >= 0 ? count : ((count >>> 1) | (count & 1)) * 2.0;
    }

    private static double selectCount(double floatCount, long count) {
        return floatCount > 0 ? floatCount : unsignedToDouble(count);
    }

    /** Returns the protobuf tag of the counter, gauge or untyped field. */
    private static byte valueFieldTag(MetricType type) {
        return switch (type) {
            case COUNTER -> (3 << 3) | 2;
            case GAUGE -> (2 << 3) | 2;
            default -> (5 << 3) | 2;
        };
    }
}
