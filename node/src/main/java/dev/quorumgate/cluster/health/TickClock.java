package dev.quorumgate.cluster.health;

/** The clock of this package. It counts checks, so a pause of the process is not taken for a fault. */
final class TickClock {
    static final long MILLIS = 250;
    static final int PER_SECOND = 4;

    private TickClock() {}
}
