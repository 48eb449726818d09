package dev.quorumgate.metrics.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One metric family of one group, in canonical form. Its metrics are the concatenated {@code metric} fields of an
 * {@code io.prometheus.client.MetricFamily}, each with tag and length. In each metric, the labels come first: they
 * include the grouping labels and are sorted by name, and each pair has both strings. The value fields follow as they
 * were pushed. The metrics are sorted by {@link PushedMetric#EXPOSITION_ORDER}, and no two have the same labels.
 * Immutable.
 *
 * <p>{@link MetricCursor} reads the metrics, and {@link Builder} creates them.
 */
public final class MetricFamily {
    private static final byte[] NO_METRICS = {};

    private final FamilyMetadata metadata;
    private final byte[] metrics;
    private final @Nullable Iterable<byte[]> chunks;
    private final int metricCount;
    private final long byteCount;

    private MetricFamily(FamilyMetadata metadata, byte[] metrics, int metricCount) {
        this(metadata, metrics, null, metricCount, metrics.length);
    }

    private MetricFamily(
            FamilyMetadata metadata,
            byte[] metrics,
            @Nullable Iterable<byte[]> chunks,
            int metricCount,
            long byteCount) {
        this.metadata = metadata;
        this.metrics = metrics;
        this.chunks = chunks;
        this.metricCount = metricCount;
        this.byteCount = byteCount;
    }

    public static MetricFamily empty(FamilyMetadata metadata) {
        return new MetricFamily(metadata, NO_METRICS, 0);
    }

    /**
     * Creates a family that is too large for one array. Each chunk contains whole metrics, and is needed only while a
     * cursor is reading it.
     */
    public static MetricFamily ofChunks(
            FamilyMetadata metadata, Iterable<byte[]> chunks, int metricCount, long byteCount) {
        return new MetricFamily(metadata, NO_METRICS, chunks, metricCount, byteCount);
    }

    /**
     * Wraps encoded metrics without copying them. The array must be in canonical form, and must not change afterwards.
     */
    public static MetricFamily ofCanonical(FamilyMetadata metadata, byte[] metrics) {
        int count = 0;
        for (MetricCursor cursor = new MetricCursor(metrics); cursor.nextMetric(); ) {
            count++;
        }
        return new MetricFamily(metadata, metrics, count);
    }

    /** Wraps encoded metrics like {@link #ofCanonical(FamilyMetadata, byte[])}, but skips counting them. */
    public static MetricFamily ofCanonical(FamilyMetadata metadata, byte[] metrics, int metricCount) {
        return new MetricFamily(metadata, metrics, metricCount);
    }

    public FamilyMetadata metadata() {
        return metadata;
    }

    public String name() {
        return metadata.name();
    }

    public MetricType type() {
        return metadata.type();
    }

    /** Returns a family with the same values and the given type, which must be compatible with the current type. */
    public MetricFamily withType(MetricType type) {
        if (type == type()) {
            return this;
        }
        byte[] retyped = metrics().clone();
        for (MetricCursor metric = new MetricCursor(retyped); metric.nextMetric(); ) {
            if (retyped[metric.valueStart()] == type().valueTag()) {
                retyped[metric.valueStart()] = type.valueTag();
            }
        }
        return ofCanonical(new FamilyMetadata(name(), type, metadata.help(), metadata.unit()), retyped);
    }

    /**
     * Returns the encoded metrics as one array, which the caller must not modify. This copies a chunked family; use
     * {@link #cursor} to avoid the copy.
     */
    public byte[] metrics() {
        if (chunks == null) {
            return metrics;
        }
        ByteBuffer joined = ByteBuffer.allocate(Math.toIntExact(byteCount));
        chunks.forEach(joined::put);
        return joined.array();
    }

    /** Returns the metrics in canonical form, in one or more arrays. The caller must not change them. */
    public Iterable<byte[]> chunks() {
        return chunks == null ? List.of(metrics) : chunks;
    }

    /** Returns this family backed by a single array, for callers that iterate over it repeatedly. */
    public MetricFamily mergeChunks() {
        return chunks == null ? this : new MetricFamily(metadata, metrics(), metricCount);
    }

    /** Returns the size of the metrics in canonical form. */
    public long byteCount() {
        return byteCount;
    }

    MetricCursor resetCursor(MetricCursor cursor) {
        return cursor.reset(metrics, chunks == null ? null : chunks.iterator());
    }

    public int metricCount() {
        return metricCount;
    }

    /** Returns a cursor before the first metric. */
    public MetricCursor cursor() {
        return resetCursor(new MetricCursor(metrics));
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof MetricFamily family
                        && metadata.equals(family.metadata)
                        && byteCount == family.byteCount
                        && Arrays.equals(metrics(), family.metrics()));
    }

    @Override
    public int hashCode() {
        return Objects.hash(metadata, byteCount);
    }

    @Override
    public String toString() {
        return metadata.type().lowerCaseName() + " " + metadata.name() + " (" + metricCount + " metrics)";
    }

    /** Writes metrics in canonical form. They must be added in order and without duplicates. */
    public static final class Builder {
        private static final int METRIC = (4 << 3) | 2;
        private static final int LABEL = (1 << 3) | 2;
        private static final int LABEL_NAME = (1 << 3) | 2;
        private static final int LABEL_VALUE = (2 << 3) | 2;

        private byte[] bytes = new byte[128];
        private int length;
        private int metricCount;

        /**
         * The most recently encoded label list. Metrics that have only grouping labels share one list, which is
         * therefore encoded once.
         */
        private List<Label> lastLabels = List.of();

        private byte[] encodedLabels = {};

        /**
         * Adds a metric.
         *
         * @param labels all labels, sorted by name; the list must not change afterwards
         * @param value the other fields of the {@code io.prometheus.client.Metric}
         */
        @SuppressWarnings("ReferenceEquality") // identity comparison is intended
        public Builder add(List<Label> labels, byte[] value) {
            if (labels != lastLabels) {
                encodedLabels = encode(labels);
                lastLabels = labels;
            }
            int size = encodedLabels.length + value.length;
            reserve(1 + varintSize(size) + size);
            bytes[length] = METRIC;
            length = writeVarint(size, bytes, length + 1);
            length = write(value, bytes, write(encodedLabels, bytes, length));
            metricCount++;
            return this;
        }

        private static byte[] encode(List<Label> labels) {
            byte[][] strings = new byte[labels.size() * 2][];
            int size = 0;
            for (int i = 0; i < labels.size(); i++) {
                byte[] name = labels.get(i).name().getBytes(StandardCharsets.UTF_8);
                byte[] value = labels.get(i).value().getBytes(StandardCharsets.UTF_8);
                strings[2 * i] = name;
                strings[2 * i + 1] = value;
                int pair = labelPairSize(name, value);
                size += 1 + varintSize(pair) + pair;
            }
            byte[] out = new byte[size];
            int offset = 0;
            for (int i = 0; i < strings.length; i += 2) {
                out[offset] = LABEL;
                offset = writeVarint(labelPairSize(strings[i], strings[i + 1]), out, offset + 1);
                out[offset] = LABEL_NAME;
                offset = write(strings[i], out, writeVarint(strings[i].length, out, offset + 1));
                out[offset] = LABEL_VALUE;
                offset = write(strings[i + 1], out, writeVarint(strings[i + 1].length, out, offset + 1));
            }
            return out;
        }

        /** Adds an unchanged copy of the cursor's current metric. */
        public Builder add(MetricCursor metric) {
            int size = metric.metricEnd() - metric.metricStart();
            reserve(size);
            System.arraycopy(metric.bytes(), metric.metricStart(), bytes, length, size);
            length += size;
            metricCount++;
            return this;
        }

        /** Adds a metric with the cursor's current labels and no value. */
        public Builder addLabels(MetricCursor metric) {
            return add(metric, NO_METRICS);
        }

        /** Adds a metric with the cursor's current labels and the given value. */
        public Builder add(MetricCursor labels, byte[] value) {
            byte[] metric = encodeWithValue(labels, value);
            reserve(metric.length);
            length = write(metric, bytes, length);
            metricCount++;
            return this;
        }

        /** Encodes a single metric with the cursor's current labels and the given value. */
        public static byte[] encodeWithValue(MetricCursor metric, byte[] value) {
            int labelBytes = metric.valueStart() - metric.labelsStart();
            int size = labelBytes + value.length;
            byte[] out = new byte[1 + varintSize(size) + size];
            out[0] = METRIC;
            int offset = writeVarint(size, out, 1);
            System.arraycopy(metric.bytes(), metric.labelsStart(), out, offset, labelBytes);
            write(value, out, offset + labelBytes);
            return out;
        }

        public int byteCount() {
            return length;
        }

        /** Builds the family, and resets this builder for reuse. */
        public MetricFamily build(FamilyMetadata metadata) {
            MetricFamily family = new MetricFamily(metadata, Arrays.copyOf(bytes, length), metricCount);
            length = 0;
            metricCount = 0;
            return family;
        }

        private static int labelPairSize(byte[] name, byte[] value) {
            return 2 + varintSize(name.length) + name.length + varintSize(value.length) + value.length;
        }

        /** Copies bytes into {@code out}, and returns the offset after them. */
        private static int write(byte[] source, byte[] out, int from) {
            System.arraycopy(source, 0, out, from, source.length);
            return from + source.length;
        }

        /** Writes a protobuf varint, and returns the offset after it. */
        private static int writeVarint(int value, byte[] out, int from) {
            int offset = from;
            int rest = value;
            while (rest >= 0x80) {
                out[offset++] = (byte) (rest | 0x80);
                rest >>>= 7;
            }
            out[offset] = (byte) rest;
            return offset + 1;
        }

        private static int varintSize(int value) {
            return (31 - Integer.numberOfLeadingZeros(value | 1)) / 7 + 1;
        }

        private void reserve(int extraBytes) {
            int needed = Math.addExact(length, extraBytes);
            if (needed > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(needed, (int)
                        Math.min(bytes.length * 2L, Integer.MAX_VALUE - 8)));
            }
        }
    }
}
