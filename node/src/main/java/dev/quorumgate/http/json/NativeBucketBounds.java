package dev.quorumgate.http.json;

import dev.quorumgate.metrics.format.NativeSchemas;

/**
 * Computes the bucket bounds of native histograms. For schema {@code s}, the bounds are the powers of 2^(2^-s).
 *
 * <p>Prometheus reads the bounds from a table whose values are not always the nearest doubles. This class reproduces
 * that table exactly, which {@code SameApiAsPushgatewayTest} verifies for every bound.
 */
final class NativeBucketBounds {

    /** The limit to which exponents are clamped, beyond the exponent range of a double. */
    private static final int EXPONENT_LIMIT = 5000;

    /**
     * The ratio of consecutive bounds, indexed by schema. To match Prometheus, the square root of two is one ulp below
     * the nearest double.
     */
    private static final double[] FACTORS = new double[NativeSchemas.MAX + 1];

    static {
        FACTORS[1] = Math.nextDown(Math.sqrt(2));
        for (int schema = 2; schema <= NativeSchemas.MAX; schema++) {
            FACTORS[schema] = StrictMath.pow(2, 1.0 / (1 << schema));
        }
    }

    private NativeBucketBounds() {}

    /** Returns the upper bound of the bucket at {@code index}, which is also the lower bound of the next bucket. */
    static double upperBound(int index, int schema) {
        if (schema <= 0) {
            return scaleByPowerOfTwo(1, (long) index << -schema);
        }
        double fraction = 0.5;
        int fractionIndex = index & ((1 << schema) - 1);
        for (int level = 1; level <= schema; level++) {
            if ((fractionIndex >> (schema - level) & 1) == 1) {
                fraction *= FACTORS[level];
            }
        }
        return scaleByPowerOfTwo(fraction * 2, index >> schema);
    }

    /**
     * Returns {@code fraction * 2^exponent}. As in Prometheus, 2^1024 becomes {@link Double#MAX_VALUE}, so that the
     * largest double falls into a finite bucket.
     */
    private static double scaleByPowerOfTwo(double fraction, long exponent) {
        if (fraction == 1 && exponent == Double.MAX_EXPONENT + 1) {
            return Double.MAX_VALUE;
        }
        return Math.scalb(fraction, (int) Math.max(-EXPONENT_LIMIT, Math.min(EXPONENT_LIMIT, exponent)));
    }
}
