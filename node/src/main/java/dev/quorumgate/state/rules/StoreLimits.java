package dev.quorumgate.state.rules;

/**
 * Cardinality limits for the stored data. Every command that adds data carries them, so that all nodes reach the same
 * decision regardless of their flags.
 *
 * @param groups the maximum number of groups, or {@link #NONE} for no limit
 * @param series the maximum {@code StateView.seriesCount}, which includes each group's two timestamp series, or
 *     {@link #NONE} for no limit
 */
public record StoreLimits(long groups, long series) {
    public static final long NONE = Long.MAX_VALUE;

    public static final StoreLimits UNLIMITED = new StoreLimits(NONE, NONE);
}
