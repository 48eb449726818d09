package dev.quorumgate.state.rules;

/**
 * Limits for all stored data. Each command that adds data contains them, because all nodes must decide alike, whatever their
 * flags are.
 *
 * @param groups {@link #NONE} for no limit
 * @param series in all groups together, as {@code StateView.seriesCount} counts them, including the two times of each group;
 *     {@link #NONE} for no limit
 */
public record StoreLimits(long groups, long series) {
    public static final long NONE = Long.MAX_VALUE;

    public static final StoreLimits UNLIMITED = new StoreLimits(NONE, NONE);
}
