package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.raft.logfile.OfflineLog;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.cluster.raft.logfile.PartiallyDecodedEntry;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.NewerFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Rebuilds the state that a stopped node would have if all its log entries were committed. Like a starting node, it
 * loads the newest usable snapshot and applies the subsequent entries. Commands that cannot be applied are skipped and
 * reported. The snapshots and the log are not modified.
 */
final class LogReplay implements OfflineLog.EntryVisitor {
    /**
     * The number of entries between checks that the state can be saved and reloaded. The check is too slow to run after
     * every entry.
     */
    private static final int ENTRIES_PER_CHECK = 64;

    private final TemporaryStore store;
    private final SkippingExecutor executor;
    private final int pendingMax;
    private final List<Batch> pending = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private StateView state = StateView.EMPTY;
    private LogPosition lastEntry = LogPosition.START;
    private ClusterConfiguration configuration = ClusterConfiguration.NONE;

    private LogReplay(TemporaryStore store, SkippingExecutor.StateValidator check, int pendingMax) {
        this.store = store;
        this.executor = new SkippingExecutor(CommandExecutor::apply, check);
        this.pendingMax = pendingMax;
    }

    /**
     * Replays the Raft log on top of the newest usable snapshot.
     *
     * @throws IOException if the replay is impossible, for example because an entry has a newer format, or a snapshot
     *     is unreadable for a reason other than corruption; the message gives the reason
     */
    static LogReplay of(OfflineRaftStorage raft, String clusterId) throws IOException {
        return new LogReplay(new TemporaryStore(raft.liveStoreDirectory(), clusterId), view -> {}, 1).replay(raft);
    }

    /**
     * Replays the log like {@link #of}, but also skips commands that produce a state that cannot be saved and reloaded.
     */
    static LogReplay replayWithReloadCheck(OfflineRaftStorage raft, String clusterId) throws IOException {
        LogReplay replay = of(raft, clusterId);
        TemporaryStore store = replay.store;
        try {
            replay.state = store.saveAndReload(replay::releaseState);
            return replay;
        } catch (CorruptStoreException | RuntimeException | StackOverflowError | AssertionError e) {
            return new LogReplay(store, view -> store.saveAndReload(() -> view), ENTRIES_PER_CHECK).replay(raft);
        } catch (IOException e) {
            return of(raft, clusterId); // a nearly full disk must not prevent a plan; a recovery verifies its output
        }
    }

    private StateView releaseState() {
        StateView released = state;
        state = StateView.EMPTY;
        return released;
    }

    private LogReplay replay(OfflineRaftStorage raft) throws IOException {
        configuration = raft.appliedConfiguration().orElse(ClusterConfiguration.NONE);
        loadNewestUsableSnapshot(raft.snapshots());
        raft.openLog().read(lastEntry, this).ifPresent(problems::add);
        applyPendingEntries();
        state = state.withAppliedIndex(lastEntry.index());
        return this;
    }

    private void loadNewestUsableSnapshot(List<SnapshotDirectory> snapshots) throws IOException {
        for (SnapshotDirectory snapshot : snapshots) {
            try {
                StateView loaded = store.load(snapshot.path());
                requireSnapshotIndex(snapshot, loaded);
                state = loaded;
                lastEntry = snapshot.position();
                return;
            } catch (CorruptStoreException e) {
                problems.add("snapshot '" + snapshot.path() + "' is unusable: " + e.getMessage());
            } catch (RuntimeException | StackOverflowError | AssertionError e) {
                problems.add("snapshot '" + snapshot.path() + "' is unusable: " + e);
            } catch (NewerFormatException e) {
                throw e; // an older snapshot would only be a guess at what the newer version stored
            } catch (IOException e) {
                throw new IOException(
                        "cannot read snapshot '" + snapshot.path() + "': " + FileFailure.describe(e)
                                + "; its content is unknown. Solve that problem, or use a copy of the directory; if the snapshot can never be read again, move it away",
                        e);
            }
        }
    }

    /**
     * Checks that the loaded state has the snapshot's log index, because RocksDB opens a directory that lacks its main
     * files as a new, empty store.
     */
    private static void requireSnapshotIndex(SnapshotDirectory snapshot, StateView state) throws CorruptStoreException {
        if (state.position().appliedIndex() != snapshot.position().index()) {
            throw new CorruptStoreException("it holds index " + state.position().appliedIndex());
        }
    }

    ApplyFaults collectFaults() throws IOException {
        return executor.collectFaults(state, Instant.now());
    }

    /** Returns the state as of the last readable log entry. */
    StateView state() {
        return state;
    }

    /** Returns the position of the last readable log entry. */
    LogPosition lastEntry() {
        return lastEntry;
    }

    /** Returns the cluster membership from the latest configuration entry. */
    ClusterConfiguration configuration() {
        return configuration;
    }

    /** Returns one message for each corrupt or missing part of the snapshots and the log. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Writes the replayed state as a snapshot to {@code target}, which must not exist. */
    void writeCheckpoint(Path target) throws IOException {
        store.writeCheckpoint(state, lastEntry.term(), target);
    }

    @Override
    public void onBatch(LogPosition position, PartiallyDecodedEntry entry) throws IOException {
        entry.undecodableCommands()
                .forEach(each -> executor.recordSkipped(SkippedCommand.of(entry.batch(), each.kind(), each.fault())));
        pending.add(entry.batch());
        if (pending.size() == pendingMax) {
            applyPendingEntries();
        }
        lastEntry = position;
    }

    @Override
    public void onConfiguration(LogPosition position, ClusterConfiguration members) {
        configuration = members.index() > configuration.index() ? members : configuration;
        onInternalEntry(position);
    }

    @Override
    public void onInternalEntry(LogPosition position) {
        lastEntry = position;
    }

    private void applyPendingEntries() throws IOException {
        state = executor.apply(state, pending);
        pending.clear();
    }
}
