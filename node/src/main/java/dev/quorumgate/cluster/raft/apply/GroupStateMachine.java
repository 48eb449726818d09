package dev.quorumgate.cluster.raft.apply;

import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.cluster.raft.logfile.AppliedIndexFile;
import dev.quorumgate.cluster.raft.ratis.RatisEntries;
import dev.quorumgate.cluster.raft.snapshot.AppliedState;
import dev.quorumgate.cluster.raft.snapshot.Checkpoints;
import dev.quorumgate.cluster.raft.snapshot.SnapshotPins;
import dev.quorumgate.cluster.raft.snapshot.SnapshotRequests;
import dev.quorumgate.cluster.raft.snapshot.SnapshotWriter;
import dev.quorumgate.cluster.raft.workaround.FlushIndexCorrector;
import dev.quorumgate.cluster.raft.workaround.VoteFile;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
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
 * Runs our state machine under Ratis. The leader adds its time to an entry in {@link #startTransaction}. Once a majority
 * has the entry on disk, each node decodes it in {@link #applyTransaction}, creates the next view, and publishes it. The
 * next step of a push is {@link CommandExecutor#apply}, which hands it to {@code PushExecutor}.
 *
 * <p>Ratis's apply thread is the only one that changes the view. It also installs snapshots, and takes the last one before
 * a stop.
 */
public final class GroupStateMachine extends BaseStateMachine {
    private static final Logger logger = LoggerFactory.getLogger(GroupStateMachine.class);

    private final RaftSettings settings;
    private final Clock clock;
    private final NodeFaults faults;
    private final WriteAdmission admission;
    private final Consumer<StateView> afterUnloading;
    private final ClusterLogFormat commonFormat;
    private final Checkpoints checkpoints = new Checkpoints();
    private final FlushIndexCorrector dropped = new FlushIndexCorrector();
    private final SnapshotPins pins;
    private final AppliedIndexFile appliedMark;
    private final AppliedIndex applied = new AppliedIndex();

    private final BatchResultCache results;
    private final BarrierView marked = new BarrierView();

    private final SnapshotWriter snapshotWriter;

    private volatile AppliedState state = AppliedState.EMPTY;
    private volatile Runnable afterEntry = () -> {};

    private volatile TableQuota tableQuota = TableQuota.UNLIMITED;
    private volatile boolean closing;
    private volatile Optional<VoteFile> vote = Optional.empty();

    private final AtomicLong elections = new AtomicLong();
    private final MaxApplyLatency longestApply = new MaxApplyLatency(System::nanoTime);

    /**
     * @param afterUnloading frees what readers hold of the old view, before a snapshot from the leader is loaded; it gets the
     *     empty view that is shown meanwhile
     */
    public GroupStateMachine(
            UUID clusterId,
            RaftSettings settings,
            Clock clock,
            NodeFaults faults,
            WriteAdmission admission,
            Consumer<StateView> afterUnloading) {
        this.admission = admission;
        this.afterUnloading = afterUnloading;
        this.commonFormat = new ClusterLogFormat(admission);

        this.settings = settings;
        this.clock = clock;
        this.faults = faults;
        this.results = new BatchResultCache(settings.retriedFor());
        this.snapshotWriter = new SnapshotWriter(clusterId, settings, checkpoints, () -> state, this::isLoading);
        this.pins = new SnapshotPins(DataLayout.pins(settings.storage()), checkpoints);
        this.appliedMark = new AppliedIndexFile(DataLayout.group(settings.storage(), clusterId.toString()));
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
                nanos,
                CommandCodec.formatToStamp(entry.newInput(), commonFormat.get()),
                admission.trashBytesMax(),
                admission.tableQuota());
        return context.setLogData(entry.concat(UnsafeByteOperations.unsafeWrap(stamp)))
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        long index = entry.getIndex();
        long begun = System.nanoTime();
        try {
            ByteString data = entry.getStateMachineLogEntry().getLogData();
            Batch batch = RatisEntries.decode(entry);
            commonFormat.applied(batch.format());
            tableQuota = batch.quota();
            StateTransition step = CommandExecutor.apply(view(), batch);
            // First, so that requests that wait for the index find it.
            state = new AppliedState(step.next(), entry.getTerm(), state.logBytes() + unpackedBytes(data));
            if (batch.commands().isEmpty()) {
                marked.set(step.next());
            }
            results.add(batch.origins(), step.outcomes());
            updateLastAppliedTermIndex(entry.getTerm(), index);
            applied.advance(index);
            appliedMark.entryApplied(index);
            snapshotWriter.limitStoreLag();
            afterEntry.run();
            longestApply.ended(begun);
            return CompletableFuture.completedFuture(Message.EMPTY);
        } catch (IOException | RuntimeException | Error fault) {
            logger.error("cannot apply log entry {}", index, fault);
            faults.report(NodeFaults.Fault.CANNOT_APPLY, "cannot apply log entry " + index + ": " + explain(fault));
            // Thrown, not returned in the future. Ratis stops the division on an exception, but only logs a failed
            // future. The index would still advance, and this replica would silently differ.
            throw new IllegalStateException("cannot apply log entry " + index, fault);
        }
    }

    private String explain(Throwable fault) {
        String intact = "; the log in '" + DataLayout.raft(settings.storage()) + "' is intact. ";
        if (fault instanceof OutOfMemoryError) {
            return fault + intact + "Start this node with more memory";
        }
        return (fault instanceof IOException ? fault.getMessage() : fault.toString())
                + intact
                + NodeFaults.remedyForABug(settings.storage());
    }

    public SnapshotPins pins() {
        return pins;
    }

    /** The latest view. Any thread may read it. */
    public StateView view() {
        return state.view();
    }

    /** The quota for the tables in the latest entry. */
    public TableQuota tableQuota() {
        return tableQuota;
    }

    /** The view at the last mark. */
    public BarrierView marked() {
        return marked;
    }

    public AppliedIndex applied() {
        return applied;
    }

    public SnapshotWriter snapshotWriter() {
        return snapshotWriter;
    }

    public Checkpoints checkpoints() {
        return checkpoints;
    }

    /** Sets an action for the apply thread after each of our entries. It must be quick. */
    public void afterEachEntry(Runnable action) {
        afterEntry = action;
    }

    /** From now on, {@link #close} is expected. */
    public void expectClose() {
        closing = true;
    }

    /** Whether {@link #close} is expected. */
    public boolean isClosing() {
        return closing;
    }

    /** Whether a snapshot is being loaded, during which no entry is applied. */
    public boolean isLoading() {
        return getLifeCycleState() != LifeCycle.State.RUNNING;
    }

    /** Available once the server has started. */
    public VoteFile voteFile() {
        return vote.orElseThrow();
    }

    /** Whether Ratis is blocked because its term cannot be written. */
    public boolean waitsForItsVote() {
        return vote.filter(VoteFile::isWaiting).isPresent();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, groupId, storage);
                            DivisionInfo info = server.getDivision(groupId).getInfo();
                            vote = Optional.of(VoteFile.takeOver(storage, () -> !info.isAlive()));
                            checkpoints.init(storage);
                            pins.clear();
                            WorkingCopy.delete(DataLayout.formerPins(settings.storage()));
                            load();
                        },
                        IOException.class);
    }

    /** Opens a new copy of the newest snapshot. Ratis then replays the log from there. */
    private void load() throws IOException {
        state = snapshotWriter.load();
        StateView view = state.view();
        commonFormat.loaded(view);
        setLastAppliedTermIndex(state.termIndex());
        applied.advance(state.index());
        logger.atInfo()
                .addKeyValue("index", state.index())
                .addKeyValue("groups", view.byKey().size())
                .addKeyValue("series", view.seriesCount())
                .log("loaded the store");
    }

    public ClusterLogFormat commonFormat() {
        return commonFormat;
    }

    /** The results of the batches that this node has applied. */
    public BatchResultCache results() {
        return results;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        elections.incrementAndGet();
    }

    /**
     * The number of times that this node got a new leader. The first one is at its start, whenever that leader was elected.
     */
    public long elections() {
        return elections.get();
    }

    /** See {@link MaxApplyLatency}. */
    public Duration longestApply() {
        return longestApply.get();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        checkpoints.membersChanged(LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build());
    }

    /** The memory that waits for the store, and the time of a replay, grow with this size. */
    private static int unpackedBytes(ByteString entry) {
        byte[] head = entry.substring(0, Math.min(entry.size(), CommandCodec.HEAD_BYTES))
                .toByteArray();
        return Math.max(entry.size(), CommandCodec.unpackedBytes(head));
    }

    /** Configuration entries advance the index without a command of ours. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        state = new AppliedState(view().at(index), term, state.logBytes());
        super.notifyTermIndexUpdated(term, index);
        applied.advance(index);
        appliedMark.entryApplied(index);
    }

    /** Ratis calls this only when it stops. {@link SnapshotRequests} takes the other snapshots. */
    @Override
    public long takeSnapshot() {
        try {
            return snapshotWriter.write();
        } catch (IOException e) {
            return checkpoints.newestIndex(); // the next start replays more of the log
        }
    }

    /** Deletes the files of interrupted snapshot transfers to this node. */
    public void forgetBrokenTransfers() {
        try {
            checkpoints.incoming().deleteInterrupted();
        } catch (IOException e) {
            logger.warn("cannot delete the remains of a snapshot: {}", e.toString());
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return checkpoints;
    }

    /** Called before a snapshot is installed. The apply thread may still be running, so the store stays open. */
    @Override
    public void pause() {
        try {
            checkpoints.acceptReceived();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing is replaced, and the leader sends the snapshot again
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
        snapshotWriter.awaitIdle(); // Ratis replaces the directory of all snapshots next
        checkpoints.beginReplacement();
    }

    /** Called after a snapshot was installed. */
    @Override
    public void reinitialize() throws IOException {
        dropped.forget();
        checkpoints.syncReplacement();
        checkpoints.reload();
        // The heap may not hold the old view together with the new one.
        state = new AppliedState(view().unloaded(), state.term(), 0);
        marked.forget();
        afterUnloading.accept(view());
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
    public long onDisk(long flushIndex) {
        return dropped.onDisk(flushIndex);
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failed) {
        logger.error("the Raft log failed", cause);
        faults.report(
                NodeFaults.Fault.LOG_FAILED,
                "cannot write the Raft log in '" + DataLayout.raft(settings.storage()) + "': "
                        + Futures.root(cause).getMessage() + "; check the disk, then start this node again");
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (!closing) {
            faults.report(
                    allServer ? NodeFaults.Fault.RAFT_STOPPED : NodeFaults.Fault.REMOVED,
                    allServer
                            ? "Ratis closed its server; see the log above for the cause"
                            : "Ratis stopped because its configuration does not include this node, but no other member confirms the removal");
        }
    }

    @Override
    public void close() {
        snapshotWriter.close();
        appliedMark.close();
        if (!closing) {
            faults.report(
                    NodeFaults.Fault.RAFT_STOPPED, "Ratis closed the state machine; see the log above for the cause");
        }
    }
}
