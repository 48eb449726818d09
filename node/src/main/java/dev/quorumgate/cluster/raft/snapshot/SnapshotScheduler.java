package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.workaround.OpenSegmentHandles;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Takes snapshots on the {@code raft-snapshots} thread, and purges the log entries that they cover. Ratis would take
 * snapshots on its apply thread, which would block pushes. Thread-safe.
 */
public final class SnapshotScheduler implements AutoCloseable {
    /** The interval between checks of the newest snapshot, as a multiple of their duration. */
    private static final int CHECK_INTERVAL_FACTOR = 20;

    private static final long CHECK_INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    private final RatisDivision division;
    private final SnapshotWriter writer;
    private final SnapshotStorage snapshotStorage;
    private final Path logDirectory;
    private final SingleThreadExecutor executor = new SingleThreadExecutor("raft-snapshots");

    /** A separate thread, so that the store keeps up with pushes while a snapshot is verified. */
    private final SingleThreadExecutor storeUpdater = new SingleThreadExecutor("store-updates");

    private final AtomicBoolean isUpdateQueued = new AtomicBoolean();
    private final AtomicBoolean isAutoSnapshotQueued = new AtomicBoolean();

    private volatile long purgedIndex = -1;

    /** Confined to the thread of {@link #executor}. */
    private long nextCheckNanos = System.nanoTime();

    public SnapshotScheduler(
            RatisDivision division, SnapshotWriter writer, SnapshotStorage snapshotStorage, RaftSettings settings) {
        this.division = division;
        this.writer = writer;
        this.snapshotStorage = snapshotStorage;
        this.logDirectory = DataLayout.logDirectory(DataLayout.raftGroupDirectory(
                settings.storage(), division.groupId().getUuid().toString()));
    }

    /**
     * Schedules an early store update and a snapshot, if they are due. Only {@link #runMaintenance} retries a failed
     * snapshot.
     */
    public void onEntryApplied() {
        if (writer.isStoreBehind() && isUpdateQueued.compareAndSet(false, true)) {
            storeUpdater.run(() -> {
                isUpdateQueued.set(false);
                if (writer.isStoreBehind()) {
                    writer.updateStore();
                }
            });
        }
        if (!writer.hasLastSnapshotFailed()) {
            takeSnapshotIfDue();
        }
    }

    /**
     * Retries a failed snapshot or repair, and purges log entries that were retained during a snapshot transfer. Also
     * checks the newest snapshot while another member needs it, or while no newer one can be taken. Call about once a
     * second.
     */
    public void runMaintenance() {
        takeSnapshotIfDue();
        if (snapshotStorage.isNewestBeingSent()
                || writer.hasLastSnapshotFailed()
                || writer.unrepairedDamage().isPresent()) {
            executor.run(this::checkNewestIfDue);
        }
        if (snapshotStorage.purgeableLogIndex() > purgedIndex) {
            executor.run(() -> purgeLog(snapshotStorage.purgeableLogIndex()));
        }
    }

    private void checkNewestIfDue() {
        long startNanos = System.nanoTime();
        if (startNanos - nextCheckNanos >= 0) {
            writer.repairNewestIfDamaged();
            nextCheckNanos = startNanos
                    + Math.max(CHECK_INTERVAL_NANOS_MIN, CHECK_INTERVAL_FACTOR * (System.nanoTime() - startNanos));
        }
    }

    private void takeSnapshotIfDue() {
        if (writer.isSnapshotDue() && isAutoSnapshotQueued.compareAndSet(false, true)) {
            Futures.whenDone(enqueueSnapshot(), (index, failure) -> { // the writer logs a failure
                isAutoSnapshotQueued.set(false);
            });
        }
    }

    /**
     * Takes a snapshot, unless the newest snapshot is up to date and intact.
     *
     * @return the log index of the newest snapshot; fails with an {@link IOException} if no snapshot could be taken
     */
    public CompletableFuture<Long> takeSnapshot(Duration timeout) {
        if (!division.isRunning()) {
            return CompletableFuture.failedFuture(new IOException("this node is not a running member of a cluster"));
        }
        if (division.appliedIndex() <= 0) {
            return CompletableFuture.completedFuture(0L); // the first entry only lists the members
        }
        return enqueueSnapshot()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new IOException("the snapshot did not finish within " + timeout.toSeconds()
                                        + " s; is the disk slow?")
                                : failure));
    }

    private CompletableFuture<Long> enqueueSnapshot() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        boolean isQueued = executor.run(() -> {
            try {
                long index = writer.write();
                // Retain the log since the previous snapshot, so that a briefly absent member can catch up.
                purgeLog(Math.max(snapshotStorage.purgeableLogIndex(), Math.min(index, division.lowestCommitIndex())));
                result.complete(index);
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        return isQueued ? result : CompletableFuture.failedFuture(new IOException("this node is stopping"));
    }

    /**
     * Takes a snapshot like {@link #takeSnapshot}, and then purges the log up to the snapshot, even if a member still
     * needs those entries.
     */
    public CompletableFuture<Long> compactLog(Duration timeout) {
        return takeSnapshot(timeout)
                .thenCompose(index -> division.purgeLog(index).thenApply(purged -> index));
    }

    private void purgeLog(long index) {
        // Installing a snapshot clears the log's task queue, and deletes the log anyway.
        if (index > purgedIndex && !writer.isInstallingSnapshot()) {
            purgedIndex = index;
            OpenSegmentHandles handles = OpenSegmentHandles.open(logDirectory);
            // Ratis logs a failure.
            Futures.whenDone(division.purgeLog(index), (purged, failure) -> {
                if (!executor.run(handles::release)) {
                    handles.release();
                }
            });
        }
    }

    @Override
    public void close() {
        executor.close();
        storeUpdater.close();
    }
}
