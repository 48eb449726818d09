package dev.quorumgate.metrics.format;

/**
 * Finds the shortest decimal that parses as a given double, choosing the closest if several are equally short. The
 * result is {@code digits * 10^exponent}, where the digits may have trailing zeros.
 *
 * <p>{@link Double#toString(double)} is unsuitable: its output is not always shortest before JDK 19, and always has at
 * least two digits in later versions.
 *
 * <p>Source: Raffaello Giulietti, "The Schubfach way to render doubles" (2020). The algorithm chooses the exponent at
 * which decimals are just dense enough that at least one lies in the double's rounding interval. At most one decimal
 * with one digit fewer can then lie in the interval, so only four candidates need to be checked.
 */
final class ShortestDecimal {
    private static final int FRACTION_BITS = 52;
    private static final long HIDDEN_BIT = 1L << FRACTION_BITS;
    private static final int EXPONENT_MASK = 0x7FF;
    private static final int EXPONENT_BIAS = 1075;
    private static final int EXPONENT_MIN = 1 - EXPONENT_BIAS;
    private static final long LOW_63_BITS = Long.MAX_VALUE;

    private ShortestDecimal() {}

    /**
     * Returns the base-10 exponent of a double's shortest decimal.
     *
     * @param bits the raw bits of a finite, positive double
     */
    static int decimalExponent(long bits) {
        int q = binaryExponent(bits);
        // The constants are log10(2) and -log10(3/4), in units of 2^-41. The rounding interval is 2^q wide, or 3/4 of
        // that.
        long width = q * 661_971_961_083L;
        return (int) ((hasAsymmetricInterval(bits, q) ? width - 274_743_187_321L : width) >> 41);
    }

    /**
     * Returns the digits, at most 17, of a double's shortest decimal.
     *
     * @param bits the raw bits of a finite, positive double
     * @param exponent the result of {@link #decimalExponent} for the same bits
     */
    static long decimalDigits(long bits, int exponent) {
        int q = binaryExponent(bits);
        long c = significand(bits);
        // The double is c * 2^q. Its rounding interval runs from left to right, in units of 2^(q-2). The bounds are
        // included only if c is even, because ties round to even.
        long odd = c & 1;
        long center = 4 * c;
        long left = hasAsymmetricInterval(bits, q) ? center - 1 : center - 2;
        long right = center + 2;

        // The same three numbers in units of 10^exponent / 4.
        long high = PowersOfTen.highBits(-exponent);
        long low = PowersOfTen.lowBits(-exponent);
        int shift = q + PowersOfTen.floorLog2(-exponent) + 2;
        long scaled = multiplyRoundToOdd(high, low, center << shift);
        long lower = multiplyRoundToOdd(high, low, left << shift) + odd;
        long upper = multiplyRoundToOdd(high, low, right << shift) - odd;

        long digits = scaled >> 2;
        long tens = digits / 10 * 10;
        boolean tensFit = lower <= (tens << 2);
        boolean nextTensFit = ((tens + 10) << 2) <= upper;
        if (tensFit != nextTensFit) {
            return tensFit ? tens : tens + 10;
        }
        boolean digitsFit = lower <= (digits << 2);
        boolean nextDigitsFit = ((digits + 1) << 2) <= upper;
        if (digitsFit != nextDigitsFit) {
            return digitsFit ? digits : digits + 1;
        }
        long beyondMiddle = scaled - (4 * digits + 2);
        return beyondMiddle < 0 || (beyondMiddle == 0 && (digits & 1) == 0) ? digits : digits + 1;
    }

    private static int binaryExponent(long bits) {
        int biased = (int) (bits >>> FRACTION_BITS) & EXPONENT_MASK;
        return Math.max(biased, 1) - EXPONENT_BIAS;
    }

    private static long significand(long bits) {
        long fraction = bits & (HIDDEN_BIT - 1);
        return ((bits >>> FRACTION_BITS) & EXPONENT_MASK) == 0 ? fraction : fraction | HIDDEN_BIT;
    }

    /**
     * Returns whether the gap to the next lower double is half the gap to the next higher double, which is the case for
     * powers of two.
     */
    private static boolean hasAsymmetricInterval(long bits, int q) {
        return (bits & (HIDDEN_BIT - 1)) == 0 && q > EXPONENT_MIN;
    }

    /**
     * Multiplies {@code x} by a {@link PowersOfTen} significand, and divides by 2^127. Rounds to odd: the last bit is
     * set if the result is inexact, so that integer comparisons behave as for the exact product.
     */
    private static long multiplyRoundToOdd(long high, long low, long x) {
        long fraction = ((high * x) >>> 1) + Math.multiplyHigh(low, x);
        long integerPart = Math.multiplyHigh(high, x) + (fraction >>> 63);
        return integerPart | (((fraction & LOW_63_BITS) + LOW_63_BITS) >>> 63);
    }
}
