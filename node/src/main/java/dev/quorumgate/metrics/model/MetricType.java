package dev.quorumgate.metrics.model;

import java.util.Locale;
import java.util.Optional;

/** The type of a metric family, with its number in the client model. */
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

    /** Returns the type with this number in the client model; empty if there is none. */
    public static Optional<MetricType> ofNumber(int number) {
        for (MetricType type : ALL) {
            if (type.number == number) {
                return Optional.of(type);
            }
        }
        return Optional.empty();
    }

    /** Returns the number in the client model. */
    public int number() {
        return number;
    }

    /** Returns the type in lower case, such as {@code gauge}. */
    public String word() {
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
    public boolean isPlain() {
        return !hasSumAndCount();
    }

    /**
     * Returns whether families of both types can be exposed as one. An untyped family states no type, so it fits every plain
     * type.
     */
    public boolean fits(MetricType other) {
        return this == other || ((this == UNTYPED || other == UNTYPED) && isPlain() && other.isPlain());
    }

    /**
     * Returns the tag of the field of {@code io.prometheus.client.Metric} for a value of this type, which must be plain. The
     * messages in these fields are the same, so another tag gives a value another type.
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
