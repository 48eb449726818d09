package dev.quorumgate.state.exports;

import dev.quorumgate.state.senders.StreamValues;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The values that one run has reported for the series that a failure condition refers to. Immutable. */
record ConditionValues(StreamValues bySeries) {
    static final ConditionValues NONE = new ConditionValues(StreamValues.NONE);

    /**
     * The value of one series.
     *
     * @param isMonotonic true if the value is a count, which later exports can only increase
     */
    record SeriesValue(double value, boolean isMonotonic) {
        private static SeriesValue decode(byte[] encoded) {
            ByteBuffer in = ByteBuffer.wrap(encoded);
            return new SeriesValue(in.getDouble(), in.get() != 0);
        }

        /** Encodes the value with a canonical NaN, so that all CPUs produce the same bytes. */
        private byte[] encode() {
            return ByteBuffer.allocate(Double.BYTES + 1)
                    .putLong(Double.doubleToLongBits(value))
                    .put((byte) (isMonotonic ? 1 : 0))
                    .array();
        }
    }

    static ConditionValues decode(byte[] encoded) {
        return new ConditionValues(new StreamValues(encoded));
    }

    byte[] encode() {
        return bySeries.packedBytes();
    }

    int size() {
        return bySeries.size();
    }

    SeriesValue valueAt(int position) {
        return SeriesValue.decode(bySeries.valueAt(position));
    }

    /** Returns the value of a series, or 0 if the run has not sent that series. */
    double valueOrZero(long seriesId) {
        byte[] encoded = bySeries.get(seriesId);
        return encoded == null ? 0 : SeriesValue.decode(encoded).value();
    }

    ConditionValues with(Map<Long, SeriesValue> changed) {
        SortedMap<Long, byte[]> encoded = new TreeMap<>();
        changed.forEach((seriesId, value) -> encoded.put(seriesId, value.encode()));
        return new ConditionValues(bySeries.with(encoded));
    }
}
