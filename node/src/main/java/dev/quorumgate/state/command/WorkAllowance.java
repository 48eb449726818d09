package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.MetricFamily;

/**
 * The extra work units that {@code EntryWorkLimiter} grants a command in proportion to its size. The values are part of
 * the log format.
 *
 * @param perFurtherGroup the units for each group of a request after the first
 * @param rulesPerFurtherGroup the units for each group after the first that are reserved for matching rules, whose
 *     patterns the client does not control
 * @param perAddedByte the units per byte of aggregated values, which must be decoded
 */
public record WorkAllowance(
        long perFurtherGroup,
        long rulesPerFurtherGroup,
        long perFamily,
        long perSeries,
        long perAddedByte,
        long stepsMax) {
    public static final WorkAllowance OF_FORMAT_7 = new WorkAllowance(0, 0, 30, 0, 1, 800_000);

    /** The allowance since log format 8, which is bounded only by the request size limit. */
    public static final WorkAllowance PROPORTIONAL = new WorkAllowance(2000, 10_000, 100, 50, 2, Integer.MAX_VALUE);

    private static final long STORED_BYTES_PER_STEP = 16;

    public long workUnitsFor(MetricFamily family, boolean isAggregated) {
        return perFamily
                + perSeries * family.metricCount()
                + (isAggregated ? perAddedByte * family.byteCount() : family.byteCount() / STORED_BYTES_PER_STEP);
    }
}
