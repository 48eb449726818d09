package dev.quorumgate;

/** Chooses how many random seeds a property test runs. */
public final class Seeds {
    private Seeds() {}

    /** Returns the full seed count if the long tests are included, and the quick count otherwise. */
    public static int count(int quick, int full) {
        return "".equals(System.getProperty("tests.excluded")) ? full : quick;
    }
}
