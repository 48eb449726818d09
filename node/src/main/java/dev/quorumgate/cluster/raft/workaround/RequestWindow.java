package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcLogAppender;

/**
 * Pauses a log appender while its follower has the maximum number of unanswered append requests. Ratis 3.3.0 sends a
 * heartbeat whenever it wakes such an appender, and the response wakes it again. A follower with a slow disk would
 * therefore keep both itself and the leader busy with heartbeats.
 */
final class RequestWindow {
    /** Ratis loses a signal that comes just before a wait, so each wait is short. */
    private static final long WAIT_MILLIS = 10;

    private final GrpcLogAppender appender;
    private final Map<?, ?> pendingRequests;
    private final int pendingRequestsMax;

    RequestWindow(GrpcLogAppender appender) {
        this.appender = appender;
        this.pendingRequests = (Map<?, ?>)
                PrivateField.get(PrivateField.get(GrpcLogAppender.class, appender, "pendingRequests"), "logRequests");
        this.pendingRequestsMax = GrpcConfigKeys.Server.leaderOutstandingAppendsMax(
                appender.getServer().getRaftServer().getProperties());
    }

    /**
     * Blocks the appender's thread until another request may be sent, or a heartbeat is due.
     *
     * @return true if the thread has waited, and may thus have consumed a signal
     */
    boolean awaitCapacity() {
        boolean hasWaited = false;
        try {
            while (pendingRequests.size() >= pendingRequestsMax
                    && appender.getHeartbeatWaitTimeMs() > 0
                    && appender.isRunning()) {
                appender.getEventAwaitForSignal().await(WAIT_MILLIS, TimeUnit.MILLISECONDS);
                hasWaited = true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return hasWaited;
    }
}
