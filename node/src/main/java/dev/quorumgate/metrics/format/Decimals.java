package dev.quorumgate.metrics.format;

import java.nio.charset.StandardCharsets;

/**
 * Formats numbers for the text exposition formats, without allocating. The output is the shortest decimal that parses
 * as the same double, as with Go's {@code strconv.FormatFloat(x, 'g', -1, 64)}, except that negative zero is {@code 0}.
 *
 * <p>The output must match the Pushgateway's: bucket bounds become values of the {@code le} label, so a different
 * spelling could create a different series.
 */
public final class Decimals {
    /** The maximum length of a formatted number, as in {@code -2.2250738585072014e-308}. */
    public static final int LENGTH_MAX = 24;

    /** The range of decimal exponents outside which numbers are written in scientific notation. */
    private static final int PLAIN_EXPONENT_MIN = -4;

    private static final int PLAIN_EXPONENT_MAX = 5;
    private static final long PLAIN_WHOLE_END = 1_000_000;

    /** Every integer below this limit is exactly representable as a double, so its own digits are the shortest form. */
    private static final double EXACT_WHOLE_END = 1L << 53;

    /** The smallest number with a given digit count, indexed by that count. */
    private static final long[] LEAST_OF_LENGTH = new long[19];

    static {
        for (int length = 2; length < LEAST_OF_LENGTH.length; length++) {
            LEAST_OF_LENGTH[length] = Math.max(1, LEAST_OF_LENGTH[length - 1]) * 10;
        }
    }

    private static final byte[] NAN = toAsciiBytes("NaN");
    private static final byte[] INFINITY = toAsciiBytes("+Inf");
    private static final byte[] NEGATIVE_INFINITY = toAsciiBytes("-Inf");

    private Decimals() {}

    /**
     * Writes the shortest decimal form of a number as ASCII.
     *
     * @param out the destination, with at least {@link #LENGTH_MAX} bytes available from the offset
     * @return the offset after the number
     */
    public static int write(double value, byte[] out, int offset) {
        double magnitude = Math.abs(value);
        if (!(magnitude <= Double.MAX_VALUE)) {
            return writeNonFinite(value, out, offset);
        }
        int start = offset;
        if (value < 0) {
            out[start++] = '-';
        }
        long integerPart = (long) magnitude;
        if (integerPart == magnitude && magnitude < EXACT_WHOLE_END) {
            return integerPart < PLAIN_WHOLE_END
                    ? writeDigits(integerPart, out, start)
                    : writeDecimal(integerPart, 0, out, start);
        }
        long bits = Double.doubleToRawLongBits(magnitude);
        int exponent = ShortestDecimal.decimalExponent(bits);
        return writeDecimal(ShortestDecimal.decimalDigits(bits, exponent), exponent, out, start);
    }

    /** Returns the output of {@link #write} as a string. */
    public static String format(double value) {
        byte[] text = new byte[LENGTH_MAX];
        return new String(text, 0, write(value, text, 0), StandardCharsets.ISO_8859_1);
    }

    private static int writeNonFinite(double value, byte[] out, int offset) {
        byte[] literal = Double.isNaN(value) ? NAN : value > 0 ? INFINITY : NEGATIVE_INFINITY;
        System.arraycopy(literal, 0, out, offset, literal.length);
        return offset + literal.length;
    }

    /** Writes {@code digits * 10^exponent} in plain or scientific notation. */
    private static int writeDecimal(long digits, int exponent, byte[] out, int offset) {
        long significant = digits;
        int power = exponent;
        while (significant % 10 == 0) {
            significant /= 10;
            power++;
        }
        // Leave one byte free in front, so that the digits before the decimal point can shift left.
        int end = writeDigits(significant, out, offset + 1);
        int count = end - offset - 1;
        int leadingExponent = power + count - 1;
        if (leadingExponent < PLAIN_EXPONENT_MIN || leadingExponent > PLAIN_EXPONENT_MAX) {
            out[offset] = out[offset + 1];
            out[offset + 1] = '.';
            return writeExponent(leadingExponent, out, count == 1 ? offset + 1 : end);
        }
        if (leadingExponent < 0) {
            return insertLeadingZeros(leadingExponent, count, out, offset);
        }
        // The number has a fraction, because small integers never reach this method.
        System.arraycopy(out, offset + 1, out, offset, leadingExponent + 1);
        out[offset + leadingExponent + 1] = '.';
        return end;
    }

    /** Inserts {@code 0.} and leading zeros before digits that were already written one byte after the offset. */
    private static int insertLeadingZeros(int leadingExponent, int count, byte[] out, int offset) {
        int zeros = 1 - leadingExponent;
        System.arraycopy(out, offset + 1, out, offset + zeros, count);
        for (int i = 0; i < zeros; i++) {
            out[offset + i] = '0';
        }
        out[offset + 1] = '.';
        return offset + zeros + count;
    }

    private static int writeExponent(int exponent, byte[] out, int offset) {
        int magnitude = Math.abs(exponent);
        out[offset] = 'e';
        out[offset + 1] = (byte) (exponent < 0 ? '-' : '+');
        int end = offset + 2;
        if (magnitude < 10) {
            out[end++] = '0';
        }
        return writeDigits(magnitude, out, end);
    }

    /** Writes a non-negative integer, and returns the offset after it. */
    private static int writeDigits(long number, byte[] out, int offset) {
        int end = offset + digitCount(number);
        int position = end;
        long rest = number;
        // Do most of the work in ints, whose division is much cheaper.
        while (rest > Integer.MAX_VALUE) {
            long higher = rest / 100_000_000;
            int lower = (int) (rest - higher * 100_000_000);
            for (int i = 0; i < 8; i++) {
                out[--position] = (byte) ('0' + lower % 10);
                lower /= 10;
            }
            rest = higher;
        }
        int low = (int) rest;
        do {
            out[--position] = (byte) ('0' + low % 10);
            low /= 10;
        } while (low > 0);
        return end;
    }

    private static int digitCount(long number) {
        // 1233 / 4096 approximates log10(2), so the estimate is exact or one too high.
        int length = (((Long.SIZE - Long.numberOfLeadingZeros(number | 1)) * 1233) >> 12) + 1;
        return number < LEAST_OF_LENGTH[length] ? length - 1 : length;
    }

    private static byte[] toAsciiBytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
