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
final class NativeBuckets {
    private static final int SPAN_OFFSET = 1 << 3;
    private static final int SPAN_LENGTH = 2 << 3;

    private final String side;
    private long spans;
    private long bucketsInSpans;
    private @Nullable String spanError;

    private long deltas;
    private long lastCount;
    private long total;
    private @Nullable String deltaError;

    private long counts;
    private @Nullable String countError;

    /** Creates a validator for the {@code negative} or {@code positive} side of a histogram. */
    NativeBuckets(String side) {
        this.side = side;
    }

    void readSpan(WireReader reader) throws WireFormatException {
        long offset = 0;
        long length = 0;
        int entered = reader.enter();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case SPAN_OFFSET -> offset = reader.readSigned32();
                case SPAN_LENGTH -> length = reader.readVarint() & 0xFFFF_FFFFL;
                default -> reader.skip(tag);
            }
        }
        reader.leave(entered);
        spans++;
        bucketsInSpans += length;
        if (spans > 1 && offset < 0 && spanError == null) {
            spanError = "span number " + spans + " has offset " + offset + ", which must not be negative";
        }
    }

    void readDeltas(WireReader reader) throws WireFormatException {
        int entered = reader.enter();
        while (reader.hasMore()) {
            addDelta(reader.readSigned());
        }
        reader.leave(entered);
    }

    void readCounts(WireReader reader) throws WireFormatException {
        int entered = reader.enter();
        while (reader.hasMore()) {
            addCount(reader.readDouble());
        }
        reader.leave(entered);
    }

    /** Records the next integer bucket, whose count is relative to the previous bucket. */
    void addDelta(long delta) {
        deltas++;
        lastCount += delta;
        if (lastCount < 0 && deltaError == null) {
            deltaError = "bucket number " + deltas + " has observation count of " + lastCount;
        }
        total = Counts.add(total, lastCount);
    }

    /** Records the absolute count of the next float bucket. */
    void addCount(double count) {
        counts++;
        if (!(count >= 0) && countError == null) {
            countError = "bucket number " + counts + " has observation count of " + Decimals.format(count);
        }
    }

    boolean isEmpty() {
        return spans == 0 && deltas == 0 && counts == 0;
    }

    /** Returns the first error in the spans and in the float or integer buckets, or null if they are valid. */
    @Nullable
    String error(boolean floats) {
        long buckets = floats ? counts : deltas;
        String found = spanError;
        if (found == null && bucketsInSpans != buckets) {
            found = "spans need " + bucketsInSpans + " buckets, have " + buckets + " buckets";
        }
        if (found == null) {
            found = floats ? countError : deltaError;
        }
        return found == null ? null : side + " side: " + found;
    }

    /** Returns the unsigned sum of the integer bucket counts. */
    long total() {
        return total;
    }
}
