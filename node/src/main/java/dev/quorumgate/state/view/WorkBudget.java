package dev.quorumgate.state.view;

/**
 * Counts work against a limit, in work units of about 0.1 microseconds. The count must be deterministic, because it can
 * decide whether a push is rejected.
 */
public final class WorkBudget {
    /** The number of bytes hashed or compared per work unit. */
    private static final int BYTES_PER_UNIT = 64;

    private final long limit;
    private long unitsSpent;

    /** Creates a budget with the given limit, in work units. */
    public WorkBudget(long limit) {
        this.limit = limit;
    }

    public static WorkBudget unlimited() {
        return new WorkBudget(Long.MAX_VALUE);
    }

    /**
     * Charges the given work units, plus the cost of processing {@code bytes}. Returns false if the limit is exceeded.
     */
    public boolean spend(long units, long bytes) {
        unitsSpent += units + bytes / BYTES_PER_UNIT;
        return !isExceeded();
    }

    public boolean isExceeded() {
        return unitsSpent > limit;
    }

    public long unitsSpent() {
        return unitsSpent;
    }
}
