package dev.quorumgate.http.json;

import dev.quorumgate.metrics.format.NativeSchemas;

/**
 * Bounds of the exponential buckets of native histograms. Those of schema {@code s} are the powers of 2^(2^-s).
 *
 * <p>Prometheus takes them from a table of doubles that are not always the nearest ones. The products here give exactly the same
 * numbers. {@code SameApiAsPushgatewayTest} compares all of them.
 */
final class NativeBounds {

    /** An exponent above that of every double. */
    private static final int EXPONENT_END = 5000;

    /** For each schema, the factor between consecutive bounds. The root of two is one bit below the nearest double. */
    private static final double[] FACTORS = new double[NativeSchemas.MAX + 1];

    static {
        FACTORS[1] = Math.nextDown(Math.sqrt(2));
        for (int schema = 2; schema <= NativeSchemas.MAX; schema++) {
            FACTORS[schema] = StrictMath.pow(2, 1.0 / (1 << schema));
        }
    }

    private NativeBounds() {}

    /** Returns the upper bound of the bucket at {@code index}. The lower bound is the upper one of the bucket before. */
    static double upper(int index, int schema) {
        if (schema <= 0) {
            return scaled(1, (long) index << -schema);
        }
        double fraction = 0.5;
        int within = index & ((1 << schema) - 1);
        for (int level = 1; level <= schema; level++) {
            if ((within >> (schema - level) & 1) == 1) {
                fraction *= FACTORS[level];
            }
        }
        return scaled(fraction * 2, index >> schema);
    }

    /** In Prometheus, the last bound below infinity is finite, so that the largest double is in a bucket. */
    private static double scaled(double fraction, long exponent) {
        if (fraction == 1 && exponent == Double.MAX_EXPONENT + 1) {
            return Double.MAX_VALUE;
        }
        return Math.scalb(fraction, (int) Math.max(-EXPONENT_END, Math.min(EXPONENT_END, exponent)));
    }
}
