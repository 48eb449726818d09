package dev.quorumgate.gateway.scrape;

/**
 * Computes the CRC-32 of two concatenated chunks from their individual CRCs. Appending n zero bits to data multiplies
 * its CRC, as a polynomial over GF(2), by x^n modulo the CRC polynomial. The second chunk's CRC is then added.
 *
 * <p>Polynomials are bit-reflected, as in CRC-32 itself: the highest bit is the coefficient of x^0.
 */
final class Crc32Combination {
    private static final int POLYNOMIAL = 0xEDB88320;
    private static final int ONE = 0x80000000;

    /** A lookup table that holds x^(2^n), modulo the CRC polynomial, at index n. */
    private static final int[] POWERS = buildPowerTable();

    private Crc32Combination() {}

    /**
     * Returns the factor that {@link #combine} needs for a second chunk of the given length. The computation is
     * expensive, so the result is stored with the chunk.
     */
    static int computeShiftFactor(long bytes) {
        int product = ONE;
        int power = 3; // a byte has 2^3 bits
        for (long rest = bytes; rest != 0; rest >>>= 1) {
            if ((rest & 1) != 0) {
                product = multiply(POWERS[power & 31], product);
            }
            power++;
        }
        return product;
    }

    /** Returns the CRC-32 of the first chunk followed by the second chunk. */
    static int combine(int firstCrc, int secondCrc, int secondShift) {
        return multiply(secondShift, firstCrc) ^ secondCrc;
    }

    private static int[] buildPowerTable() {
        int[] powers = new int[32];
        powers[0] = ONE >>> 1;
        for (int n = 1; n < powers.length; n++) {
            powers[n] = multiply(powers[n - 1], powers[n - 1]);
        }
        return powers;
    }

    private static int multiply(int a, int b) {
        int product = 0;
        int factor = b;
        for (int bit = ONE; bit != 0; bit >>>= 1) {
            if ((a & bit) != 0) {
                product ^= factor;
            }
            factor = (factor & 1) != 0 ? (factor >>> 1) ^ POLYNOMIAL : factor >>> 1;
        }
        return product;
    }
}
