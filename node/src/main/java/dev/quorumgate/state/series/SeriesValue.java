package dev.quorumgate.state.series;

import dev.quorumgate.metrics.model.MetricType;

/** The value of one series in a {@link SeriesTree}. Immutable. */
public final class SeriesValue {
    private final byte[] fields;
    private final long renewedNanos;

    /**
     * Creates a value.
     *
     * @param fields the encoded metric fields that follow the labels; must not be modified afterwards
     */
    public SeriesValue(byte[] fields, long renewedNanos) {
        this.fields = fields;
        this.renewedNanos = renewedNanos;
    }

    /** Returns the encoded metric fields that follow the labels. The caller must not modify the array. */
    public byte[] fields() {
        return fields;
    }

    /** Returns the expiry clock's time at the last push of the series, or 0 if expiry was disabled. */
    public long renewedNanos() {
        return renewedNanos;
    }

    /**
     * Returns the encoded fields, converted to the given type if they are untyped. When a family gains a type, its
     * values are converted on read, because there may be millions.
     */
    byte[] fieldsForType(MetricType type) {
        if (type == MetricType.UNTYPED || !type.isScalar() || fields[0] != MetricType.UNTYPED.valueTag()) {
            return fields;
        }
        byte[] typed = fields.clone();
        typed[0] = type.valueTag();
        return typed;
    }
}
