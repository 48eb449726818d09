package dev.quorumgate.cluster.raft.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.raft.logfile.SnapshotRoot;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.cluster.raft.workaround.BoundedAppenders;
import dev.quorumgate.cluster.raft.workaround.ConfigurationCopy;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Manages the Raft snapshots on disk, each a {@link SnapshotDirectory} with a RocksDB checkpoint. Their parent, the
 * snapshot root directory, must contain no other files, because Ratis replaces it when installing a snapshot.
 *
 * <p>{@link SnapshotWriter} writes the snapshots. The newest snapshot's metadata is cached, because many threads read
 * it. This object's lock keeps the newest snapshot in place while it is copied.
 *
 * <p>Once Ratis syncs a received snapshot itself, only the verification is needed.
 */
public final class SnapshotStorage implements StateMachineStorage, BoundedAppenders.TransferListener {

    /**
     * The number of snapshots to retain. With two, a transfer in progress keeps its files while the next snapshot is
     * taken.
     */
    private static final int RETAINED_SNAPSHOTS = 2;
    /**
     * How long a snapshot counts as being sent after a chunk was last read. Chunks take long on a slow network, and the
     * receiver afterwards needs the log that follows the snapshot.
     */
    private static final Duration TRANSFER_GRACE_PERIOD = Duration.ofMinutes(5);

    private final Verifier verifier;
    private @Nullable Path directory;
    private volatile @Nullable IncomingSnapshots incoming;
    private volatile Optional<ConfigurationCopy> configurationCopy = Optional.empty();

    /** The size of the newest snapshot, or empty until that snapshot is loaded. */
    @GuardedBy("this")
    private Optional<Size> newestSize = Optional.empty();

    private volatile @Nullable SnapshotInfo newest;
    private volatile OptionalLong newestMillis = OptionalLong.empty();
    private volatile BooleanSupplier isWithholding = () -> false;
    private volatile long previousIndex = RaftLog.INVALID_LOG_INDEX;

    /** The {@link System#nanoTime} at which each snapshot was last read for sending to another member. */
    private final Map<TermIndex, Long> lastSentNanos = new ConcurrentHashMap<>();

    /** Writes a checkpoint to a directory that does not exist yet. */
    interface CheckpointWriter {
        Checkpoint writeTo(Path target) throws IOException;
    }

    /**
     * Describes a checkpoint. It has no state view, which would retain replaced groups during the verification.
     *
     * @param logBytes as in {@link AppliedState}
     */
    record Checkpoint(TermIndex termIndex, Size size, long logBytes) {}

    /** Throws if a snapshot is corrupt, or holds another log index. */
    interface Verifier {
        void verify(Path snapshot, long index) throws IOException;
    }

    /** The number of groups and series in a snapshot. */
    record Size(long groups, long series) {
        static Size of(StateView view) {
            return new Size(view.byKey().size(), view.seriesCount());
        }
    }

    /** The source directory, log index and size of a copied snapshot. */
    record CopyInfo(Path origin, long index, Size size) {}

    public SnapshotStorage() {
        this(ReadOnlyStore::verify);
    }

    SnapshotStorage(Verifier verifier) {
        this.verifier = verifier;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        directory = storage.getStorageDir().getStateMachineDir().toPath();
        incoming = new IncomingSnapshots(storage.getStorageDir().getTmpDir().toPath());
        configurationCopy = Optional.of(
                new ConfigurationCopy(storage.getStorageDir().getRoot().toPath()));
        SnapshotRoot.restore(groupDirectory());
        Files.createDirectories(directory());
        WorkingCopy.deleteRecursively(stagingDirectory());
        reload();
    }

    /** Rescans the snapshots on disk, at startup and after Ratis has installed a snapshot. */
    public synchronized void reload() throws IOException {
        newestSize = Optional.empty();
        List<SnapshotDirectory> snapshots = SnapshotRoot.list(groupDirectory());
        if (snapshots.isEmpty()) {
            newest = null;
            newestMillis = OptionalLong.empty();
        } else {
            setNewestSnapshot(snapshots.get(0));
        }
        previousIndex = snapshots.size() < 2
                ? RaftLog.INVALID_LOG_INDEX
                : snapshots.get(1).position().index();
    }

    private void setNewestSnapshot(SnapshotDirectory snapshot) throws IOException {
        newest = toSnapshotInfo(snapshot);
        newestMillis =
                OptionalLong.of(Files.getLastModifiedTime(snapshot.path()).toMillis());
    }

    /** Returns when this node wrote its newest snapshot, in Unix milliseconds, or empty if no snapshot exists. */
    public OptionalLong newestSnapshotTimeMillis() {
        return newestMillis;
    }

    /**
     * Returns the index up to which the log can be purged: the index of the second-newest snapshot, or of an older
     * snapshot that is being sent. Returns -1 if there is no second snapshot.
     */
    long purgeableLogIndex() {
        return lastSentNanos.keySet().stream()
                .filter(this::isBeingSent)
                .mapToLong(TermIndex::getIndex)
                .reduce(previousIndex, Math::min);
    }

    @Override
    public void onSending(TermIndex snapshot) {
        lastSentNanos.put(snapshot, System.nanoTime());
    }

    private boolean isBeingSent(TermIndex snapshot) {
        Long lastSent = lastSentNanos.get(snapshot);
        return lastSent != null && System.nanoTime() - lastSent < TRANSFER_GRACE_PERIOD.toNanos();
    }

    boolean isNewestBeingSent() {
        SnapshotInfo info = newest;
        return info != null && isBeingSent(info.getTermIndex());
    }

    public IncomingSnapshots incomingSnapshots() {
        return Objects.requireNonNull(incoming, "used before init");
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return newest;
    }

    /** Returns the log index of the newest snapshot, or -1 if no snapshot exists. */
    public long newestIndex() {
        SnapshotInfo info = newest;
        return info == null ? RaftLog.INVALID_LOG_INDEX : info.getIndex();
    }

    /**
     * Verifies the newest snapshot, if any. Ratis cannot send it if a file has changed, even one that RocksDB ignores.
     */
    void verifyNewest() throws IOException {
        SnapshotInfo info = newest;
        if (info == null) {
            return;
        }
        verifier.verify(directoryOf(info.getTermIndex()).path(), info.getIndex());
        for (FileInfo file : info.getFiles()) {
            if (Files.notExists(file.getPath()) || Files.size(file.getPath()) != file.getFileSize()) {
                throw new CorruptStoreException("file '" + file.getPath() + "' is missing, or its size has changed");
            }
        }
    }

    Optional<Path> newestDirectory() {
        SnapshotInfo info = newest;
        return info == null
                ? Optional.empty()
                : Optional.of(directoryOf(info.getTermIndex()).path());
    }

    /**
     * Adds the checkpoint that {@code writer} produces as the newest snapshot, or replaces a corrupt snapshot of the
     * same log index. Verifies the checkpoint first, because it shares most files with earlier snapshots, and those
     * files may have become corrupt. A crash leaves the complete new snapshot, or no part of it.
     */
    Checkpoint add(CheckpointWriter writer) throws IOException {
        Path staging = stagingDirectory();
        WorkingCopy.deleteRecursively(staging);
        Checkpoint checkpoint = writer.writeTo(staging);
        saveConfiguration(); // only now, so that it is not older than the checkpoint
        TermIndex termIndex = checkpoint.termIndex();
        verifier.verify(staging, termIndex.getIndex());
        SnapshotDirectory snapshot = directoryOf(termIndex);
        synchronized (this) {
            long oldNewestIndex = newestIndex();
            SnapshotRoot.publish(staging, snapshot);
            setNewestSnapshot(snapshot);
            previousIndex = oldNewestIndex < termIndex.getIndex() ? oldNewestIndex : previousIndex;
            newestSize = Optional.of(checkpoint.size());
        }
        return checkpoint;
    }

    /** Records that the newest snapshot was loaded. */
    synchronized void onSnapshotLoaded(Size size) {
        newestSize = Optional.of(size);
    }

    /**
     * Copies the newest snapshot, sharing its SST files through hard links. The copy survives deletion or replacement
     * of the snapshot.
     *
     * @throws IOException if no snapshot is currently available
     */
    synchronized CopyInfo copyNewest(Path target) throws IOException {
        Optional<Path> newestDirectory = newestDirectory();
        if (newestDirectory.isEmpty() || newestSize.isEmpty()) {
            throw new IOException(
                    "this node has no snapshot right now: it is starting or receiving one; try again in a moment");
        }
        WorkingCopy.create(newestDirectory, target);
        return new CopyInfo(newestDirectory.get(), newestIndex(), newestSize.get());
    }

    /** Sends no snapshot to other members while the condition holds. */
    public void withholdWhile(BooleanSupplier condition) {
        isWithholding = condition;
    }

    @Override
    public boolean isWithholding() {
        return isWithholding.getAsBoolean();
    }

    /** Records the cluster membership, which snapshots do not contain. */
    public void onConfigurationChanged(LogEntryProto configuration) {
        configurationCopy.ifPresent(copy -> copy.onConfigurationChanged(configuration));
    }

    private void saveConfiguration() throws IOException {
        Optional<ConfigurationCopy> copy = configurationCopy;
        if (copy.isPresent()) {
            copy.get().save();
        }
    }

    /**
     * Verifies a snapshot received from the leader, and syncs the snapshot and the membership to disk. Ratis 3.3.0 does
     * neither before it deletes the other snapshots and the whole log.
     *
     * @return the position of the snapshot's last entry
     */
    public synchronized LogPosition acceptReceivedSnapshot() throws IOException {
        saveConfiguration();
        return incomingSnapshots().verifyAndSyncNewest();
    }

    /**
     * Makes {@link #copyNewest} fail until a snapshot is loaded again. Ratis would otherwise delete files during the
     * copy, which would then appear corrupt.
     */
    public synchronized void prepareForInstall() {
        newestSize = Optional.empty();
    }

    /** Syncs the renames with which Ratis replaced the snapshot root directory. */
    public void syncInstalledSnapshot() throws IOException {
        DurableFile.sync(groupDirectory());
    }

    @Override
    public void format() {
        // Nothing to do: Ratis formats only a new storage directory, which has none of our files yet.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        deleteOldSnapshots();
    }

    /** Deletes all snapshots except the newest two and any that are being sent to another member. */
    synchronized void deleteOldSnapshots() throws IOException {
        List<SnapshotDirectory> snapshots = SnapshotRoot.list(groupDirectory());
        lastSentNanos.keySet().removeIf(snapshot -> !isBeingSent(snapshot));
        for (SnapshotDirectory oldSnapshot :
                snapshots.subList(Math.min(RETAINED_SNAPSHOTS, snapshots.size()), snapshots.size())) {
            if (!isBeingSent(oldSnapshot.termIndex())) {
                WorkingCopy.deleteRecursively(oldSnapshot.path());
            }
        }
    }

    @Override
    public @Nullable File getSnapshotDir() {
        return null; // use the Ratis default
    }

    @Override
    public @Nullable File getTmpDir() {
        return null; // use the Ratis default
    }

    private Path directory() {
        Path snapshotRoot = directory;
        if (snapshotRoot == null) {
            throw new IllegalStateException("used before init");
        }
        return snapshotRoot;
    }

    private Path groupDirectory() {
        return Objects.requireNonNull(directory().getParent());
    }

    private Path stagingDirectory() {
        return directory().resolve("checkpoint.unfinished");
    }

    private SnapshotDirectory directoryOf(TermIndex termIndex) {
        return SnapshotDirectory.of(directory(), termIndex.getTerm(), termIndex.getIndex());
    }

    private SnapshotInfo toSnapshotInfo(SnapshotDirectory snapshot) throws IOException {
        List<FileInfo> files = snapshot.listFiles().stream()
                .map(path -> new FileInfo(path, null))
                .toList();
        return new FileListSnapshotInfo(files, snapshot.termIndex());
    }
}
