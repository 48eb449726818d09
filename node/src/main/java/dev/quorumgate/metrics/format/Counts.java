package dev.quorumgate.metrics.format;

/** Converts counts, which are unsigned 64-bit integers in protobuf and floats in text. */
public final class Counts {
    private static final double END = 0x1p64;
    private static final double SIGNED_END = 0x1p63;

    private Counts() {}

    /** Whether a count, which is not negative, fits in 64 bits without its fraction. */
    public static boolean fits(double count) {
        return count < END;
    }

    /** Whether a count, which is not negative, is a 64-bit integer. */
    public static boolean isInteger(double count) {
        return fits(count) && Math.rint(count) == count;
    }

    /** A count that {@linkplain #fits fits}, without its fraction, as an unsigned integer. */
    public static long toUnsigned(double count) {
        return count < SIGNED_END ? (long) count : (long) (count - SIGNED_END) + Long.MIN_VALUE;
    }

    /** The sum of unsigned integers, or the largest integer if that is beyond 64 bits. */
    public static long add(long a, long b) {
        long sum = a + b;
        return Long.compareUnsigned(sum, a) < 0 ? -1 : sum;
    }
}
