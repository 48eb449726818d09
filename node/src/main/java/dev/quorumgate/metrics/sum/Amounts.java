package dev.quorumgate.metrics.sum;

/** Adds numbers. A total lasts until its group is deleted, so a value that would spoil it is refused. */
final class Amounts {
    /** Below this, a double has each whole number. */
    private static final double COUNT_MAX = 0x1p53;

    private Amounts() {}

    static double finite(double total) throws NotAddableException {
        if (!Double.isFinite(total)) {
            throw new NotAddableException("the total would be " + total + " from now on");
        }
        return total;
    }

    static double addCounts(double stored, double pushed) throws NotAddableException {
        if (!(stored >= 0 && pushed >= 0 && stored + pushed < COUNT_MAX)) {
            throw new NotAddableException("a count would not be between 0 and 2^53");
        }
        return stored + pushed;
    }

    /** The client model has two fields for each count. */
    static double count(double fractional, long whole) {
        return fractional > 0 ? fractional : (double) whole;
    }
}
