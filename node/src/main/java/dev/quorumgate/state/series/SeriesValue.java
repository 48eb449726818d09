package dev.quorumgate.state.series;

import dev.quorumgate.metrics.model.MetricType;

/** The value of one series in a {@link SeriesTree}. Immutable. */
public final class SeriesValue {
    private final byte[] fields;
    private final long renewedNanos;

    /** @param fields those of the metric after its labels; the array must not change afterwards */
    public SeriesValue(byte[] fields, long renewedNanos) {
        this.fields = fields;
        this.renewedNanos = renewedNanos;
    }

    /** The caller must not change the array. */
    public byte[] fields() {
        return fields;
    }

    /** Returns the reading of the expiry clock at the last push of the series; 0 if expiry was off. */
    public long renewedNanos() {
        return renewedNanos;
    }

    /** An untyped family can get a type later. Its values are converted as they are read, because there may be millions. */
    byte[] fieldsAs(MetricType type) {
        if (type == MetricType.UNTYPED || !type.isPlain() || fields[0] != MetricType.UNTYPED.valueTag()) {
            return fields;
        }
        byte[] typed = fields.clone();
        typed[0] = type.valueTag();
        return typed;
    }
}
