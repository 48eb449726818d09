package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.MetricType;

/**
 * Determines how a pushed gauge value is combined with the stored value. The constant names are stored in the Raft log.
 */
public enum GaugeMode {
    LAST,
    SUM,
    MAX,
    MIN,
    /** Like {@link #LAST}, but also removes the series that are missing from the push. */
    REPLACE,
    /** Like {@link #REPLACE}, but all exports of one run count as one push. */
    LAST_RUN,
    /** Like {@link #SUM}, but an OTLP process must keep exporting a series to stay in its sum. */
    SUM_RECENT;

    /** Returns whether metrics of this type are always summed, regardless of the gauge mode. */
    public static boolean isIgnoredFor(MetricType type) {
        return type == MetricType.COUNTER || type == MetricType.HISTOGRAM || type == MetricType.SUMMARY;
    }

    public boolean isSum() {
        return this == SUM || this == SUM_RECENT;
    }

    public boolean keepsLastValue() {
        return this == LAST || removesMissingSeries();
    }

    public boolean removesMissingSeries() {
        return this == REPLACE || this == LAST_RUN;
    }

    /** Returns the gauge's new value under this mode. As in PromQL, the maximum and the minimum ignore NaN. */
    double combine(double stored, double pushed) {
        return switch (this) {
            case LAST, REPLACE, LAST_RUN -> pushed;
            case SUM, SUM_RECENT -> stored + pushed;
            case MAX -> Double.isNaN(stored) || pushed > stored ? pushed : stored;
            case MIN -> Double.isNaN(stored) || pushed < stored ? pushed : stored;
        };
    }
}
