package dev.quorumgate.metrics.format;

import java.math.BigInteger;

/**
 * A table of powers of ten with 126 significant bits, for {@link ShortestDecimal}. 10<sup>e</sup> is slightly less than
 * {@code (highBits(e) * 2^63 + lowBits(e)) * 2^(floorLog2(e) - 125)}, because the significand is truncated to an
 * integer and then incremented.
 */
final class PowersOfTen {
    /** The smallest exponent in the table: the one that scales the largest double. */
    static final int MIN_EXPONENT = -292;

    /** The largest exponent in the table: the one that scales the smallest double. */
    static final int MAX_EXPONENT = 324;

    private static final int BITS = 126;
    private static final int HALF_BITS = BITS / 2;

    private static final long[] HALVES = new long[2 * (MAX_EXPONENT - MIN_EXPONENT + 1)];

    static {
        BigInteger half = BigInteger.ONE.shiftLeft(HALF_BITS);
        for (int exponent = MIN_EXPONENT; exponent <= MAX_EXPONENT; exponent++) {
            BigInteger power = BigInteger.TEN.pow(Math.abs(exponent));
            int shift = BITS - 1 - floorLog2(exponent);
            BigInteger scaled = exponent < 0
                    ? BigInteger.ONE.shiftLeft(shift).divide(power)
                    : shift >= 0 ? power.shiftLeft(shift) : power.shiftRight(-shift);
            BigInteger[] halves = scaled.add(BigInteger.ONE).divideAndRemainder(half);
            int index = 2 * (exponent - MIN_EXPONENT);
            HALVES[index] = halves[0].longValueExact();
            HALVES[index + 1] = halves[1].longValueExact();
        }
    }

    private PowersOfTen() {}

    static long highBits(int exponent) {
        return HALVES[2 * (exponent - MIN_EXPONENT)];
    }

    static long lowBits(int exponent) {
        return HALVES[2 * (exponent - MIN_EXPONENT) + 1];
    }

    /**
     * Returns the largest n with {@code 2^n <= 10^exponent}. Uses log2(10) in units of 2^-38, which is precise enough
     * for the table's range.
     */
    static int floorLog2(int exponent) {
        return (int) ((exponent * 913_124_641_741L) >> 38);
    }
}
