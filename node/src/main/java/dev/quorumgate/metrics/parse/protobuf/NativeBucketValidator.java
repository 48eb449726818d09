package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.metrics.format.Counts;
import dev.quorumgate.metrics.format.Decimals;
import org.jspecify.annotations.Nullable;

/**
 * Validates the positive or the negative buckets of a native histogram. The buckets are not stored, because a span of a
 * few bytes can declare four billion of them.
 *
 * <p>The checks and messages follow {@code Validate} in Prometheus's {@code model/histogram}.
 */
final class NativeBucketValidator {
    private static final int SPAN_OFFSET = 1 << 3;
    private static final int SPAN_LENGTH = 2 << 3;

    private final String side;
    private long spanCount;
    private long bucketsInSpans;
    private @Nullable String spanError;

    private long integerBuckets;
    private long lastCount;
    private long observationCount;
    private @Nullable String deltaError;

    private long floatBuckets;
    private @Nullable String countError;

    /** Creates a validator for the {@code negative} or {@code positive} side of a histogram. */
    NativeBucketValidator(String side) {
        this.side = side;
    }

    void readSpan(WireReader reader) throws WireFormatException {
        long offset = 0;
        long length = 0;
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case SPAN_OFFSET -> offset = reader.readSigned32();
                case SPAN_LENGTH -> length = reader.readVarint() & 0xFFFF_FFFFL;
                default -> reader.skipField(tag, StoredMessage.SPAN);
            }
        }
        reader.leaveDelimited(outerEnd);
        spanCount++;
        bucketsInSpans += length;
        if (spanCount > 1 && offset < 0 && spanError == null) {
            spanError = "span number " + spanCount + " has offset " + offset + ", which must not be negative";
        }
    }

    void readDeltas(WireReader reader) throws WireFormatException {
        int outerEnd = reader.enterDelimited();
        while (reader.hasRemaining()) {
            addDelta(reader.readSigned64());
        }
        reader.leaveDelimited(outerEnd);
    }

    void readCounts(WireReader reader) throws WireFormatException {
        int outerEnd = reader.enterDelimited();
        while (reader.hasRemaining()) {
            addCount(reader.readDouble());
        }
        reader.leaveDelimited(outerEnd);
    }

    /** Records the next integer bucket, whose count is relative to the previous bucket. */
    void addDelta(long delta) {
        integerBuckets++;
        lastCount += delta;
        if (lastCount < 0 && deltaError == null) {
            deltaError = "bucket number " + integerBuckets + " has observation count of " + lastCount;
        }
        observationCount = Counts.saturatedAdd(observationCount, lastCount);
    }

    /** Records the absolute count of the next float bucket. */
    void addCount(double count) {
        floatBuckets++;
        if (!(count >= 0) && countError == null) {
            countError = "bucket number " + floatBuckets + " has observation count of " + Decimals.format(count);
        }
    }

    boolean isEmpty() {
        return spanCount == 0 && integerBuckets == 0 && floatBuckets == 0;
    }

    /** Returns the first error in the spans and in the float or integer buckets, or null if they are valid. */
    @Nullable
    String findError(boolean usesFloats) {
        long buckets = usesFloats ? floatBuckets : integerBuckets;
        String error = spanError;
        if (error == null && bucketsInSpans != buckets) {
            error = "spans need " + bucketsInSpans + " buckets, have " + buckets + " buckets";
        }
        if (error == null) {
            error = usesFloats ? countError : deltaError;
        }
        return error == null ? null : side + " side: " + error;
    }

    /** Returns the unsigned sum of the integer bucket counts. */
    long observationCount() {
        return observationCount;
    }
}
