package dev.quorumgate;

/** The number of seeds of a property test. */
public final class Seeds {
    private Seeds() {}

    /** Returns the second number if the long tests are included. */
    public static int count(int quick, int all) {
        return "".equals(System.getProperty("tests.excluded")) ? all : quick;
    }
}
