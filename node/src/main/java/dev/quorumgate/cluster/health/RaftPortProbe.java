package dev.quorumgate.cluster.health;

import java.io.Closeable;

/**
 * Tests the link to a member's Raft port every few seconds. Followers use that link only for an election, so nothing
 * else would show in time that it is blocked. Not thread-safe.
 *
 * <p>A member that is down or starting has a closed port, so failures count only while it runs Raft. But a link that
 * was down stays down until a connection succeeds, or the next step of a rolling restart could rely on it.
 */
final class RaftPortProbe implements Closeable {
    private static final int INTERVAL_TICKS = 2 * TickClock.PER_SECOND;

    /** Outlasts packet loss, and the time until this node notices that the member has stopped. */
    private static final int FAILURE_THRESHOLD = 5 * TickClock.PER_SECOND;

    private final LinkProbe probe;
    private boolean hasEverConnected;
    private int idleTicks;

    RaftPortProbe(LinkProbe probe) {
        this.probe = probe;
    }

    /** A link that has never worked is reported sooner, because this node may have known about it before a restart. */
    boolean isLinkDown() {
        return hasEverConnected ? probe.consecutiveFailures() >= FAILURE_THRESHOLD : probe.isLinkDown();
    }

    void tick(boolean isMemberRunning) {
        idleTicks = Math.max(0, idleTicks - 1);
        if (probe.tick(idleTicks > 0 || !(isMemberRunning || isLinkDown()))) {
            hasEverConnected = true;
            idleTicks = INTERVAL_TICKS;
        }
    }

    @Override
    public void close() {
        probe.close();
    }
}
