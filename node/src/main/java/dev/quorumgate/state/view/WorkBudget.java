package dev.quorumgate.state.view;

/**
 * Counts work against a limit. A step takes about a tenth of a microsecond. All nodes must count alike, because the result can
 * decide whether a push is refused.
 */
public final class WorkBudget {
    /** Bytes that are hashed or compared in one step. */
    private static final int BYTES_PER_STEP = 64;

    private final long allowed;
    private long spent;

    /** @param allowed limit in steps */
    public WorkBudget(long allowed) {
        this.allowed = allowed;
    }

    public static WorkBudget unlimited() {
        return new WorkBudget(Long.MAX_VALUE);
    }

    /** Adds these steps, and those for this number of bytes. Returns false if the limit is exceeded. */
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
