package dev.quorumgate.http.json;

import dev.quorumgate.metrics.format.Decimals;

/** Formats sample values as strings, because JSON has no NaN, and many parsers lose digits of large whole numbers. */
public final class Numbers {
    private Numbers() {}

    /** Formats a value like the text format, except for negative zero. */
    public static String format(double value) {
        return value == 0 && 1 / value < 0 ? "-0" : Decimals.format(value);
    }

    /** Formats a count of observations: the integer one without an exponent, unless there is a floating-point one. */
    public static String formatCount(double floatCount, long count) {
        return floatCount > 0 ? format(floatCount) : Long.toUnsignedString(count);
    }
}
