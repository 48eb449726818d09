package dev.quorumgate.metrics.parse.text;

import java.nio.charset.StandardCharsets;

/**
 * Parses floats in the text format. Accepts {@code -nan} and the syntax of Go's {@code strconv.ParseFloat}, except for
 * hexadecimal numbers and underscores. {@link Double#parseDouble} alone is unsuitable: it accepts {@code 1f},
 * {@code 0x1p3} and whitespace, converts {@code 1e999} to infinity, and rejects {@code inf}.
 */
final class DecimalParser {
    /** An integer with at most this many digits is below 2^53, so a double represents it exactly. */
    private static final int EXACT_DIGITS_MAX = 15;

    /** The powers of ten that a double represents exactly. Multiplying or dividing by them rounds only once. */
    private static final double[] EXACT_POWERS = {
        1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19,
        1e20, 1e21, 1e22
    };

    /** The value at which exponents saturate. No mantissa is long enough to offset an exponent this large. */
    private static final int EXPONENT_MAX = 1_000_000_000;

    private final byte[] token;
    private final int from;
    private final int to;
    private int position;

    private DecimalParser(byte[] token, int from, int to) {
        this.token = token;
        this.from = from;
        this.to = to;
        this.position = from;
    }

    /**
     * Parses a byte range as a correctly rounded double. Underflow yields zero.
     *
     * @throws NotAFloatException if the range is not a number, or overflows a double
     */
    static double parse(byte[] token, int from, int to) throws NotAFloatException {
        return new DecimalParser(token, from, to).parse();
    }

    private double parse() throws NotAFloatException {
        boolean signed = isAt('+') || isAt('-');
        boolean negative = isAt('-');
        if (signed) {
            position++;
        }
        double magnitude = isAtDigit() || isAt('.') ? parseDecimal() : parseInfOrNan();
        return negative && !Double.isNaN(magnitude) ? -magnitude : magnitude;
    }

    private double parseDecimal() throws NotAFloatException {
        long mantissa = 0;
        int significantDigits = 0;
        int digitCount = 0;
        int fractionDigits = 0;
        boolean sawPoint = false;
        for (; isAtDigit() || (!sawPoint && isAt('.')); position++) {
            if (isAt('.')) {
                sawPoint = true;
                continue;
            }
            digitCount++;
            fractionDigits += sawPoint ? 1 : 0;
            if (significantDigits <= EXACT_DIGITS_MAX) {
                mantissa = mantissa * 10 + (token[position] - '0');
            }
            significantDigits += mantissa == 0 ? 0 : 1;
        }
        if (digitCount == 0) {
            throw new NotAFloatException();
        }
        int exponent = parseExponent();
        if (position != to) {
            throw new NotAFloatException();
        }
        if (mantissa == 0) {
            return 0;
        }
        int power = exponent - fractionDigits;
        if (significantDigits > EXACT_DIGITS_MAX || Math.abs(power) >= EXACT_POWERS.length) {
            return parseWithJdk();
        }
        return power < 0 ? mantissa / EXACT_POWERS[-power] : mantissa * EXACT_POWERS[power];
    }

    private int parseExponent() throws NotAFloatException {
        if (!isAt('e') && !isAt('E')) {
            return 0;
        }
        position++;
        boolean negative = isAt('-');
        if (negative || isAt('+')) {
            position++;
        }
        if (!isAtDigit()) {
            throw new NotAFloatException();
        }
        int exponent = 0;
        for (; isAtDigit(); position++) {
            exponent = exponent < EXPONENT_MAX / 10 ? exponent * 10 + (token[position] - '0') : EXPONENT_MAX;
        }
        return negative ? -exponent : exponent;
    }

    /** Parses the magnitude with the JDK. The syntax has already been validated, so the JDK's leniency is harmless. */
    private double parseWithJdk() throws NotAFloatException {
        double value = Double.parseDouble(new String(token, from, to - from, StandardCharsets.ISO_8859_1));
        if (Double.isInfinite(value)) {
            throw new NotAFloatException();
        }
        return Math.abs(value);
    }

    /**
     * Parses {@code inf}, {@code infinity} or {@code nan}. NaN may follow a sign, because C and awk print 0/0 with one.
     */
    private double parseInfOrNan() throws NotAFloatException {
        if (remainderEquals("inf") || remainderEquals("infinity")) {
            return Double.POSITIVE_INFINITY;
        }
        if (remainderEquals("nan")) {
            return Double.NaN;
        }
        throw new NotAFloatException();
    }

    /** Returns whether the remaining input equals a lowercase word, ignoring case. */
    private boolean remainderEquals(String word) {
        if (to - position != word.length()) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            // Setting bit 0x20 lowercases an ASCII letter, and never turns a non-letter into a letter.
            if ((token[position + i] | 0x20) != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private boolean isAt(char expected) {
        return position < to && token[position] == expected;
    }

    private boolean isAtDigit() {
        return position < to && token[position] >= '0' && token[position] <= '9';
    }
}
