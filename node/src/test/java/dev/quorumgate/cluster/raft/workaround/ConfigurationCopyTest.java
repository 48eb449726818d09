package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationCopyTest {
    private static final LogEntryProto STORED = configuration(3, 50, "stored");

    @TempDir
    Path group;

    private ConfigurationCopy copy;

    @BeforeEach
    void storeConfiguration() throws IOException {
        Files.createDirectories(DataLayout.logDirectory(group));
        copy = new ConfigurationCopy(group);
        copy.onConfigurationChanged(STORED);
    }

    @Test
    void ignoresReplayedOlderConfiguration() throws IOException {
        assertThat(readAfter(copy, configuration(3, 49, "older"))).isEqualTo(STORED);
        assertThat(readAfter(new ConfigurationCopy(group), configuration(2, 7, "after a restart")))
                .isEqualTo(STORED);
    }

    @Test
    void storesNewerConfiguration() throws IOException {
        LogEntryProto newer = configuration(3, 51, "newer");

        assertThat(readAfter(copy, newer)).isEqualTo(newer);
    }

    /** The configuration that accompanies a snapshot may never be committed. */
    @Test
    void storesConfigurationOfLaterTermAtLowerIndex() throws IOException {
        LogEntryProto replacement = configuration(4, 48, "replacement");

        assertThat(readAfter(copy, replacement)).isEqualTo(replacement);
    }

    private LogEntryProto readAfter(ConfigurationCopy target, LogEntryProto configuration) throws IOException {
        target.onConfigurationChanged(configuration);
        target.save();
        return LogEntryProto.parseFrom(
                Files.readAllBytes(DataLayout.logDirectory(group).resolve(ConfigurationCopy.FILE_NAME)));
    }

    private static LogEntryProto configuration(long term, long index, String address) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RaftPeerProto.newBuilder().setAddress(address)))
                .build();
    }
}
