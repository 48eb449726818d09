package dev.quorumgate.metrics.format;

/**
 * Converts histogram and summary counts, which are unsigned 64-bit integers in protobuf and floating-point numbers in
 * the text formats.
 */
public final class Counts {
    private static final double END = 0x1p64;
    private static final double SIGNED_END = 0x1p63;

    private Counts() {}

    /** Returns whether the integer part of a non-negative count fits in an unsigned 64-bit integer. */
    public static boolean fitsInUint64(double count) {
        return count < END;
    }

    /** Returns whether a non-negative count is exactly an unsigned 64-bit integer. */
    public static boolean isInteger(double count) {
        return fitsInUint64(count) && Math.rint(count) == count;
    }

    /** Truncates a count to an unsigned 64-bit integer. The count must be {@linkplain #fitsInUint64 in range}. */
    public static long toUnsigned(double count) {
        return count < SIGNED_END ? (long) count : (long) (count - SIGNED_END) + Long.MIN_VALUE;
    }

    /** Returns the sum of two unsigned integers, or the maximum unsigned value on overflow. */
    public static long saturatedAdd(long a, long b) {
        long sum = a + b;
        return Long.compareUnsigned(sum, a) < 0 ? -1 : sum;
    }
}
