package dev.quorumgate.cluster.health;

/**
 * Defines the tick, which is the interval between health checks. Durations are counted in ticks, so that a process
 * pause is not mistaken for a fault.
 */
final class TickClock {
    static final long MILLIS = 250;
    static final int PER_SECOND = 4;

    private TickClock() {}
}
