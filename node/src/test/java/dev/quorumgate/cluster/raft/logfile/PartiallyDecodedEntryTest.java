package dev.quorumgate.cluster.raft.logfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class PartiallyDecodedEntryTest {
    @Test
    void keepsDecodableCommands() throws IOException {
        PartiallyDecodedEntry entry = PartiallyDecodedEntry.of(invalidDeleteThenWipeEntry(LogFormat.NEWEST));

        assertThat(entry.batch().commands()).containsExactly(PartiallyDecodedEntry.NO_OP, new Command.Wipe());
        assertThat(entry.undecodableCommands())
                .extracting(PartiallyDecodedEntry.UndecodableCommand::kind)
                .containsExactly("delete");
    }

    @Test
    void rejectsEntryOfNewerLogFormat() {
        assertThatThrownBy(() -> PartiallyDecodedEntry.of(invalidDeleteThenWipeEntry(LogFormat.NEWEST + 1)))
                .hasMessageContaining("upgrade it");
    }

    private static LogEntryProto invalidDeleteThenWipeEntry(int format) {
        LogEntry.Builder content = LogEntry.newBuilder().setFormatVersion(format);
        content.addCommandsBuilder().setDelete(dev.quorumgate.proto.log.Delete.getDefaultInstance());
        content.addCommandsBuilder().setWipe(dev.quorumgate.proto.log.Wipe.getDefaultInstance());
        LogEntryProto.Builder entry = LogEntryProto.newBuilder();
        entry.getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFrom(content.build().toByteArray()));
        return entry.build();
    }
}
