package dev.quorumgate.cluster.raft.ratis;

import com.google.protobuf.ByteString;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;

/** Decodes Ratis log entries into command batches. */
public final class RatisEntries {
    private RatisEntries() {}

    /**
     * Decodes the commands of a state machine log entry.
     *
     * @throws IOException if the entry is corrupt or has a newer format; the message gives the remedy
     */
    public static Batch decode(LogEntryProto entry) throws IOException {
        StateMachineLogEntryProto data = entry.getStateMachineLogEntry();
        Proposal.Id id = new Proposal.Id(ByteString.copyFrom(data.getClientId().toByteArray()), data.getCallId());
        return CommandCodec.decode(
                entry.getIndex(), ByteBuffer.wrap(data.getLogData().toByteArray()), Optional.of(id));
    }
}
