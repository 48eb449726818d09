package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.MetricFamily;

/**
 * The steps of {@code EntryWorkMeter} that a command may use in addition, because it is large itself. The numbers belong to the format of the log.
 *
 * @param perFurtherGroup for each group of a request but the first
 * @param rulesPerFurtherGroup the same, only for matching the rules, whose patterns the client cannot choose
 * @param perAddedByte for the values that are added to totals, which have to be decoded
 */
public record WorkAllowance(
        long perFurtherGroup,
        long rulesPerFurtherGroup,
        long perFamily,
        long perSeries,
        long perAddedByte,
        long stepsMax) {
    public static final WorkAllowance OF_FORMAT_7 = new WorkAllowance(0, 0, 30, 0, 1, 800_000);

    /** Only the limit on the size of a request bounds it. */
    public static final WorkAllowance PROPORTIONAL = new WorkAllowance(2000, 10_000, 100, 50, 2, Integer.MAX_VALUE);

    private static final long STORED_BYTES_PER_STEP = 16;

    public long stepsFor(MetricFamily family, boolean isAdded) {
        return perFamily
                + perSeries * family.metricCount()
                + (isAdded ? perAddedByte * family.byteCount() : family.byteCount() / STORED_BYTES_PER_STEP);
    }
}
