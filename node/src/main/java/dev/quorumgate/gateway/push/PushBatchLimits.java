package dev.quorumgate.gateway.push;

/**
 * Limits a batch of imported pushes, which a node holds in memory and replicates together. {@code admin.proto} states
 * the same values.
 */
public final class PushBatchLimits {
    public static final int PUSHES_MAX = 256;
    public static final int BYTES_MAX = 1 << 20;

    private PushBatchLimits() {}

    /** Returns whether pushes of this total size may share a batch. A single push is limited only like any push. */
    public static boolean allows(int pushes, long bytes) {
        return pushes <= 1 || (pushes <= PUSHES_MAX && bytes <= BYTES_MAX);
    }
}
