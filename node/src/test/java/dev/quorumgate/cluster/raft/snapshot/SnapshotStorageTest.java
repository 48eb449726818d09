package dev.quorumgate.cluster.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {
    @Test
    void rejectsCopiesWhileRatisReplacesTheSnapshots(@TempDir Path directory) throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.resolve("raft").toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
            SnapshotStorage checkpoints = new SnapshotStorage();
            checkpoints.init(storage);
            SnapshotStorage.Size size = new SnapshotStorage.Size(0, 0);
            checkpoints.add(TermIndex.valueOf(1, 7), size, Files::createDirectories);

            checkpoints.prepareForInstall();
            assertThatThrownBy(() -> checkpoints.copyNewest(directory.resolve("during")))
                    .hasMessageContaining("receiving one");

            checkpoints.onSnapshotLoaded(size);
            assertThat(checkpoints.copyNewest(directory.resolve("after")).index())
                    .isEqualTo(7);
        }
    }
}
