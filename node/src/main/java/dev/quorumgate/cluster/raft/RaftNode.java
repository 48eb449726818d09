package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.RaftProgress;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.PeerRequests;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.cluster.raft.read.LeaderLocator;
import dev.quorumgate.cluster.raft.snapshot.PinnedSnapshot;
import dev.quorumgate.cluster.raft.write.Batcher;
import dev.quorumgate.cluster.raft.write.LogFormatRecorder;
import dev.quorumgate.cluster.raft.write.ProposalForwarder;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The Raft part of a node: replicates commands, provides linearizable views and answers other members. Thread-safe. Calls may come
 * before {@link #start}. Commands and reads then wait, as they do during an election. Its only state is
 * whether Raft has been started, and whether it takes part.
 */
public final class RaftNode implements StateReader, PeerRequests, Membership, Closeable {

    private final RaftSettings settings;
    private final PeerLink link;
    private final Clock clock;
    private final NodeFaults faults;
    private final WriteAdmission admission;
    private final Consumer<StateView> afterUnloading;
    private final Supplier<String> whyNotStarted;
    private final ForeignMembership foreignMembership;
    private final ProposalForwarder leaderPath;
    private final Batcher batcher;
    private final CompletableFuture<RunningRaft> started = new CompletableFuture<>();
    private volatile FencingState participation = FencingState.FULL;

    /**
     * A node that has not been started.
     *
     * @param clock timestamps for log entries while this node leads
     * @param admission what the members can store, for the time in which this node leads
     * @param afterUnloading frees what readers hold of the old view, before a snapshot from the leader is loaded
     * @param whyNotStarted the reason for requests that fail because the node was not started in time
     */
    public RaftNode(
            RaftSettings settings,
            PeerLink link,
            Clock clock,
            NodeFaults faults,
            WriteAdmission admission,
            Consumer<StateView> afterUnloading,
            Supplier<String> whyNotStarted) {
        this.settings = settings;
        this.link = link;
        this.clock = clock;
        this.faults = faults;
        this.admission = admission;
        this.afterUnloading = afterUnloading;
        this.whyNotStarted = whyNotStarted;
        this.foreignMembership = new ForeignMembership(
                settings.self(),
                () -> settings.beganEmpty() && configuration().all().size() <= 1,
                System::nanoTime);
        this.leaderPath = new ProposalForwarder(link, whyNotStarted, this::latest, this::participation);
        this.batcher = new Batcher(
                settings.commandBytesMax(),
                settings.pushTimeout(),
                SuspendAwareInstant::now,
                () -> foreignMembership.refusal().or(() -> participation().refusesPushesBecause()),
                leaderPath);
    }

    /**
     * Opens the store, replays the log and takes part in elections. A node that waits to be added only receives the log.
     *
     * @throws IOException if the port is in use, or the data directory is damaged or cannot be read; the message says which
     */
    public void start(UUID clusterId) throws IOException {
        RunningRaft raft = RunningRaft.start(
                clusterId, settings, link, clock, faults, admission, afterUnloading, this::participation);
        leaderPath.open(raft.division, raft.appender, raft.housekeeping::leaderless);
        started.complete(raft);
    }

    /** Empty before the start. */
    private Optional<RunningRaft> running() {
        return Optional.ofNullable(started.getNow(null));
    }

    /** Makes a call, which fails with {@code failure} before the start. */
    private <T> CompletableFuture<T> ifRunning(
            Function<RunningRaft, CompletableFuture<T>> call, Function<String, Exception> failure) {
        return running().map(call).orElseGet(() -> CompletableFuture.failedFuture(failure.apply(whyNotStarted.get())));
    }

    /** Waits for the start, and fails with {@code failure} after the timeout. */
    private CompletableFuture<RunningRaft> whenRunning(Duration timeout, Function<String, Exception> failure) {
        return started.isDone()
                ? started
                : started.copy()
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionallyCompose(cause -> CompletableFuture.failedFuture(
                                cause instanceof TimeoutException ? failure.apply(whyNotStarted.get()) : cause));
    }

    /** Whether another cluster has this node as a member. The {@link #commandLog} refuses commands meanwhile. */
    public ForeignMembership foreignMembership() {
        return foreignMembership;
    }

    /** The log that takes pushes. */
    public CommandLog commandLog() {
        return batcher;
    }

    @Override
    public CompletableFuture<StateView> linearizable() {
        Optional<String> aside = participation().asideBecause();
        if (aside.isPresent()) {
            return CompletableFuture.failedFuture(new ReadUnavailableException(aside.get()));
        }
        return whenRunning(settings.scrapeTimeout(), ReadUnavailableException::new)
                .thenCompose(raft -> raft.barrier.linearizable());
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return running().flatMap(raft -> raft.barrier.sinceConfirmed());
    }

    @Override
    public StateView latest() {
        return running().map(raft -> raft.barrier.latest()).orElse(StateView.EMPTY);
    }

    /** The state of Raft; empty before the start. */
    public Optional<RaftStatus> status() {
        return running()
                .map(raft -> raft.division.status(raft.stateMachine.applied().get()));
    }

    /** The statistics of Raft, for metrics; empty before the start. */
    public Optional<ReplicationStatistics> statistics() {
        return running().map(raft -> raft.statistics(participation().diskWait()));
    }

    /** Empty unless Raft is running. */
    public Optional<RaftProgress> progress() {
        return running().filter(raft -> raft.division.isRunning()).map(raft -> raft.progress(settings.storage()));
    }

    /** See {@link dev.quorumgate.cluster.raft.snapshot.OutgoingSnapshotCheck}. Blocks. */
    public Optional<String> findSnapshotDamage() {
        return running().flatMap(raft -> raft.outgoingSnapshot.findDamage());
    }

    public RaftSettings settings() {
        return settings;
    }

    public FencingState participation() {
        return participation;
    }

    public void setParticipation(FencingState now) {
        participation = now;
    }

    @Override
    public NodeId id() {
        return settings.self().id();
    }

    /** The leader according to this node, which may be the node itself. */
    public Optional<Member> leader() {
        return running().flatMap(raft -> raft.division.leaderIfRunning());
    }

    /** As {@link dev.quorumgate.cluster.model.ClusterAdmin#confirmedLeader}. */
    public CompletableFuture<Member> confirmedLeader(Duration maxWait) {
        if (isJoining() && leader().isEmpty()) {
            // That says nothing about the cluster.
            return CompletableFuture.failedFuture(new NodeException(
                    "this node is waiting to be added to a cluster and has no known leader; ask a member"));
        }
        long begun = System.nanoTime();
        return whenRunning(maxWait, reason -> new NoQuorumException(reason, 0, List.of()))
                .thenCompose(raft -> raft.search.find(maxWait.minusNanos(System.nanoTime() - begun)))
                .thenApply(LeaderLocator.Leader::member);
    }

    /** Whether this node leads. Asks a majority to confirm it. */
    public CompletableFuture<Boolean> confirmsLeadership() {
        return readIndex().thenApply(ReadIndexResult.Confirmed.class::isInstance);
    }

    @Override
    public CompletableFuture<ProposeResult> propose(Proposal proposal, Duration handOnWithin) {
        Optional<String> aside = participation.asideBecause();
        if (aside.isPresent()) {
            return CompletableFuture.completedFuture(
                    new ProposeResult.NotAppended(id().name() + " answers: " + aside.get()));
        }
        Optional<Member> leader = leader();
        if (!handOnWithin.isZero() && leader.isPresent() && !leader.get().id().equals(id())) {
            return link.propose(leader.get(), proposal, false, handOnWithin);
        }
        try {
            // The check unpacks the entry. If this heap has no room for that, the leader refuses the entry anyway.
            if (proposal.unpackedBytes()
                    <= Math.max(
                            settings.entryBytesMax(),
                            HeapBudgets.ofThisProcess().unpackedBytesMax())) {
                CommandCodec.check(proposal.entry());
            }
        } catch (IOException e) {
            String self = settings.self().name();
            // Only the leader can say this for sure: it may have a newer version than this node.
            return CompletableFuture.completedFuture(
                    leads()
                            ? new ProposeResult.Unreadable(
                                    "the leader, " + self + ", cannot read it: " + e.getMessage())
                            : new ProposeResult.NotAppended("node " + self + " is not the leader"));
        }
        return proposeHere(proposal);
    }

    public boolean leads() {
        return leader().filter(leader -> leader.id().equals(id())).isPresent();
    }

    /** Proposes a batch that this node has made or checked. */
    CompletableFuture<ProposeResult> proposeHere(Proposal proposal) {
        return running()
                .map(raft -> raft.appender.append(proposal))
                .orElseGet(() -> CompletableFuture.completedFuture(new ProposeResult.NotAppended(whyNotStarted.get())));
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex() {
        return running()
                .map(raft -> raft.rounds.confirm())
                .orElseGet(() -> CompletableFuture.completedFuture(
                        new ReadIndexResult.Unconfirmed(whyNotStarted.get(), List.of())));
    }

    @Override
    public Optional<Long> currentTerm() {
        return running().flatMap(raft -> raft.division.termIfRunning());
    }

    /**
     * Takes a snapshot that does not change until it is closed. Blocks; pushes continue except while the snapshot is taken.
     *
     * @param allowStale whether the newest existing snapshot is sufficient if none can be taken
     * @throws IOException if there is no snapshot, or the disk refuses access; the message says why
     */
    public PinnedSnapshot pinSnapshot(Duration maxWait, boolean allowStale) throws IOException, InterruptedException {
        return running().orElseThrow(() -> new IOException(whyNotStarted.get())).pinSnapshot(maxWait, allowStale);
    }

    @Override
    public CompletableFuture<Long> mark() {
        return ifRunning(raft -> raft.markers.append(), NotLeaderException::new);
    }

    /** The highest {@link LogFormat} of the entries that this node has applied. */
    public int recordedFormat() {
        return running()
                .map(raft -> raft.stateMachine.commonFormat().recorded())
                .orElse(LogFormat.READ_BY_ALL);
    }

    /** Like {@link LogFormatRecorder#record}. */
    public void recordFormat() {
        running().ifPresent(raft -> raft.formatRecorder.record());
    }

    /** If this node leads, asks the members for their formats now instead of within a second. */
    public void askForFormats() {
        if (leads()) {
            admission.askOthers();
        }
    }

    /** The quota for the tables in the latest entry. */
    public TableQuota tableQuota() {
        return running().map(raft -> raft.stateMachine.tableQuota()).orElse(TableQuota.UNLIMITED);
    }

    /** The size of the commands that wait for the log. */
    public long heldBytes() {
        return batcher.heldBytes();
    }

    /** The view at the last mark; empty if there was none recently. */
    public Optional<StateView> marked() {
        return running().flatMap(raft -> raft.stateMachine.marked().get());
    }

    /** Drops the view at the last mark, to free its memory. */
    public void forgetMarked() {
        running().ifPresent(raft -> raft.stateMachine.marked().forget());
    }

    @Override
    public Optional<Iterator<GroupDigest>> digests(long index) {
        return marked().filter(view -> view.position().appliedIndex() == index).map(GroupDigests::new);
    }

    /** Whether this node applies a log index before the timeout; completes on any thread. */
    public CompletableFuture<Boolean> reached(long index, Duration maxWait) {
        return running()
                .map(raft -> raft.barrier.reached(index, maxWait))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /** Takes a snapshot, unless the newest one is as new as the state. Returns the log index of the newest one. */
    public CompletableFuture<Long> takeSnapshot(Duration maxWait) {
        return ifRunning(raft -> raft.snapshots.take(maxWait), NodeException::new);
    }

    /**
     * Takes a snapshot and deletes the log before it, even if a member still needs that log. Returns the last deleted index.
     */
    public CompletableFuture<Long> shortenLog(Duration maxWait) {
        return ifRunning(raft -> raft.snapshots.shortenLog(maxWait), NodeException::new);
    }

    /** The size of the largest log entry that this node can store. */
    public int entryBytesMax() {
        return settings.entryBytesMax();
    }

    /** The size of the log since the newest snapshot. */
    public long logBytes() {
        return running()
                .map(raft -> raft.stateMachine.snapshotWriter().logBytesSinceSnapshot())
                .orElse(0L);
    }

    /** If this node leads, makes another voter the leader, so that the cluster does not have to wait for an election timeout. */
    public void transferLeadershipAtStop() {
        running().ifPresent(raft -> raft.leadership.transferAtStop());
    }

    /** Whether this node was added to the cluster and has received the log up to that. */
    public boolean isMember() {
        return running().filter(RunningRaft::isMember).isPresent();
    }

    /** Whether this node waits to be added to a cluster. */
    public boolean isJoining() {
        return settings.joinState() == RaftSettings.JoinState.JOINING && !isMember();
    }

    /** The members that this node knows. */
    public ClusterConfiguration configuration() {
        ClusterConfiguration known =
                running().map(raft -> raft.division.members()).orElse(ClusterConfiguration.NONE);
        // A node that waits to be added runs Ratis in a group of its own.
        boolean isWaiting = known.index() < 0 && settings.joinState() == RaftSettings.JoinState.JOINING;
        return isWaiting ? ClusterConfiguration.NONE : known;
    }

    @Override
    public List<JoiningNode> waiting() {
        return running()
                .filter(raft -> leads())
                .map(raft -> raft.waitingNodes.all())
                .orElse(List.of());
    }

    @Override
    public CompletableFuture<Long> change(
            ClusterConfiguration from, ClusterConfiguration to, String why, Consumer<ChangeProgress> progress) {
        return ifRunning(raft -> raft.membership.change(from, to, why, progress), NotLeaderException::new);
    }

    /** Like {@link dev.quorumgate.cluster.model.ClusterAdmin#transferLeadership}. */
    public CompletableFuture<Member> transferLeadership(NodeId to, Duration maxWait) {
        return ifRunning(raft -> raft.leadership.transfer(to, maxWait), NotLeaderException::new);
    }

    /** Like {@link dev.quorumgate.cluster.model.ClusterAdmin#stepDown}. */
    public CompletableFuture<Member> stepDown(Duration maxWait) {
        return ifRunning(raft -> raft.leadership.stepDown(maxWait), NotLeaderException::new);
    }

    @Override
    public CompletableFuture<JoinReply> join(JoinRequest request) {
        return ifRunning(raft -> raft.join(request), NotLeaderException::new);
    }

    @Override
    public void notifyRemoved(NodeId removed, long configurationIndex, String by) {
        running().filter(raft -> removed.equals(raft.division.self())).ifPresent(raft -> raft.removal.check(by));
    }

    @Override
    public Optional<IsMemberReply> isMember(NodeId id) {
        return running().flatMap(raft -> raft.division.isMember(id));
    }

    /** Closes the store while other threads may still use it; for a process that is about to end because of a failure. */
    public void closeStore() {
        running().ifPresent(RunningRaft::closeStore);
    }

    /** Fails the waiting requests and stops. */
    @Override
    public void close() throws IOException {
        batcher.close();
        Optional<RunningRaft> raft = running();
        if (raft.isPresent()) {
            raft.get().close();
        }
    }
}
