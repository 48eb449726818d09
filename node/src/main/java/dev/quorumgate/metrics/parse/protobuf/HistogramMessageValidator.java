package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.metrics.format.Counts;
import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.DistinctBounds;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NativeSchemas;
import dev.quorumgate.metrics.format.ParserMemory;
import org.jspecify.annotations.Nullable;

/**
 * Validates a protobuf {@code Histogram} message with classic buckets, native buckets, or both.
 *
 * <p>Native buckets must pass the checks that Prometheus applies during a scrape ({@code Validate} in
 * {@code model/histogram}), because Prometheus drops inconsistent histograms.
 */
final class HistogramMessageValidator {
    private static final int SAMPLE_COUNT = 1 << 3;
    private static final int SAMPLE_SUM = (2 << 3) | 1;
    private static final int BUCKET = (3 << 3) | 2;
    private static final int SAMPLE_COUNT_FLOAT = (4 << 3) | 1;
    private static final int SCHEMA = 5 << 3;
    private static final int ZERO_THRESHOLD = (6 << 3) | 1;
    private static final int ZERO_COUNT = 7 << 3;
    private static final int ZERO_COUNT_FLOAT = (8 << 3) | 1;
    private static final int NEGATIVE_SPAN = (9 << 3) | 2;
    private static final int NEGATIVE_DELTA = 10 << 3;
    private static final int NEGATIVE_DELTA_PACKED = (10 << 3) | 2;
    private static final int NEGATIVE_COUNT = (11 << 3) | 1;
    private static final int NEGATIVE_COUNT_PACKED = (11 << 3) | 2;
    private static final int POSITIVE_SPAN = (12 << 3) | 2;
    private static final int POSITIVE_DELTA = 13 << 3;
    private static final int POSITIVE_DELTA_PACKED = (13 << 3) | 2;
    private static final int POSITIVE_COUNT = (14 << 3) | 1;
    private static final int POSITIVE_COUNT_PACKED = (14 << 3) | 2;
    private static final int CREATED_TIMESTAMP = (15 << 3) | 2;
    private static final int EXEMPLAR = (16 << 3) | 2;

    private static final int BUCKET_UPPER_BOUND = (2 << 3) | 1;
    private static final int BUCKET_EXEMPLAR = (3 << 3) | 2;
    private static final int BUCKET_COUNT_FLOAT = (4 << 3) | 1;

    private final WireReader reader;
    private final LabelPairReader labelReader;
    private final DistinctBounds bounds;
    private final NativeBucketValidator negative = new NativeBucketValidator("negative");
    private final NativeBucketValidator positive = new NativeBucketValidator("positive");
    private long count;
    private double countFloat;
    private double sum;
    private int schema;
    private double zeroThreshold;
    private long zeroCount;
    private double zeroCountFloat;
    private @Nullable String error;

    HistogramMessageValidator(WireReader reader, LabelPairReader labelReader, ParserMemory memory) {
        this.reader = reader;
        this.bounds = new DistinctBounds(memory);
        this.labelReader = labelReader;
    }

    /**
     * Consumes the histogram in the current field, and returns the first validation error, or null if the histogram is
     * valid.
     */
    @Nullable
    String validate() throws WireFormatException, MalformedPushException {
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            readField(tag);
        }
        reader.leaveDelimited(outerEnd);
        checkNonNegative("sample_count_float", countFloat);
        checkNonNegative("zero_count_float", zeroCountFloat);
        if (error == null && isNative()) {
            error = validateNativeBuckets();
        }
        return error;
    }

    private void readField(int tag) throws WireFormatException, MalformedPushException {
        switch (tag) {
            case SAMPLE_COUNT -> count = reader.readVarint();
            case SAMPLE_SUM -> sum = reader.readDouble();
            case BUCKET -> readBucket();
            case SAMPLE_COUNT_FLOAT -> countFloat = reader.readDouble();
            case SCHEMA -> schema = reader.readSigned32();
            case ZERO_THRESHOLD -> zeroThreshold = reader.readDouble();
            case ZERO_COUNT -> zeroCount = reader.readVarint();
            case ZERO_COUNT_FLOAT -> zeroCountFloat = reader.readDouble();
            case NEGATIVE_SPAN -> negative.readSpan(reader);
            case NEGATIVE_DELTA -> negative.addDelta(reader.readSigned64());
            case NEGATIVE_DELTA_PACKED -> negative.readDeltas(reader);
            case NEGATIVE_COUNT -> negative.addCount(reader.readDouble());
            case NEGATIVE_COUNT_PACKED -> negative.readCounts(reader);
            case POSITIVE_SPAN -> positive.readSpan(reader);
            case POSITIVE_DELTA -> positive.addDelta(reader.readSigned64());
            case POSITIVE_DELTA_PACKED -> positive.readDeltas(reader);
            case POSITIVE_COUNT -> positive.addCount(reader.readDouble());
            case POSITIVE_COUNT_PACKED -> positive.readCounts(reader);
            case CREATED_TIMESTAMP -> reader.skipMessage(StoredMessage.TIMESTAMP);
            case EXEMPLAR -> labelReader.checkExemplar();
            default -> reader.skipField(tag, StoredMessage.HISTOGRAM);
        }
    }

    private void readBucket() throws WireFormatException, MalformedPushException {
        double bound = 0;
        double cumulativeCount = 0;
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case BUCKET_UPPER_BOUND -> bound = reader.readDouble();
                case BUCKET_COUNT_FLOAT -> cumulativeCount = reader.readDouble();
                case BUCKET_EXEMPLAR -> labelReader.checkExemplar();
                default -> reader.skipField(tag, StoredMessage.BUCKET);
            }
        }
        reader.leaveDelimited(outerEnd);
        checkNonNegative("cumulative_count_float", cumulativeCount);
        if (!bounds.add(bound) && error == null) {
            error = "second bucket with upper bound " + Decimals.format(bound);
        }
    }

    private void checkNonNegative(String field, double value) {
        if (!(value >= 0) && error == null) {
            error = field + " must be a number of at least 0, got " + Decimals.format(value);
        }
    }

    private boolean isNative() {
        return !negative.isEmpty() || !positive.isEmpty() || zeroThreshold != 0 || zeroCount != 0 || zeroCountFloat > 0;
    }

    private @Nullable String validateNativeBuckets() {
        if (schema < NativeSchemas.MIN || schema > NativeSchemas.MAX) {
            return "schema must be from " + NativeSchemas.MIN + " to " + NativeSchemas.MAX + ", got " + schema;
        }
        if (!(zeroThreshold >= 0 && zeroThreshold <= Double.MAX_VALUE)) {
            return "zero_threshold must be a finite number of at least 0, got " + Decimals.format(zeroThreshold);
        }
        // Prometheus uses the same rule to choose between float and integer buckets.
        boolean usesFloats = countFloat > 0 || zeroCountFloat > 0;
        String bucketError = negative.findError(usesFloats);
        if (bucketError == null) {
            bucketError = positive.findError(usesFloats);
        }
        // Floating-point sums are inexact, so only integer buckets are compared with the sample count.
        return bucketError != null || usesFloats ? bucketError : validateSampleCount();
    }

    private @Nullable String validateSampleCount() {
        long bucketTotal = Counts.saturatedAdd(
                Counts.saturatedAdd(negative.observationCount(), positive.observationCount()), zeroCount);
        int comparison = Long.compareUnsigned(bucketTotal, count);
        // A NaN observation increments the count, but no bucket.
        if (comparison == 0 || (comparison < 0 && Double.isNaN(sum))) {
            return null;
        }
        return Long.toUnsignedString(bucketTotal) + " observations found in buckets, but the sample count is "
                + Long.toUnsignedString(count);
    }
}
