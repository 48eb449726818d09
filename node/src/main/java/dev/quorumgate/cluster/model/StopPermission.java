package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.NodeReport.StopState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks whether an operator has permission to stop this node. Other members read the state from this node's status
 * report. A granted permission never expires, because the operator may stop the node at any later time. Thread-safe.
 */
public final class StopPermission {
    private final Set<Claim> claims = new HashSet<>();
    private long queuedUntilNanos = System.nanoTime();
    private boolean isGranted;

    public synchronized StopState state() {
        if (isGranted) {
            return StopState.PERMITTED;
        }
        if (!claims.isEmpty()) {
            return StopState.CLAIMING;
        }
        return queuedUntilNanos - System.nanoTime() > 0 ? StopState.QUEUED : StopState.STAYING;
    }

    /**
     * Records that a client is waiting for permission to stop this node. The record expires after the given time,
     * because the client may be killed.
     */
    public synchronized void recordWaitingClient(Duration ttl) {
        queuedUntilNanos = System.nanoTime() + ttl.toNanos();
    }

    /**
     * Starts an attempt to acquire the stop permission. Until the claim is closed, other members do not count this node
     * towards the quorum.
     */
    public synchronized Claim claim() {
        Claim claim = new Claim();
        claims.add(claim);
        return claim;
    }

    /** Revokes the permission to stop this node, and cancels all pending requests for it. */
    public synchronized void revoke() {
        isGranted = false;
        claims.clear();
        recordWaitingClient(Duration.ZERO);
    }

    /** An attempt to acquire permission to stop this node. */
    public final class Claim implements AutoCloseable {
        private Claim() {}

        /** Grants permission to stop this node, or returns false if this claim was revoked. */
        public boolean grant() {
            synchronized (StopPermission.this) {
                boolean isValid = claims.contains(this);
                isGranted |= isValid;
                return isValid;
            }
        }

        @Override
        public void close() {
            synchronized (StopPermission.this) {
                claims.remove(this);
            }
        }
    }
}
