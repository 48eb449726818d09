package dev.quorumgate.state.exports;

import dev.quorumgate.state.senders.StreamValues;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The values of the series that one condition names, as one run has counted them. Immutable. */
record ConditionValues(StreamValues bySeries) {
    static final ConditionValues NONE = new ConditionValues(StreamValues.NONE);

    /** @param grows whether it is a count, which later exports can only raise */
    record Value(double value, boolean grows) {
        private static Value decode(byte[] encoded) {
            ByteBuffer in = ByteBuffer.wrap(encoded);
            return new Value(in.getDouble(), in.get() != 0);
        }

        /** All NaNs get the same bits, on any processor. */
        private byte[] encode() {
            return ByteBuffer.allocate(Double.BYTES + 1)
                    .putLong(Double.doubleToLongBits(value))
                    .put((byte) (grows ? 1 : 0))
                    .array();
        }
    }

    static ConditionValues decode(byte[] encoded) {
        return new ConditionValues(new StreamValues(encoded));
    }

    byte[] encode() {
        return bySeries.packed();
    }

    int size() {
        return bySeries.size();
    }

    /** Returns the value at a position below {@link #size}. */
    Value at(int position) {
        return Value.decode(bySeries.value(position));
    }

    /** Returns the number for a series; 0 if the run has not sent it. */
    double of(long series) {
        byte[] encoded = bySeries.get(series);
        return encoded == null ? 0 : Value.decode(encoded).value();
    }

    ConditionValues with(Map<Long, Value> changed) {
        SortedMap<Long, byte[]> encoded = new TreeMap<>();
        changed.forEach((series, value) -> encoded.put(series, value.encode()));
        return new ConditionValues(bySeries.with(encoded));
    }
}
