package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.LiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the applied state to the RocksDB store and to snapshots, and loads it back. Thread-safe.
 *
 * <p>Memory holds the complete state. If a snapshot's files are corrupt, the writer therefore rebuilds the store from
 * memory, and replaces the snapshot.
 */
public final class SnapshotWriter {
    private static final Logger logger = LoggerFactory.getLogger(SnapshotWriter.class);

    private static final long HEADROOM_BYTES = 1 << 20;

    /**
     * The store lag, in log bytes, that triggers an early store update. Replaced groups stay on the heap until the
     * update, and large groups may occupy twice their log size.
     */
    private static final long STORE_LAG_BYTES_MAX =
            HeapBudgets.ofThisProcess().budgetOf(HeapBudgets.Component.STORE_LAG);

    /** The store lag, in log bytes, above which the apply thread blocks and pushes wait. */
    private static final long BLOCKING_LAG_BYTES = 2 * STORE_LAG_BYTES_MAX;

    private final RaftSettings settings;
    private final SnapshotStorage snapshotStorage;
    private final Supplier<AppliedState> latestState;
    private final BooleanSupplier isInstallingSnapshot;

    /** Held while a snapshot is taken, verified or loaded. Acquired before {@link #storeLock}. */
    private final ReentrantLock snapshotLock = new ReentrantLock();

    /**
     * Guards {@link #store}. The apply thread may wait for this lock, so it is not held during a verification, which
     * reads the whole snapshot.
     */
    private final ReentrantLock storeLock = new ReentrantLock();

    private final LiveStore store;

    // Keep only numbers from earlier states, because an old state view would retain replaced groups on the heap.
    private volatile long logBytesAtUpdate;
    private volatile long logBytesAtSnapshot;
    private volatile long rulesVersionAtSnapshot;

    private volatile boolean hasFailed;
    private volatile boolean isApplyBlocked;
    private volatile boolean wasStoreDamaged;
    private volatile Optional<String> unrepairedDamage = Optional.empty();

    /**
     * Creates the writer.
     *
     * @param isInstallingSnapshot true while Ratis is installing a snapshot from the leader, which replaces the
     *     snapshot root directory
     */
    public SnapshotWriter(
            UUID clusterId,
            RaftSettings settings,
            SnapshotStorage snapshotStorage,
            Supplier<AppliedState> latestState,
            BooleanSupplier isInstallingSnapshot) {
        this.isInstallingSnapshot = isInstallingSnapshot;
        this.settings = settings;
        this.snapshotStorage = snapshotStorage;
        this.latestState = latestState;
        this.store = new LiveStore(DataLayout.liveStoreDirectory(settings.storage()), clusterId.toString());
    }

    /** Opens a new copy of the newest snapshot, and returns its state. */
    public AppliedState load() throws IOException {
        snapshotLock.lock();
        storeLock.lock();
        try {
            return loadNewest();
        } finally {
            storeLock.unlock();
            snapshotLock.unlock();
        }
    }

    private AppliedState loadNewest() throws IOException {
        Path origin = snapshotStorage.newestDirectory().orElse(DataLayout.liveStoreDirectory(settings.storage()));
        GroupStore.LoadedState content;
        try {
            content = store.open(snapshotStorage.newestDirectory());
        } catch (CorruptStoreException e) {
            throw new IOException(
                    "snapshot '" + origin + "' is unusable: " + e.getMessage() + ". " + DataLayout.SNAPSHOT_REMEDY
                            + ". " + NodeFaults.recoveryAdvice(settings.storage()),
                    e);
        }
        SnapshotInfo newest = snapshotStorage.getLatestSnapshot();
        TermIndex expected = newest == null ? TermIndex.INITIAL_VALUE : newest.getTermIndex();
        AppliedState state = new AppliedState(content.view(), expected.getTerm(), 0);
        if (state.index() != expected.getIndex()) {
            throw new IOException(
                    "snapshot '" + origin + "' holds index " + state.index() + ". " + DataLayout.SNAPSHOT_REMEDY);
        }
        snapshotStorage.onSnapshotLoaded(SnapshotStorage.Size.of(state.view()));
        logBytesAtUpdate = 0;
        logBytesAtSnapshot = 0;
        rulesVersionAtSnapshot = state.view().rules().version();
        hasFailed = false;
        unrepairedDamage = Optional.empty();
        return state;
    }

    /**
     * Returns whether a snapshot is due, because the log has grown enough, the store was damaged, or the rules have
     * changed. A node that restarts without a quorum serves its snapshot, which should therefore contain the current
     * access rules.
     */
    boolean isSnapshotDue() {
        AppliedState state = latestState.get();
        return state.index() - snapshotStorage.newestIndex() >= settings.snapshotEntries()
                || logBytesSinceSnapshot() >= settings.snapshotLogBytes()
                || state.view().rules().version() != rulesVersionAtSnapshot
                || wasStoreDamaged;
    }

    boolean hasLastSnapshotFailed() {
        return hasFailed;
    }

    /** Returns the size of the log entries applied since the newest snapshot, which a restart would have to replay. */
    public long logBytesSinceSnapshot() {
        return Math.max(0, latestState.get().logBytes() - logBytesAtSnapshot);
    }

    /** Returns the damage that was found in the store's files and could not be repaired, if any. */
    public Optional<String> unrepairedDamage() {
        return unrepairedDamage;
    }

    /**
     * Writes a snapshot of the latest state, unless the newest snapshot is up to date and intact. Returns the newest
     * snapshot's log index.
     */
    public long write() throws IOException {
        snapshotLock.lock();
        try {
            // Set even if the snapshot fails, to avoid retrying every second on a full disk.
            rulesVersionAtSnapshot = latestState.get().view().rules().version();
            wasStoreDamaged = false;
            requireRunning();
            try {
                if (latestState.get().index() > snapshotStorage.newestIndex()) {
                    addSnapshot();
                } else {
                    snapshotStorage.verifyNewest();
                }
            } catch (IOException e) {
                repair(e);
            }
            unrepairedDamage = Optional.empty();
            hasFailed = false;
            return snapshotStorage.newestIndex();
        } catch (IOException | RuntimeException | Error e) {
            if (!hasFailed && !isClosed()) {
                logger.error("cannot take a snapshot; the log grows until one succeeds", e);
            }
            hasFailed = true;
            throw e;
        } finally {
            snapshotLock.unlock();
        }
    }

    /** Verifies the newest snapshot, and replaces it if it is damaged. A failure is logged. */
    void repairNewestIfDamaged() {
        snapshotLock.lock();
        try {
            requireRunning();
            try {
                snapshotStorage.verifyNewest();
            } catch (IOException e) {
                repair(e);
            }
            unrepairedDamage = Optional.empty();
        } catch (IOException e) {
            logger.warn("cannot verify or repair the newest snapshot: {}", e.getMessage());
        } finally {
            snapshotLock.unlock();
        }
    }

    /** Fails unless the state in memory is complete, and no other thread can replace the snapshots. */
    private void requireRunning() throws IOException {
        if (isInstallingSnapshot()) {
            throw new IOException("this node is installing a snapshot from the leader; try again in a moment");
        }
        if (isClosed()) {
            throw new IOException("this node is stopping");
        }
    }

    private boolean isClosed() {
        storeLock.lock();
        try {
            return store.isClosed();
        } finally {
            storeLock.unlock();
        }
    }

    /** Rebuilds the store and writes a snapshot if the failure indicates damage, and otherwise rethrows the failure. */
    private void repair(IOException failure) throws IOException {
        if (!CorruptStoreException.indicatesDamage(failure)) {
            throw failure;
        }
        logger.error("rebuilding the store from memory; check the disk: {}", failure.getMessage());
        runLocked(storeLock, store::discardFiles);
        try {
            addSnapshot();
        } catch (IOException e) {
            String message = failure.getMessage() + "; the repair failed: " + e.getMessage();
            unrepairedDamage = Optional.of(message);
            throw new IOException(message, e);
        }
    }

    private void addSnapshot() throws IOException {
        long startNanos = System.nanoTime();
        SnapshotStorage.Checkpoint checkpoint = snapshotStorage.add(this::writeCheckpoint);
        logger.atInfo()
                .addKeyValue("index", checkpoint.termIndex().getIndex())
                .addKeyValue("log_bytes", checkpoint.logBytes() - logBytesAtSnapshot)
                .addKeyValue("millis", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                .log("took a snapshot");
        logBytesAtSnapshot = checkpoint.logBytes();
        try {
            snapshotStorage.deleteOldSnapshots();
        } catch (IOException e) {
            logger.warn("cannot delete an old snapshot: {}", e.toString());
        }
    }

    private SnapshotStorage.Checkpoint writeCheckpoint(Path target) throws IOException {
        storeLock.lock();
        try {
            AppliedState state = latestState.get(); // under the lock, so that the store cannot be ahead of it
            writeToStore(state);
            requireDiskSpace();
            store.checkpoint(state.view(), state.term(), target);
            return new SnapshotStorage.Checkpoint(
                    state.termIndex(), SnapshotStorage.Size.of(state.view()), state.logBytes());
        } finally {
            storeLock.unlock();
        }
    }

    /** Writes the latest state to the store, unless another thread is writing. A failure is logged. */
    public void updateStore() {
        if (!storeLock.tryLock()) {
            return;
        }
        try {
            writeToStore(latestState.get());
        } catch (IOException e) {
            logger.warn("cannot write the store, and will try again: {}", e.getMessage());
            // The newest snapshot shares the store's files.
            if (CorruptStoreException.indicatesDamage(e)) {
                wasStoreDamaged = true;
            }
        } finally {
            storeLock.unlock();
        }
    }

    /** Returns whether the store lags so far behind the applied state that it should be updated ahead of schedule. */
    boolean isStoreBehind() {
        return storeLagBytes() > STORE_LAG_BYTES_MAX;
    }

    /**
     * Blocks the apply thread until the store is updated, if the store lags too far behind. This backpressure keeps
     * fast pushes from filling the heap.
     */
    public void limitStoreLag() {
        if (storeLagBytes() > BLOCKING_LAG_BYTES) {
            isApplyBlocked = true;
            try {
                runLocked(storeLock, () -> {
                    if (storeLagBytes() > BLOCKING_LAG_BYTES) {
                        updateStore();
                    }
                });
            } finally {
                isApplyBlocked = false;
            }
        }
    }

    /** Returns the store's directory while the apply thread is blocked on the store, or empty otherwise. */
    public Optional<Path> stalledStoreDirectory() {
        return isApplyBlocked ? Optional.of(DataLayout.liveStoreDirectory(settings.storage())) : Optional.empty();
    }

    private long storeLagBytes() {
        return latestState.get().logBytes() - logBytesAtUpdate;
    }

    private void writeToStore(AppliedState state) throws IOException {
        logBytesAtUpdate = state.logBytes();
        if (store.isBehind(state.view())) {
            requireDiskSpace();
            store.writeChanges(state.view());
        }
    }

    /**
     * Fails early if the disk lacks space for the store's unwritten data. A failed RocksDB write forces a database
     * rebuild, whereas a skipped snapshot only lets the log grow.
     */
    private void requireDiskSpace() throws IOException {
        // The log and the snapshots may be on a separate disk.
        long freeBytes = Math.min(
                Files.getFileStore(settings.storage()).getUsableSpace(),
                Files.getFileStore(DataLayout.raftDirectory(settings.storage())).getUsableSpace());
        if (freeBytes < store.unflushedBytes() + HEADROOM_BYTES) {
            throw new IOException("there is not enough disk space for a snapshot, " + ByteCount.format(freeBytes)
                    + " are free; free some space");
        }
    }

    /** Returns the size of the store, which may be a few seconds out of date. */
    public long storeBytes() {
        return store.sizeBytes();
    }

    boolean isInstallingSnapshot() {
        return isInstallingSnapshot.getAsBoolean();
    }

    /** Waits for any snapshot or store update in progress to finish. */
    public void awaitIdle() {
        runLocked(snapshotLock, () -> runLocked(storeLock, () -> {}));
    }

    public void close() {
        runLocked(snapshotLock, () -> runLocked(storeLock, store::close));
    }

    private static void runLocked(ReentrantLock lock, Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
