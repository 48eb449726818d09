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

/** Converts the log entries of Ratis to ours. */
public final class RatisEntries {
    private RatisEntries() {}

    /**
     * Decodes an entry with commands.
     *
     * @throws IOException if it is damaged or has a newer format; the message says what to do
     */
    public static Batch decode(LogEntryProto entry) throws IOException {
        StateMachineLogEntryProto data = entry.getStateMachineLogEntry();
        Proposal.Id id = new Proposal.Id(ByteString.copyFrom(data.getClientId().toByteArray()), data.getCallId());
        return CommandCodec.decode(
                entry.getIndex(), ByteBuffer.wrap(data.getLogData().toByteArray()), Optional.of(id));
    }
}
