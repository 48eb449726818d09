package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.raft.ratis.RatisEntries;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.storage.codec.CommandCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A decoded log entry in which undecodable commands are replaced by no-ops. The entry's checksum is valid, so an
 * undecodable command indicates a bug.
 *
 * @param batch the entry's commands, with {@link #NO_OP} in place of each undecodable command
 */
public record PartiallyDecodedEntry(Batch batch, List<UndecodableCommand> undecodableCommands) {
    /**
     * A placeholder command that preserves the positions and sequence numbers of the other commands. It has no effect,
     * because it resumes a work ID that never exists.
     */
    public static final Command NO_OP = new Command.Resume(Long.MAX_VALUE);

    /** A command that cannot be decoded. */
    public record UndecodableCommand(String kind, Throwable fault) {}

    /**
     * Decodes as many commands of a log entry as possible.
     *
     * @throws IOException if the entry has a newer format, or cannot be split into commands
     */
    static PartiallyDecodedEntry of(LogEntryProto entry) throws IOException {
        try {
            return new PartiallyDecodedEntry(RatisEntries.decode(entry), List.of());
        } catch (IOException | RuntimeException | StackOverflowError e) {
            return decodeEachCommand(entry);
        }
    }

    private static PartiallyDecodedEntry decodeEachCommand(LogEntryProto entry) throws IOException {
        LogEntry.Builder content = LogEntry.newBuilder()
                .mergeFrom(entry.getStateMachineLogEntry().getLogData().toByteArray());
        List<UndecodableCommand> undecodableCommands = new ArrayList<>();
        for (int i = 0; i < content.getCommandsCount(); i++) {
            try {
                decode(entry, LogEntry.newBuilder().addCommands(content.getCommands(i)));
            } catch (IOException | RuntimeException | StackOverflowError e) {
                undecodableCommands.add(new UndecodableCommand(
                        content.getCommands(i).getKindCase().name().toLowerCase(Locale.ROOT), e));
                content.getCommandsBuilder(i)
                        .clear()
                        .mergeFrom(CommandCodec.encode(NO_OP).bytes());
            }
        }
        return new PartiallyDecodedEntry(decode(entry, content), undecodableCommands);
    }

    private static Batch decode(LogEntryProto entry, LogEntry.Builder content) throws IOException {
        LogEntryProto.Builder builder = entry.toBuilder();
        builder.getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFrom(content.build().toByteArray()));
        return RatisEntries.decode(builder.build());
    }
}
