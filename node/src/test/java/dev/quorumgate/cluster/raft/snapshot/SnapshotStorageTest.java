package dev.quorumgate.cluster.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.raft.TestSettings;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {
    @Test
    void rejectsCopiesWhileRatisReplacesTheSnapshots(@TempDir Path directory) throws IOException {
        try (RaftStorage storage = createRaftStorage(directory)) {
            SnapshotStorage checkpoints = new SnapshotStorage((snapshot, index) -> {});
            checkpoints.init(storage);
            SnapshotStorage.Size size = new SnapshotStorage.Size(0, 0);
            checkpoints.add(target -> {
                Files.createDirectories(target);
                return new SnapshotStorage.Checkpoint(TermIndex.valueOf(1, 7), size, 0);
            });

            checkpoints.prepareForInstall();
            assertThatThrownBy(() -> checkpoints.copyNewest(directory.resolve("during")))
                    .hasMessageContaining("receiving one");

            checkpoints.onSnapshotLoaded(size);
            assertThat(checkpoints.copyNewest(directory.resolve("after")).index())
                    .isEqualTo(7);
        }
    }

    /** The writer first verifies a new snapshot, and then the existing one. */
    @Test
    void applyThreadDoesNotWaitForVerification(@TempDir Path directory) throws Exception {
        AtomicReference<AppliedState> state = new AtomicReference<>(AppliedState.EMPTY);
        Semaphore started = new Semaphore(0);
        Semaphore mayFinish = new Semaphore(0);
        SnapshotStorage snapshots = new SnapshotStorage((snapshot, index) -> {
            started.release();
            mayFinish.acquireUninterruptibly();
            ReadOnlyStore.verify(snapshot, index);
        });
        RaftSettings settings = new TestSettings(TestSettings.member("n1"), directory).build();
        SnapshotWriter writer = new SnapshotWriter(UUID.randomUUID(), settings, snapshots, state::get, () -> false);
        ExecutorService threads = Executors.newCachedThreadPool();
        try (RaftStorage storage = createRaftStorage(directory)) {
            snapshots.init(storage);
            writer.load();
            for (int round = 1; round <= 2; round++) {
                state.set(stateAt(7, state.get().logBytes()));
                Future<Long> snapshot = threads.submit(writer::write);
                await().until(started::tryAcquire);

                state.set(stateAt(7 + round, (long) round << 40));
                Future<?> apply = threads.submit(writer::limitStoreLag);

                await().until(apply::isDone);
                apply.get();
                assertThat(writer.isStoreBehind()).isFalse();
                mayFinish.release();
                assertThat(snapshot.get()).isEqualTo(7);
            }
        } finally {
            mayFinish.release();
            threads.shutdown();
            writer.close();
        }
    }

    private static AppliedState stateAt(long index, long logBytes) {
        return new AppliedState(StateView.EMPTY.withAppliedIndex(index), 1, logBytes);
    }

    private static RaftStorage createRaftStorage(Path directory) throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.resolve("raft").toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        return storage;
    }
}
