package dev.quorumgate.metrics.model;

import java.util.Locale;
import java.util.Optional;

/** The type of a metric family, with its enum number in the Prometheus protobuf format. */
public enum MetricType {
    COUNTER(0),
    GAUGE(1),
    SUMMARY(2),
    UNTYPED(3),
    HISTOGRAM(4),
    GAUGE_HISTOGRAM(5);

    private static final MetricType[] ALL = values();

    private final int number;
    private final String word = name().toLowerCase(Locale.ROOT);

    MetricType(int number) {
        this.number = number;
    }

    /** Returns the type with the given protobuf enum number, or empty if the number is unknown. */
    public static Optional<MetricType> ofNumber(int number) {
        for (MetricType type : ALL) {
            if (type.number == number) {
                return Optional.of(type);
            }
        }
        return Optional.empty();
    }

    /** Returns the enum number in the Prometheus protobuf format. */
    public int number() {
        return number;
    }

    /** Returns the type in lower case, such as {@code gauge}. */
    public String lowerCaseName() {
        return word;
    }

    /** Returns whether a family {@code X} of this type is also exposed as {@code X_sum} and {@code X_count}. */
    public boolean hasSumAndCount() {
        return this == SUMMARY || hasBuckets();
    }

    /** Returns whether a family {@code X} of this type is also exposed as {@code X_bucket}. */
    public boolean hasBuckets() {
        return this == HISTOGRAM || this == GAUGE_HISTOGRAM;
    }

    /** Returns whether a metric of this type is a single number. */
    public boolean isScalar() {
        return !hasSumAndCount();
    }

    /**
     * Returns whether families of both types can be exposed as one family. Equal types are compatible, and untyped is
     * also compatible with counter and gauge.
     */
    public boolean isCompatibleWith(MetricType other) {
        return this == other || ((this == UNTYPED || other == UNTYPED) && isScalar() && other.isScalar());
    }

    /**
     * Returns the protobuf tag of this type's value field in {@code io.prometheus.client.Metric}. Supports only
     * counter, gauge and untyped. Their value messages have the same layout, so replacing the tag changes a value's
     * type.
     */
    public byte valueTag() {
        int field = switch (this) {
            case GAUGE -> 2;
            case COUNTER -> 3;
            case UNTYPED -> 5;
            case SUMMARY, HISTOGRAM, GAUGE_HISTOGRAM -> throw new IllegalStateException(this + " is not plain");
        };
        return (byte) ((field << 3) | 2);
    }
}
