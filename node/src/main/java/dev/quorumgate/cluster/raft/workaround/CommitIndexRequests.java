package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.rpc.CallId;

/**
 * Requests the commit index from the leader by issuing a dummy read, which triggers an immediate heartbeat. Ratis
 * otherwise sends the commit index only with the next entry or heartbeat, so a read right after a write would wait for
 * a quarter of the election timeout. Thread-safe.
 */
public final class CommitIndexRequests {
    private final RatisDivision division;
    private final ClientId clientId = ClientId.randomId();

    public CommitIndexRequests(RatisDivision division) {
        this.division = division;
    }

    /**
     * Prompts the leader to send its commit index, and ignores the response. Does nothing if the entry is already
     * committed or not yet on the local disk, because a heartbeat would not help.
     *
     * @param index the log index that this node is waiting for
     */
    public void requestIfNeeded(long index) {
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
