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
 * A log entry without the commands that cannot be decoded. Its checksum is right, so they are due to a bug.
 *
 * @param batch has {@link #NO_COMMAND} in their places
 */
public record PartialEntry(Batch batch, List<Unreadable> unreadable) {
    /** Has no effect, because no work has this id. It keeps the positions and sequence numbers of the other commands. */
    public static final Command NO_COMMAND = new Command.Resume(Long.MAX_VALUE);

    /** A command that cannot be decoded. */
    public record Unreadable(String kind, Throwable fault) {}

    /**
     * Decodes as much as possible.
     *
     * @throws IOException if the entry has a newer format, or cannot be split into commands
     */
    static PartialEntry of(LogEntryProto entry) throws IOException {
        try {
            return new PartialEntry(RatisEntries.decode(entry), List.of());
        } catch (IOException | RuntimeException | StackOverflowError e) {
            return decodeEach(entry);
        }
    }

    private static PartialEntry decodeEach(LogEntryProto entry) throws IOException {
        LogEntry.Builder content = LogEntry.newBuilder()
                .mergeFrom(entry.getStateMachineLogEntry().getLogData().toByteArray());
        List<Unreadable> unreadable = new ArrayList<>();
        for (int i = 0; i < content.getCommandsCount(); i++) {
            try {
                decode(entry, LogEntry.newBuilder().addCommands(content.getCommands(i)));
            } catch (IOException | RuntimeException | StackOverflowError e) {
                unreadable.add(new Unreadable(
                        content.getCommands(i).getKindCase().name().toLowerCase(Locale.ROOT), e));
                content.getCommandsBuilder(i)
                        .clear()
                        .mergeFrom(CommandCodec.encode(NO_COMMAND).bytes());
            }
        }
        return new PartialEntry(decode(entry, content), unreadable);
    }

    private static Batch decode(LogEntryProto entry, LogEntry.Builder content) throws IOException {
        LogEntryProto.Builder changed = entry.toBuilder();
        changed.getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFrom(content.build().toByteArray()));
        return RatisEntries.decode(changed.build());
    }
}
