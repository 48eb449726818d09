package dev.quorumgate.http.json;

import dev.quorumgate.metrics.format.Decimals;

/** Formats sample values as strings, because JSON has no NaN, and many parsers lose precision on large integers. */
public final class SampleValueFormat {
    private SampleValueFormat() {}

    /** Formats a value as in the Prometheus text format, except that negative zero keeps its sign. */
    public static String format(double value) {
        return value == 0 && 1 / value < 0 ? "-0" : Decimals.format(value);
    }

    /**
     * Formats an observation count: {@code floatCount} if it is positive, and otherwise {@code count} as an unsigned
     * integer without an exponent.
     */
    public static String formatCount(double floatCount, long count) {
        return floatCount > 0 ? format(floatCount) : Long.toUnsignedString(count);
    }

    /** Parses a value or count that this class has formatted. */
    public static double parse(String text) {
        return Double.parseDouble(text.replace("Inf", "Infinity"));
    }
}
