package dev.quorumgate.metrics.format;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import tools.jackson.core.io.NumberOutput;

/**
 * Formats numbers for the text exposition formats, without allocating. The output is the shortest decimal that parses
 * as the same double, as with Go's {@code strconv.FormatFloat(x, 'g', -1, 64)}, except that negative zero is {@code 0}.
 *
 * <p>The output must match the Pushgateway's: bucket bounds become values of the {@code le} label, so a different
 * spelling could create a different series.
 *
 * <p>Jackson finds the digits, because {@link Double#toString(double)} is not always shortest before JDK 19. It writes
 * them in Java's layout, which this class changes in place to Go's.
 */
public final class Decimals {
    /** The maximum length of a formatted number, as in {@code -2.2250738585072014e-308}. */
    public static final int LENGTH_MAX = 24;

    /**
     * Go uses plain notation from {@code 1e-4} to below {@code 1e6}, and Java from {@code 1e-3} to below {@code 1e7}.
     */
    private static final double PLAIN_END = 1e6;

    private static final double JAVA_PLAIN_START = 1e-3;
    private static final double JAVA_PLAIN_END = 1e7;

    /**
     * Up to this number, Java's layout prefers two close digits to a single one: {@code 4.9E-324} for {@code 5e-324}.
     */
    private static final double TINY_MAX = 20 * Double.MIN_VALUE; // 1e-322

    private static final byte[] LEADING_ZEROS = toAsciiBytes("0.000");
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
        if (magnitude < PLAIN_END && (int) value == value) {
            return NumberOutput.outputInt((int) value, out, offset);
        }
        if (!Double.isFinite(value)) {
            return writeLiteral(Double.isNaN(value) ? NAN : value > 0 ? INFINITY : NEGATIVE_INFINITY, out, offset);
        }
        if (magnitude <= TINY_MAX) {
            String oneDigit = String.format(Locale.ROOT, "%.0e", value);
            if (Double.parseDouble(oneDigit) == value) {
                return writeLiteral(toAsciiBytes(oneDigit), out, offset);
            }
        }
        int end = NumberOutput.outputDouble(value, out, offset);
        if (magnitude >= JAVA_PLAIN_START && magnitude < PLAIN_END) {
            return end;
        }
        int start = value < 0 ? offset + 1 : offset;
        if (magnitude >= PLAIN_END && magnitude < JAVA_PLAIN_END) {
            // 1234567.5 becomes 1.2345675e+06.
            System.arraycopy(out, start + 1, out, start + 2, 6);
            out[start + 1] = '.';
            return writeExponent(6, out, trimZeros(out, end));
        }
        return convertScientific(out, start, end, magnitude < 1);
    }

    /** Returns the output of {@link #write} as a string. */
    public static String format(double value) {
        byte[] text = new byte[LENGTH_MAX];
        return new String(text, 0, write(value, text, 0), StandardCharsets.ISO_8859_1);
    }

    /** Converts an unsigned number such as {@code 1.5E-7} to Go's layout, and returns its new end. */
    private static int convertScientific(byte[] out, int start, int end, boolean hasNegativeExponent) {
        int exponent = 0;
        int position = end - 1;
        for (int weight = hasNegativeExponent ? -1 : 1; out[position] != 'E' && out[position] != '-'; weight *= 10) {
            exponent += weight * (out[position--] - '0');
        }
        int digitsEnd = trimZeros(out, hasNegativeExponent ? position - 1 : position);
        if (exponent != -4) {
            return writeExponent(exponent, out, digitsEnd);
        }
        // 1.5E-4 becomes 0.00015.
        int fractionDigits = Math.max(0, digitsEnd - start - 2);
        System.arraycopy(out, start + 2, out, start + LEADING_ZEROS.length + 1, fractionDigits);
        out[start + LEADING_ZEROS.length] = out[start];
        return writeLiteral(LEADING_ZEROS, out, start) + 1 + fractionDigits;
    }

    /** Returns the end of a number with a decimal point, without its trailing zeros and a trailing point. */
    private static int trimZeros(byte[] out, int end) {
        int last = end - 1;
        while (out[last] == '0') {
            last--;
        }
        return out[last] == '.' ? last : last + 1;
    }

    private static int writeExponent(int exponent, byte[] out, int offset) {
        int end = offset;
        out[end++] = 'e';
        out[end++] = (byte) (exponent < 0 ? '-' : '+');
        if (Math.abs(exponent) < 10) {
            out[end++] = '0';
        }
        return NumberOutput.outputInt(Math.abs(exponent), out, end);
    }

    private static int writeLiteral(byte[] literal, byte[] out, int offset) {
        System.arraycopy(literal, 0, out, offset, literal.length);
        return offset + literal.length;
    }

    private static byte[] toAsciiBytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
