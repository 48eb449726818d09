package dev.quorumgate.cluster.health;

/** Judges a link by its latest handshakes. For one thread. */
final class LossWindow {
    private static final int SIZE = 60;
    private static final int GAPS_OF_A_LOSSY_LINK = 4;
    private static final int LOSSES_OF_A_CUT = 4;

    /** One bit for each handshake, the latest one lowest; 1 for a lost one. */
    private long lost;

    private boolean isLossy;

    void add(boolean isLost) {
        lost = (lost << 1 | (isLost ? 1 : 0)) & ((1L << SIZE) - 1);
        isLossy = gaps() >= (isLossy ? 1 : GAPS_OF_A_LOSSY_LINK);
    }

    /** Returns how often a success has followed a loss. A cut of any length is one gap, so it does not look like a lossy link. */
    int gaps() {
        return Long.bitCount((lost >>> 1) & ~lost);
    }

    boolean isLossy() {
        return isLossy;
    }

    boolean isCut() {
        return Long.numberOfTrailingZeros(~lost) >= LOSSES_OF_A_CUT;
    }
}
