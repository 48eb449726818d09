package dev.quorumgate.metrics.write;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;
import java.io.IOException;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * Reads a summary or histogram from its stored protobuf bytes. Repeated fields are decoded one element at a time,
 * because a single histogram can take megabytes, and ten times as much as Java objects.
 */
public final class StoredDistribution {
    private static final int VARINT = WireFormat.WIRETYPE_VARINT;
    private static final int FIXED = WireFormat.WIRETYPE_FIXED64;
    private static final int DELIMITED = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    // The protobuf tags of a histogram. A summary shares the first two.
    private static final int COUNT = (Histogram.SAMPLE_COUNT_FIELD_NUMBER << 3) | VARINT;
    private static final int SUM = (Histogram.SAMPLE_SUM_FIELD_NUMBER << 3) | FIXED;
    private static final int COUNT_FLOAT = (Histogram.SAMPLE_COUNT_FLOAT_FIELD_NUMBER << 3) | FIXED;
    private static final int SCHEMA = (Histogram.SCHEMA_FIELD_NUMBER << 3) | VARINT;
    private static final int ZERO_THRESHOLD = (Histogram.ZERO_THRESHOLD_FIELD_NUMBER << 3) | FIXED;
    private static final int ZERO_COUNT = (Histogram.ZERO_COUNT_FIELD_NUMBER << 3) | VARINT;
    private static final int ZERO_COUNT_FLOAT = (Histogram.ZERO_COUNT_FLOAT_FIELD_NUMBER << 3) | FIXED;
    private static final int NEGATIVE_SPAN = (Histogram.NEGATIVE_SPAN_FIELD_NUMBER << 3) | DELIMITED;
    private static final int POSITIVE_SPAN = (Histogram.POSITIVE_SPAN_FIELD_NUMBER << 3) | DELIMITED;

    private final byte[] bytes;
    private final Histogram scalarFields;
    private int start;
    private int length;

    /** The positive or the negative buckets of a native histogram. A histogram has either deltas or counts. */
    public record NativeBuckets(Iterable<BucketSpan> spans, Iterable<Long> deltas, Iterable<Double> counts) {}

    /** Creates a reader for the cursor's current metric, which belongs to a family of the given type. */
    public StoredDistribution(MetricType type, MetricCursor metric) {
        bytes = metric.bytes();
        try {
            locateField(type.hasBuckets() ? Metric.HISTOGRAM_FIELD_NUMBER : Metric.SUMMARY_FIELD_NUMBER, metric);
            scalarFields = readScalarFields();
        } catch (IOException e) {
            throw corruptMetricError(e);
        }
    }

    /**
     * Returns whether Prometheus reads the cursor's current histogram as a native histogram, whether or not it also has
     * classic buckets. Decodes no bucket, because protobuf scrapes call this for each changed histogram.
     */
    public static boolean isScrapedAsNative(MetricCursor metric) {
        return isScrapedAsNative(metric.bytes(), metric.valueStart(), metric.metricEnd());
    }

    /** Like {@link #isScrapedAsNative(MetricCursor)}, for the encoded fields of a metric other than its labels. */
    public static boolean isScrapedAsNative(byte[] value, int from, int to) {
        CodedInputStream in = CodedInputStream.newInstance(value, from, to - from);
        try {
            in.pushLimit(skipToField(in, Metric.HISTOGRAM_FIELD_NUMBER));
            double zeroThreshold = 0;
            long zeroCount = 0;
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (tag) {
                    case NEGATIVE_SPAN, POSITIVE_SPAN -> {
                        return true;
                    }
                    case ZERO_THRESHOLD -> zeroThreshold = in.readDouble();
                    case ZERO_COUNT -> zeroCount = in.readUInt64();
                    default -> in.skipField(tag);
                }
            }
            return zeroThreshold > 0 || zeroCount != 0;
        } catch (IOException e) {
            throw corruptMetricError(e);
        }
    }

    /** Returns a histogram that holds only the scalar fields. For a summary, these are the count and the sum. */
    public Histogram scalarFields() {
        return scalarFields;
    }

    public Iterable<Quantile> quantiles() {
        return repeatedMessages(Summary.QUANTILE_FIELD_NUMBER, Quantile.parser());
    }

    /** Returns the classic buckets. */
    public Iterable<Bucket> buckets() {
        return repeatedMessages(Histogram.BUCKET_FIELD_NUMBER, Bucket.parser());
    }

    public NativeBuckets negativeBuckets() {
        return nativeBuckets(
                Histogram.NEGATIVE_SPAN_FIELD_NUMBER,
                Histogram.NEGATIVE_DELTA_FIELD_NUMBER,
                Histogram.NEGATIVE_COUNT_FIELD_NUMBER);
    }

    public NativeBuckets positiveBuckets() {
        return nativeBuckets(
                Histogram.POSITIVE_SPAN_FIELD_NUMBER,
                Histogram.POSITIVE_DELTA_FIELD_NUMBER,
                Histogram.POSITIVE_COUNT_FIELD_NUMBER);
    }

    private NativeBuckets nativeBuckets(int spanField, int deltaField, int countField) {
        return new NativeBuckets(
                repeatedMessages(spanField, BucketSpan.parser()),
                () -> new RepeatedFieldIterator<>(deltaField, VARINT, CodedInputStream::readSInt64),
                () -> new RepeatedFieldIterator<>(countField, FIXED, CodedInputStream::readDouble));
    }

    private <T extends MessageLite> Iterable<T> repeatedMessages(int field, Parser<T> parser) {
        return () -> new RepeatedFieldIterator<>(
                field, DELIMITED, in -> in.readMessage(parser, ExtensionRegistryLite.getEmptyRegistry()));
    }

    /**
     * Finds the byte range of the summary or histogram field. The field occurs only once, because a push that repeats
     * it is rejected.
     */
    private void locateField(int field, MetricCursor metric) throws IOException {
        CodedInputStream in =
                CodedInputStream.newInstance(bytes, metric.valueStart(), metric.metricEnd() - metric.valueStart());
        length = skipToField(in, field);
        start = metric.valueStart() + in.getTotalBytesRead();
    }

    /** Advances to the content of a message field, and returns its length, or 0 if the field is absent. */
    private static int skipToField(CodedInputStream in, int field) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == ((field << 3) | DELIMITED)) {
                return in.readRawVarint32();
            }
            in.skipField(tag);
        }
        return 0;
    }

    private Histogram readScalarFields() throws IOException {
        Histogram.Builder scalars = Histogram.newBuilder();
        CodedInputStream in = CodedInputStream.newInstance(bytes, start, length);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case COUNT -> scalars.setSampleCount(in.readUInt64());
                case SUM -> scalars.setSampleSum(in.readDouble());
                case COUNT_FLOAT -> scalars.setSampleCountFloat(in.readDouble());
                case SCHEMA -> scalars.setSchema(in.readSInt32());
                case ZERO_THRESHOLD -> scalars.setZeroThreshold(in.readDouble());
                case ZERO_COUNT -> scalars.setZeroCount(in.readUInt64());
                case ZERO_COUNT_FLOAT -> scalars.setZeroCountFloat(in.readDouble());
                default -> in.skipField(tag);
            }
        }
        return scalars.build();
    }

    private static IllegalStateException corruptMetricError(IOException cause) {
        return new IllegalStateException("a stored metric does not parse", cause);
    }

    private interface ElementReader<T> {
        T read(CodedInputStream in) throws IOException;
    }

    /** Iterates over a repeated protobuf field, whether packed or not. */
    private final class RepeatedFieldIterator<T> implements Iterator<T> {
        private final CodedInputStream in = CodedInputStream.newInstance(bytes, start, length);
        private final int field;
        private final int wireType;
        private final ElementReader<T> reader;

        /** The offset before which elements can be read without reading another tag. */
        private int end;

        RepeatedFieldIterator(int field, int wireType, ElementReader<T> reader) {
            this.field = field;
            this.wireType = wireType;
            this.reader = reader;
        }

        @Override
        public boolean hasNext() {
            try {
                while (in.getTotalBytesRead() >= end && !in.isAtEnd()) {
                    int tag = in.readTag();
                    if (tag == ((field << 3) | wireType)) {
                        end = in.getTotalBytesRead() + 1;
                    } else if (tag == ((field << 3) | DELIMITED)) {
                        int packedBytes = in.readRawVarint32();
                        end = in.getTotalBytesRead() + packedBytes;
                    } else {
                        in.skipField(tag);
                    }
                }
                return in.getTotalBytesRead() < end;
            } catch (IOException e) {
                throw corruptMetricError(e);
            }
        }

        @Override
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            try {
                return reader.read(in);
            } catch (IOException e) {
                throw corruptMetricError(e);
            }
        }
    }
}
