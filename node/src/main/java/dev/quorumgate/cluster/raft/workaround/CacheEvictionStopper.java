package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.io.IOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.LifeCycle;

/**
 * Stops the thread that evicts cached log segments, before the log is closed. Ratis 3.3.0 waits for that thread while
 * holding a lock for which the thread may be waiting, so a shutdown could hang forever (RATIS-2719).
 */
public final class CacheEvictionStopper {
    private CacheEvictionStopper() {}

    public static void stop(RaftServer server) throws IOException {
        if (server.getLifeCycleState() != LifeCycle.State.RUNNING) {
            return; // it may have no log
        }
        for (RaftGroupId group : server.getGroupIds()) {
            ((AwaitToRun) PrivateField.get(server.getDivision(group).getRaftLog(), "cacheEviction")).close();
        }
    }
}
