package dev.quorumgate.raft;

import dev.quorumgate.cluster.ByteCount;
import dev.quorumgate.groups.Batch;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.Transition;
import dev.quorumgate.store.CorruptStoreException;
import dev.quorumgate.store.GroupStore;
import dev.quorumgate.store.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine of {@code groups} under Ratis. Ratis's apply thread is the only one that changes the view. It
 * also takes and installs snapshots.
 */
final class GroupStateMachine extends BaseStateMachine {
    private static final Logger logger = LoggerFactory.getLogger(GroupStateMachine.class);

    private final RaftSettings settings;
    private final Clock clock;
    private final NodeFaults faults;
    private final WriteAdmission others;
    private final Checkpoints checkpoints = new Checkpoints();
    private final DroppedEntries dropped = new DroppedEntries();
    private final SnapshotPins pins;
    private final AppliedMark appliedMark;
    private final AppliedIndex applied = new AppliedIndex();

    private final RecentResults results;
    private final MarkedView marked = new MarkedView();

    private volatile Groups view = Groups.EMPTY;
    private static final long SPARE_BYTES = 1 << 20;

    /** Replaced groups stay on the heap until the store is updated, and large ones may take twice their size in the log. */
    private static final long STORE_LAG_BYTES_MAX = Runtime.getRuntime().maxMemory() / 64;

    private final AtomicLong logBytesSinceUpdate = new AtomicLong();
    private final AtomicLong logBytesSinceSnapshot = new AtomicLong();
    private volatile long rulesOfSnapshot;
    private volatile boolean closing;

    /** The highest format of the entries that were applied. No voter has a version that cannot read it. */
    private final AtomicInteger appliedFormat = new AtomicInteger(CommandCodec.FIRST_PROMISED_FORMAT);

    private final AtomicLong elections = new AtomicLong();

    private volatile Optional<String> noSnapshotBecause = Optional.empty();

    private final LiveStore store;

    GroupStateMachine(UUID clusterId, RaftSettings settings, Clock clock, NodeFaults faults, WriteAdmission others) {
        this.others = others;

        this.settings = settings;
        this.clock = clock;
        this.faults = faults;
        this.results = new RecentResults(settings.retriedFor());
        this.store = new LiveStore(DataFolders.live(settings.storage()), clusterId.toString());
        this.pins = new SnapshotPins(DataFolders.pins(settings.storage()), checkpoints);
        this.appliedMark = new AppliedMark(DataFolders.raft(settings.storage()).resolve(clusterId.toString()));
    }

    SnapshotPins pins() {
        return pins;
    }

    /** The latest view. Any thread may read it. */
    Groups view() {
        return view;
    }

    /** The view at the last mark. */
    MarkedView marked() {
        return marked;
    }

    AppliedIndex applied() {
        return applied;
    }

    /** The size of the log entries applied since the newest snapshot, which a restart would have to replay. */
    long logBytesSinceSnapshot() {
        return logBytesSinceSnapshot.get();
    }

    /** A node that restarts without a quorum shows its snapshot, which therefore should have the current access rules. */
    boolean needsSnapshot() {
        return logBytesSinceSnapshot.get() >= settings.snapshotLogBytes()
                || view.rules().version() != rulesOfSnapshot;
    }

    /** From now on, {@link #close} is expected. */
    void expectClose() {
        closing = true;
    }

    /** Whether {@link #close} is expected. */
    boolean isClosing() {
        return closing;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, groupId, storage);
                            checkpoints.init(storage);
                            pins.clear();
                            WorkingCopy.delete(DataFolders.formerPins(settings.storage()));
                            load();
                        },
                        IOException.class);
    }

    /** Opens a new copy of the newest snapshot. Ratis then replays the log from there. */
    private void load() throws IOException {
        GroupStore.Content content = storedContent();
        TermIndex expected = checkpoints.getLatestSnapshot() == null
                ? TermIndex.INITIAL_VALUE
                : checkpoints.getLatestSnapshot().getTermIndex();
        long index = content.groups().position().appliedIndex();
        if (index != expected.getIndex()) {
            throw new IOException("snapshot '" + checkpoints.newestFolder().orElse(DataFolders.live(settings.storage()))
                    + "' holds index " + index + ". " + DataFolders.SNAPSHOT_REMEDY);
        }
        checkpoints.loaded(Checkpoints.Size.of(content.groups()));
        logBytesSinceSnapshot.set(0);
        view = content.groups();
        rulesOfSnapshot = view.rules().version();
        if (rulesOfSnapshot > 0) {
            appliedFormat.accumulateAndGet(Batch.RULES_FORMAT, Math::max);
        } else if (!view.history().isEmpty()) {
            appliedFormat.accumulateAndGet(Batch.HISTORY_FORMAT, Math::max);
        }
        setLastAppliedTermIndex(expected);
        applied.advance(index);
        logger.atInfo()
                .addKeyValue("index", index)
                .addKeyValue("groups", view.byKey().size())
                .addKeyValue("series", view.seriesCount())
                .log("loaded the store");
    }

    private GroupStore.Content storedContent() throws IOException {
        try {
            return store.open(checkpoints.newestFolder());
        } catch (CorruptStoreException e) {
            Path origin = checkpoints.newestFolder().orElse(DataFolders.live(settings.storage()));
            throw new IOException(
                    "snapshot '" + origin + "' is unusable: " + e.getMessage() + ". " + DataFolders.SNAPSHOT_REMEDY, e);
        }
    }

    /** The highest format of entries that all members read. */
    int formatForAll() {
        return Math.max(appliedFormat.get(), Math.min(others.commonFormat(), CommandCodec.FORMAT_VERSION));
    }

    /** Whether all members can read entries with the batches of several nodes. */
    boolean areSharedEntriesRead() {
        return appliedFormat.get() >= CommandCodec.SHARED_ENTRY_FORMAT;
    }

    /** The results of the batches that this node has applied. */
    RecentResults results() {
        return results;
    }

    /** On the leader, before an entry is appended: adds the common time of the cluster, and the format whose rules apply. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        ByteString entry = request.getMessage().getContent();
        TransactionContext.Builder context =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        if (entry.size() > settings.entryBytesMax() - 1024) {
            return context.build()
                    .setException(new IOException(
                            "an entry of " + entry.size() + " bytes is too large for the log of this node"));
        }
        Instant now = clock.instant();
        long nanos = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
        byte[] stamp = CommandCodec.encodeStamp(
                nanos, CommandCodec.formatToStamp(entry.newInput(), formatForAll()), others.trashBytesMax());
        return context.setLogData(entry.concat(UnsafeByteOperations.unsafeWrap(stamp)))
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        long index = entry.getIndex();
        try {
            ByteString data = entry.getStateMachineLogEntry().getLogData();
            Batch batch = CommandCodec.decode(entry);
            appliedFormat.accumulateAndGet(batch.format(), Math::max);
            Transition step = view.apply(batch);
            view = step.next(); // first, so that requests that wait for the index find it
            if (batch.commands().isEmpty()) {
                marked.set(view);
            }
            results.add(batch.origins(), step.outcomes());
            updateLastAppliedTermIndex(entry.getTerm(), index);
            applied.advance(index);
            appliedMark.entryApplied(index);
            logBytesSinceSnapshot.addAndGet(data.size());
            if (logBytesSinceUpdate.addAndGet(data.size()) > STORE_LAG_BYTES_MAX && !store.isBusy()) {
                updateStore();
            }
            return CompletableFuture.completedFuture(Message.EMPTY);
        } catch (IOException | RuntimeException | Error fault) {
            logger.error("cannot apply log entry {}", index, fault);
            faults.report(
                    NodeFaults.Fault.CANNOT_APPLY,
                    "cannot apply log entry " + index + ": " + fault.getMessage()
                            + "; the log in '" + DataFolders.raft(settings.storage())
                            + "' is intact, see the log above for the cause");
            // Thrown, not returned in the future. Ratis stops the division on an exception, but only logs a failed
            // future. The index would still advance, and this replica would silently differ.
            throw new IllegalStateException("cannot apply log entry " + index, fault);
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        elections.incrementAndGet();
    }

    /**
     * The number of times that this node got a new leader. The first one is at its start, whenever that leader was elected.
     */
    long elections() {
        return elections.get();
    }

    OptionalLong snapshotMillis() {
        return checkpoints.newestMillis();
    }

    /** The size of the store, a few seconds ago. */
    long storeBytes() {
        return store.bytes();
    }

    /** Writes the view to the store, so that the next snapshot has little to write while pushes wait for it. */
    void updateStore() {
        logBytesSinceUpdate.set(0);
        try {
            if (store.isBehind(view)) {
                requireRoom();
                store.follow(view);
            }
        } catch (IOException e) {
            logger.warn("cannot write the store, and will try again: {}", e.getMessage());
        }
    }

    /** Writes to disk now what a snapshot would otherwise write while pushes wait for it. */
    void prepareSnapshot() {
        updateStore();
        try {
            requireRoom();
            store.flush();
        } catch (IOException e) {
            logger.warn("cannot write the store before a snapshot: {}", e.getMessage());
        }
        updateStore(); // for the pushes that were applied meanwhile
    }

    /** The log index at which Ratis takes the next snapshot by itself. */
    long nextSnapshotIndex() {
        SnapshotInfo newest = checkpoints.getLatestSnapshot();
        return (newest == null ? RaftLog.INVALID_LOG_INDEX : newest.getIndex()) + settings.snapshotEntries();
    }

    /** Configuration entries advance the index without a command of ours. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        view = view.at(index);
        super.notifyTermIndexUpdated(term, index);
        applied.advance(index);
        appliedMark.entryApplied(index);
    }

    /** Does not throw. Ratis would otherwise never answer the caller, nor later callers until the first one gives up. */
    @Override
    public long takeSnapshot() {
        TermIndex at = getLastAppliedTermIndex();
        if (at.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        rulesOfSnapshot = view.rules().version(); // also if it fails, so that a full disk is not tried each second
        SnapshotInfo newest = checkpoints.getLatestSnapshot();
        if (newest == null || newest.getIndex() < at.getIndex()) {
            try {
                writeSnapshot(at);
            } catch (IOException e) {
                if (noSnapshotBecause.isEmpty()) {
                    logger.error("cannot take a snapshot; the log grows until one succeeds", e);
                }
                noSnapshotBecause = Optional.of(String.valueOf(e.getMessage()));
                return newest == null ? RaftLog.INVALID_LOG_INDEX : newest.getIndex();
            }
        }
        noSnapshotBecause = Optional.empty();
        logBytesSinceSnapshot.set(0);
        return at.getIndex();
    }

    private void writeSnapshot(TermIndex at) throws IOException {
        long begun = System.nanoTime();
        updateStore();
        requireRoom();
        checkpoints.add(at, Checkpoints.Size.of(view), target -> store.checkpoint(view, at.getTerm(), target));
        logger.atInfo()
                .addKeyValue("index", at.getIndex())
                .addKeyValue("log_bytes", logBytesSinceSnapshot.get())
                .addKeyValue("millis", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun))
                .log("took a snapshot");
    }

    /** Why the latest snapshot failed; empty if it did not. */
    Optional<String> noSnapshotBecause() {
        return noSnapshotBecause;
    }

    /** Deletes the files of interrupted snapshot transfers to this node. */
    void forgetBrokenTransfers() {
        try {
            checkpoints.forgetBrokenTransfers();
        } catch (IOException e) {
            logger.warn("cannot delete the remains of a snapshot: {}", e.toString());
        }
    }

    /** The log index up to which the log can be deleted; -1 for none. */
    long previousSnapshotIndex() {
        return checkpoints.previousIndex();
    }

    /** A database that failed to write its files must be rebuilt. Without a snapshot, the log just grows. */
    private void requireRoom() throws IOException {
        // the log may be on a separate disk; snapshots are beside it
        long free = Math.min(
                Files.getFileStore(settings.storage()).getUsableSpace(),
                Files.getFileStore(DataFolders.raft(settings.storage())).getUsableSpace());
        if (free < store.unwrittenBytes() + SPARE_BYTES) {
            throw new IOException(
                    "there is no room for a snapshot, " + ByteCount.text(free) + " are free; free some space");
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return checkpoints;
    }

    /** Called before a snapshot is installed. The apply thread may still be running, so the store stays open. */
    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** Called after a snapshot was installed. */
    @Override
    public void reinitialize() throws IOException {
        dropped.forget();
        checkpoints.reload();
        checkpoints.syncNewest();
        load();
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
        logger.atInfo().addKeyValue("index", applied.get()).log("installed a snapshot from the leader");
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
        return dropped.dropFrom(index);
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
        dropped.flush();
        return super.flush(index);
    }

    /** The last log entry that is certainly on disk, derived from Ratis's index. */
    long onDisk(long flushIndex) {
        return dropped.onDisk(flushIndex);
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failed) {
        logger.error("the Raft log failed", cause);
        faults.report(
                NodeFaults.Fault.LOG_FAILED,
                "cannot write the Raft log in '" + DataFolders.raft(settings.storage()) + "': " + cause.getMessage()
                        + "; check the disk, then start this node again");
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (!closing) {
            faults.report(
                    allServer ? NodeFaults.Fault.RAFT_STOPPED : NodeFaults.Fault.REMOVED,
                    allServer
                            ? "Ratis closed its server; see the log above for the cause"
                            : "Ratis ended because its configuration does not hold this node, which no other "
                                    + "member confirms");
        }
    }

    @Override
    public void close() {
        closeStore();
        appliedMark.close();
        if (!closing) {
            faults.report(
                    NodeFaults.Fault.RAFT_STOPPED, "Ratis closed the state machine; see the log above for the cause");
        }
    }

    void closeStore() {
        store.close();
    }
}
