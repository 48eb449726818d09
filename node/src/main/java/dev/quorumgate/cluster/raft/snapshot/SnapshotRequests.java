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
public final class SnapshotRequests implements AutoCloseable {
    private final RatisDivision division;
    private final SnapshotWriter writer;
    private final Checkpoints checkpoints;
    private final Path logDirectory;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("raft-snapshots");
    private final AtomicBoolean isUpdateQueued = new AtomicBoolean();
    private final AtomicBoolean isAutomaticQueued = new AtomicBoolean();

    private volatile long forgottenIndex = -1;

    public SnapshotRequests(
            RatisDivision division, SnapshotWriter writer, Checkpoints checkpoints, RaftSettings settings) {
        this.division = division;
        this.writer = writer;
        this.checkpoints = checkpoints;
        this.logDirectory = DataLayout.current(DataLayout.group(
                settings.storage(), division.groupId().getUuid().toString()));
    }

    /**
     * Schedules an early store update and a snapshot, if they are due. Only {@link #maintain} retries a failed
     * snapshot.
     */
    public void entryApplied() {
        if (writer.isStoreBehind() && isUpdateQueued.compareAndSet(false, true)) {
            thread.run(() -> {
                isUpdateQueued.set(false);
                if (writer.isStoreBehind()) {
                    writer.updateStore();
                }
            });
        }
        if (!writer.hasFailed()) {
            takeIfDue();
        }
    }

    /**
     * Retries a failed snapshot if it is still due, and purges log entries that were retained during a snapshot
     * transfer. Call about once a second.
     */
    public void maintain() {
        takeIfDue();
        if (checkpoints.previousIndex() > forgottenIndex) {
            thread.run(() -> forgetLog(checkpoints.previousIndex()));
        }
    }

    private void takeIfDue() {
        if (writer.isDue() && isAutomaticQueued.compareAndSet(false, true)) {
            Futures.whenDone(enqueue(), (index, failure) -> { // the writer logs a failure
                isAutomaticQueued.set(false);
            });
        }
    }

    /**
     * Takes a snapshot, unless the newest snapshot is up to date.
     *
     * @return the log index of the newest snapshot; fails with an {@link IOException} if no snapshot could be taken
     */
    public CompletableFuture<Long> take(Duration timeout) {
        if (!division.isRunning()) {
            return CompletableFuture.failedFuture(new IOException("this node is not a running member of a cluster"));
        }
        if (division.appliedIndex() <= 0) {
            return CompletableFuture.completedFuture(0L); // the first entry only lists the members
        }
        return enqueue()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new IOException("the snapshot did not finish within " + timeout.toSeconds()
                                        + " s; is the disk slow?")
                                : failure));
    }

    private CompletableFuture<Long> enqueue() {
        CompletableFuture<Long> taken = new CompletableFuture<>();
        boolean isQueued = thread.run(() -> {
            try {
                long index = writer.write();
                // Retain the log since the previous snapshot, so that a briefly absent member can catch up.
                forgetLog(Math.max(checkpoints.previousIndex(), Math.min(index, division.lowestCommitIndex())));
                taken.complete(index);
            } catch (IOException | RuntimeException | Error e) {
                taken.completeExceptionally(e);
            }
        });
        return isQueued ? taken : CompletableFuture.failedFuture(new IOException("this node is stopping"));
    }

    /**
     * Takes a snapshot like {@link #take}, and then purges the log up to the snapshot, even if a member still needs
     * those entries.
     */
    public CompletableFuture<Long> shortenLog(Duration timeout) {
        return take(timeout).thenCompose(index -> division.forgetLog(index).thenApply(purged -> index));
    }

    private void forgetLog(long index) {
        // Installing a snapshot clears the log's task queue, and deletes the log anyway.
        if (index > forgottenIndex && !writer.isPaused()) {
            forgottenIndex = index;
            OpenSegmentHandles held = OpenSegmentHandles.in(logDirectory);
            // Ratis logs a failure.
            Futures.whenDone(division.forgetLog(index), (purged, failure) -> {
                if (!thread.run(held::release)) {
                    held.release();
                }
            });
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
