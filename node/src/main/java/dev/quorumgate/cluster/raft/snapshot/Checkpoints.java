package dev.quorumgate.cluster.raft.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.cluster.raft.workaround.ConfigurationCopy;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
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
 * The snapshots on disk. Each is a {@link SnapshotDirectory} with a checkpoint of the store. No other files may
 * be beside them, because Ratis replaces the directory of all snapshots when it installs one.
 *
 * <p>{@link SnapshotWriter} writes the snapshots. The newest one is cached in memory, because many threads ask for it. The
 * lock keeps it in place while it is copied.
 */
public final class Checkpoints implements StateMachineStorage {

    /** Two, so that a transfer in progress keeps its files while the next one is taken. */
    private static final int KEPT = 2;
    /**
     * A snapshot counts as being sent for this time after its last part was read. Parts take long on a slow network, and the
     * receiver then needs the log after the snapshot.
     */
    private static final Duration SENDING = Duration.ofMinutes(5);

    private @Nullable Path directory;
    private volatile @Nullable IncomingSnapshots incoming;
    private volatile Optional<ConfigurationCopy> members = Optional.empty();

    /** The size of the newest snapshot; empty while it is not loaded yet. */
    @GuardedBy("this")
    private Optional<Size> newestSize = Optional.empty();

    private volatile @Nullable SnapshotInfo newest;
    private volatile OptionalLong newestMillis = OptionalLong.empty();
    private volatile long previousIndex = RaftLog.INVALID_LOG_INDEX;

    /** When each snapshot was last read for another member, by {@link System#nanoTime}. */
    private final Map<TermIndex, Long> lastSentNanos = new ConcurrentHashMap<>();

    /** Writes a checkpoint to a directory that does not exist yet. */
    interface Writer {
        void writeTo(Path target) throws IOException;
    }

    /** The number of groups and series in a snapshot. */
    record Size(long groups, long series) {
        static Size of(StateView groups) {
            return new Size(groups.byKey().size(), groups.seriesCount());
        }
    }

    /** A copied snapshot and its size. */
    record Copied(Path origin, long index, Size size) {}

    @Override
    public void init(RaftStorage storage) throws IOException {
        directory = storage.getStorageDir().getStateMachineDir().toPath();
        incoming = new IncomingSnapshots(storage.getStorageDir().getTmpDir().toPath());
        members = Optional.of(
                new ConfigurationCopy(storage.getStorageDir().getRoot().toPath()));
        Files.createDirectories(directory());
        WorkingCopy.delete(unfinished());
        reload();
    }

    /** Reads the disk again after Ratis has installed a snapshot. */
    public synchronized void reload() throws IOException {
        newestSize = Optional.empty();
        List<SnapshotDirectory> all = SnapshotDirectory.in(directory());
        if (all.isEmpty()) {
            newest = null;
            newestMillis = OptionalLong.empty();
        } else {
            makeNewest(all.get(0));
        }
        previousIndex =
                all.size() < 2 ? RaftLog.INVALID_LOG_INDEX : all.get(1).at().index();
    }

    private void makeNewest(SnapshotDirectory snapshot) throws IOException {
        newest = info(snapshot);
        newestMillis =
                OptionalLong.of(Files.getLastModifiedTime(snapshot.path()).toMillis());
    }

    /** When this node wrote the newest snapshot, as Unix time. */
    public OptionalLong newestMillis() {
        return newestMillis;
    }

    /**
     * The log up to this index can be deleted. It is the index of the second-newest snapshot, or of an older one that is
     * being sent; -1 if there is none.
     */
    long previousIndex() {
        return lastSentNanos.keySet().stream()
                .filter(this::isBeingSent)
                .mapToLong(TermIndex::getIndex)
                .reduce(previousIndex, Math::min);
    }

    private boolean isBeingSent(TermIndex snapshot) {
        Long lastSent = lastSentNanos.get(snapshot);
        return lastSent != null && System.nanoTime() - lastSent < SENDING.toNanos();
    }

    boolean isNewestBeingSent() {
        SnapshotInfo info = newest;
        return info != null && isBeingSent(info.getTermIndex());
    }

    public IncomingSnapshots incoming() {
        return Objects.requireNonNull(incoming, "used before init");
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return newest;
    }

    /** The log index of the newest snapshot; -1 if there is none. */
    public long newestIndex() {
        SnapshotInfo info = newest;
        return info == null ? RaftLog.INVALID_LOG_INDEX : info.getIndex();
    }

    /** The directory of the newest snapshot. */
    Optional<Path> newestDirectory() {
        SnapshotInfo info = newest;
        return info == null
                ? Optional.empty()
                : Optional.of(directoryOf(info.getTermIndex()).path());
    }

    /**
     * Makes the checkpoint that {@code writer} writes the newest snapshot. After a crash, there is either all of it or
     * nothing.
     */
    void add(TermIndex at, Size size, Writer writer) throws IOException {
        saveMembers();
        Path unfinished = unfinished();
        WorkingCopy.delete(unfinished);
        writer.writeTo(unfinished);
        SnapshotDirectory finished = directoryOf(at);
        synchronized (this) {
            Files.move(unfinished, finished.path(), StandardCopyOption.ATOMIC_MOVE);
            DurableFile.sync(directory());
            long before = newestIndex();
            makeNewest(finished);
            previousIndex = before;
            newestSize = Optional.of(size);
        }
    }

    /** Records that the newest snapshot was loaded. */
    synchronized void loaded(Size size) {
        newestSize = Optional.of(size);
    }

    /**
     * Copies the newest snapshot. The copy remains when the snapshot is deleted or replaced; tables are shared with hard
     * links.
     *
     * @return the copy
     * @throws IOException if there is no snapshot at the moment
     */
    synchronized Copied copyNewest(Path target) throws IOException {
        Optional<Path> newestDirectory = newestDirectory();
        if (newestDirectory.isEmpty() || newestSize.isEmpty()) {
            throw new IOException(
                    "this node has no snapshot right now: it is starting or receiving one; try again in a moment");
        }
        WorkingCopy.make(newestDirectory, target);
        return new Copied(newestDirectory.get(), newestIndex(), newestSize.get());
    }

    /** Records the members, which are not part of a snapshot. */
    public void membersChanged(LogEntryProto configuration) {
        members.ifPresent(copy -> copy.changed(configuration));
    }

    private void saveMembers() throws IOException {
        Optional<ConfigurationCopy> copy = members;
        if (copy.isPresent()) {
            copy.get().save();
        }
    }

    /**
     * Verifies a received snapshot, and syncs it and its members. Ratis 3.3.0 does neither, and deletes the other snapshots and
     * the whole log next.
     */
    public synchronized void acceptReceived() throws IOException {
        saveMembers();
        incoming().accept();
    }

    /** Rejects copies until a snapshot is loaded again. A copy would lose its files to Ratis, and look damaged. */
    public synchronized void beginReplacement() {
        newestSize = Optional.empty();
    }

    /** Writes the renames through to the disk by which Ratis has replaced the directory of all snapshots. */
    public void syncReplacement() throws IOException {
        DurableFile.sync(directory().resolve(".."));
    }

    @Override
    public void format() {
        // Ratis formats a new storage directory as a whole; at that time, it has none of our files
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        deleteOld();
    }

    /** Deletes all but the newest snapshots and those that are being sent. */
    synchronized void deleteOld() throws IOException {
        List<SnapshotDirectory> all = SnapshotDirectory.in(directory());
        lastSentNanos.keySet().removeIf(snapshot -> !isBeingSent(snapshot));
        for (SnapshotDirectory old : all.subList(Math.min(KEPT, all.size()), all.size())) {
            if (!isBeingSent(old.termIndex())) {
                WorkingCopy.delete(old.path());
            }
        }
    }

    @Override
    public @Nullable File getSnapshotDir() {
        return null; // the choice of Ratis
    }

    @Override
    public @Nullable File getTmpDir() {
        return null; // Ratis's own choice
    }

    private Path directory() {
        Path known = directory;
        if (known == null) {
            throw new IllegalStateException("used before init");
        }
        return known;
    }

    private Path unfinished() {
        return directory().resolve("checkpoint.unfinished");
    }

    private SnapshotDirectory directoryOf(TermIndex at) {
        return SnapshotDirectory.of(directory(), at.getTerm(), at.getIndex());
    }

    private SnapshotInfo info(SnapshotDirectory snapshot) throws IOException {
        List<FileInfo> files =
                snapshot.files().stream().map(path -> new FileInfo(path, null)).toList();
        return new FileListSnapshotInfo(files, snapshot.termIndex()) {
            /** Ratis asks for the files before each part that it sends, and otherwise only to report an error. */
            @Override
            public List<FileInfo> getFiles() {
                lastSentNanos.put(getTermIndex(), System.nanoTime());
                return super.getFiles();
            }
        };
    }
}
