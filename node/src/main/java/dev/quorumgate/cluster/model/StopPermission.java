package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.NodeReport.StopState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Whether this node may be stopped. The other members read that in its report. A permission does not expire, because the
 * operator may use it at any time. Thread-safe.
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

    /** Records that a client waits for the permission. That expires, because the client may be killed. */
    public synchronized void queueFor(Duration time) {
        queuedUntilNanos = System.nanoTime() + time.toNanos();
    }

    /** Makes the other members count without this node until the claim is closed. */
    public synchronized Claim claim() {
        Claim claim = new Claim();
        claims.add(claim);
        return claim;
    }

    /** Takes back the permission and all requests for it. */
    public synchronized void revoke() {
        isGranted = false;
        claims.clear();
        queueFor(Duration.ZERO);
    }

    /** One attempt to get the permission. */
    public final class Claim implements AutoCloseable {
        private Claim() {}

        /** Turns the claim into the permission. Returns false if it was revoked. */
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
