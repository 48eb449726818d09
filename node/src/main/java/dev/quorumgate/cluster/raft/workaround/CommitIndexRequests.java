package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.rpc.CallId;

/**
 * Requests the commit index from the leader. Ratis sends it only with the next entry or heartbeat, so a read right
 * after a write would wait for a quarter of the election timeout. The leader answers a dummy read with a heartbeat at once.
 * Thread-safe.
 */
public final class CommitIndexRequests {
    private final RatisDivision division;
    private final ClientId clientId = ClientId.randomId();

    public CommitIndexRequests(RatisDivision division) {
        this.division = division;
    }

    /**
     * Sends a request, and ignores its answer. A heartbeat does not help until the entry is on this node's disk.
     *
     * @param index that this node waits for
     */
    public void ask(long index) {
        if (division.flushedIndex() < index || division.commitIndex() >= index) {
            return;
        }
        division.submit(RaftClientRequest.newBuilder()
                        .setClientId(clientId)
                        .setServerId(division.id())
                        .setGroupId(division.groupId())
                        .setCallId(CallId.getAndIncrement())
                        .setMessage(Message.EMPTY)
                        .setType(RaftClientRequest.readRequestType(false, false, true))
                        .build())
                .exceptionally(failure -> null);
    }
}
