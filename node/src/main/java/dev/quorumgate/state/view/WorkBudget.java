package dev.quorumgate.state.view;

/**
 * Counts work against a limit, in work units of about 0.1 microseconds. The count must be deterministic, because it can
 * decide whether a push is rejected.
 */
public final class WorkBudget {
    /** The number of bytes hashed or compared per work unit. */
    private static final int BYTES_PER_STEP = 64;

    private final long allowed;
    private long spent;

    /** Creates a budget with the given limit, in work units. */
    public WorkBudget(long allowed) {
        this.allowed = allowed;
    }

    public static WorkBudget unlimited() {
        return new WorkBudget(Long.MAX_VALUE);
    }

    /**
     * Charges the given work units, plus the cost of processing {@code bytes}. Returns false if the limit is exceeded.
     */
    public boolean spend(long steps, long bytes) {
        spent += steps + bytes / BYTES_PER_STEP;
        return !isExceeded();
    }

    public boolean isExceeded() {
        return spent > allowed;
    }

    public long spent() {
        return spent;
    }
}
