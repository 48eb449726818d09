package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationFigures;
import dev.quorumgate.cluster.model.WaitingNode;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.PeerRequests;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.cluster.raft.read.LeaderSearch;
import dev.quorumgate.cluster.raft.snapshot.PinnedSnapshot;
import dev.quorumgate.cluster.raft.write.Batcher;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.folder.NodeId;
import dev.quorumgate.storage.rocks.GroupStore;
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
 * The Raft part of a node: replicates commands, provides linearizable views and answers other members. Calls may overlap and may come
 * before {@link #start}. Commands and reads then wait, as they do during an election.
 */
public final class RaftNode implements GroupsReader, PeerRequests, Membership, Closeable {
    /** The highest format of log entries that this program reads. */
    public static final int LOG_FORMAT_MAX = CommandCodec.FORMAT_VERSION;

    /** The highest format of the store that this program reads. */
    public static final int STORE_FORMAT_MAX = GroupStore.FORMAT_VERSION;

    private final RaftSettings settings;
    private final PeerLink link;
    private final Clock clock;
    private final NodeFaults faults;
    private final WriteAdmission space;
    private final Supplier<String> whyNotStarted;
    private final Batcher batcher;

    private final CompletableFuture<RunningRaft> running = new CompletableFuture<>();

    /**
     * A node that has not been started.
     *
     * @param clock timestamps for log entries while this node leads
     * @param space checks each batch while this node leads
     * @param whyNotStarted the reason for requests that fail because the node was not started in time
     */
    public RaftNode(
            RaftSettings settings,
            PeerLink link,
            Clock clock,
            NodeFaults faults,
            WriteAdmission space,
            Supplier<String> whyNotStarted) {
        this.settings = settings;
        this.link = link;
        this.clock = clock;
        this.faults = faults;
        this.space = space;
        this.whyNotStarted = whyNotStarted;
        this.batcher = new Batcher(settings.commandBytesMax(), settings.pushTimeout(), new WhenStarted());
    }

    /**
     * Opens the store, replays the log and takes part in elections. A node that waits to be added only receives the log.
     *
     * @throws IOException if the port is in use, or the data folder is damaged or cannot be read; the message says which
     */
    public void start(UUID clusterId) throws IOException {
        running.complete(RunningRaft.start(clusterId, settings, link, clock, faults, space));
    }

    /** The log that takes pushes. */
    public CommandLog commandLog() {
        return batcher;
    }

    @Override
    public CompletableFuture<Groups> linearizable() {
        return started(settings.scrapeTimeout(), ReadUnavailableException::new)
                .thenCompose(raft -> raft.barrier().linearizable());
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return running.isDone() ? running.join().barrier().sinceConfirmed() : Optional.empty();
    }

    @Override
    public Groups latest() {
        return running.isDone() ? running.join().barrier().latest() : Groups.EMPTY;
    }

    /** The state of Raft; empty before the start. */
    public Optional<RaftStatus> status() {
        return running.isDone()
                ? Optional.of(running.join()
                        .division()
                        .status(running.join().stateMachine().applied().get()))
                : Optional.empty();
    }

    /** The statistics of Raft, for metrics; empty before the start. */
    public Optional<ReplicationFigures> figures() {
        return running.isDone() ? Optional.of(running.join().figures()) : Optional.empty();
    }

    @Override
    public NodeId id() {
        return settings.self().id();
    }

    /** The leader according to this node, which may be the node itself. */
    public Optional<Member> leader() {
        return running.isDone() ? running.join().division().leaderIfRunning() : Optional.empty();
    }

    /** As {@link dev.quorumgate.cluster.model.ClusterAdmin#confirmedLeader}. */
    public CompletableFuture<Member> confirmedLeader(Duration patience) {
        if (isJoining() && leader().isEmpty()) {
            // That says nothing about the cluster.
            return CompletableFuture.failedFuture(
                    new NodeException("this node waits to be added to a cluster and knows no leader; ask a member"));
        }
        long begun = System.nanoTime();
        return started(patience, reason -> new NoQuorumException(reason, 0, List.of()))
                .thenCompose(raft -> raft.search().find(patience.minusNanos(System.nanoTime() - begun)))
                .thenApply(LeaderSearch.Leader::member);
    }

    private CompletableFuture<RunningRaft> started(Duration patience, Function<String, Exception> failure) {
        return running.isDone()
                ? running
                : running.copy()
                        .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionallyCompose(cause -> CompletableFuture.failedFuture(
                                cause instanceof TimeoutException ? failure.apply(whyNotStarted.get()) : cause));
    }

    /** Whether this node leads. Asks a majority to confirm it. */
    public CompletableFuture<Boolean> confirmsLeadership() {
        return readIndex().thenApply(ReadIndexResult.Confirmed.class::isInstance);
    }

    @Override
    public CompletableFuture<ProposeResult> propose(Proposal proposal, Duration handOnWithin) {
        Optional<Member> leader = running.isDone() ? running.join().division().leaderIfRunning() : Optional.empty();
        if (!handOnWithin.isZero() && leader.isPresent() && !leader.get().id().equals(id())) {
            return link.propose(leader.get(), proposal, false, handOnWithin);
        }
        try {
            CommandCodec.check(proposal.entry());
        } catch (IOException e) {
            String self = settings.self().name();
            // Only the leader can say this for sure: it may have a newer version than this node.
            return CompletableFuture.completedFuture(
                    leads()
                            ? new ProposeResult.Unreadable(
                                    "node " + self + ", which leads, cannot read it: " + e.getMessage())
                            : new ProposeResult.NotAppended("node " + self + " does not lead"));
        }
        return proposeHere(proposal);
    }

    private boolean leads() {
        return leader().filter(leader -> leader.id().equals(id())).isPresent();
    }

    /** Proposes a batch that this node has made or checked. */
    CompletableFuture<ProposeResult> proposeHere(Proposal proposal) {
        return running.isDone()
                ? running.join().proposer().propose(proposal)
                : CompletableFuture.completedFuture(new ProposeResult.NotAppended(whyNotStarted.get()));
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex() {
        return running.isDone()
                ? running.join().rounds().confirm()
                : CompletableFuture.completedFuture(new ReadIndexResult.Unconfirmed(whyNotStarted.get(), List.of()));
    }

    @Override
    public Optional<Long> currentTerm() {
        return running.isDone() ? running.join().division().termIfRunning() : Optional.empty();
    }

    /**
     * Takes a snapshot that does not change until it is closed. Blocks; pushes continue except while the snapshot is taken.
     *
     * @param allowStale whether the newest existing snapshot is sufficient if none can be taken
     * @throws IOException if there is no snapshot, or the disk refuses access; the message says why
     */
    public PinnedSnapshot pinSnapshot(Duration patience, boolean allowStale) throws IOException, InterruptedException {
        if (!running.isDone()) {
            throw new IOException(whyNotStarted.get());
        }
        return running.join().pinSnapshot(patience, allowStale);
    }

    @Override
    public CompletableFuture<Long> mark() {
        return running.isDone()
                ? running.join().markers().append()
                : CompletableFuture.failedFuture(new NotLeaderException(whyNotStarted.get()));
    }

    /** The view at the last mark; empty if there was none recently. */
    public Optional<Groups> marked() {
        return running.isDone() ? running.join().stateMachine().marked().get() : Optional.empty();
    }

    /** Sets an action that frees what readers hold of the old view, before a snapshot from the leader is loaded. */
    public void afterUnloading(Runnable action) {
        Futures.whenDone(
                running, (raft, failure) -> running.join().stateMachine().afterUnloading(action));
    }

    /** Drops the view at the last mark, to free its memory. */
    public void forgetMarked() {
        if (running.isDone()) {
            running.join().stateMachine().marked().forget();
        }
    }

    @Override
    public Optional<Iterator<GroupDigest>> digests(long index) {
        return marked().filter(view -> view.position().appliedIndex() == index).map(GroupDigests::new);
    }

    /** Whether this node applies a log index before the timeout; completes on any thread. */
    public CompletableFuture<Boolean> reached(long index, Duration patience) {
        return running.isDone()
                ? running.join().barrier().reached(index, patience)
                : CompletableFuture.completedFuture(false);
    }

    /** Takes a snapshot, unless the newest one is as new as the state. Returns the log index of the newest one. */
    public CompletableFuture<Long> takeSnapshot(Duration patience) {
        return running.isDone()
                ? running.join().snapshots().take(patience)
                : CompletableFuture.failedFuture(new NodeException(whyNotStarted.get()));
    }

    /**
     * Takes a snapshot and deletes the log before it, even if a member still needs that log. Returns the last deleted index.
     */
    public CompletableFuture<Long> shortenLog(Duration patience) {
        return running.isDone()
                ? running.join().snapshots().shortenLog(patience)
                : CompletableFuture.failedFuture(new NodeException(whyNotStarted.get()));
    }

    /** The size of the largest log entry that this node can store. */
    public int entryBytesMax() {
        return settings.entryBytesMax();
    }

    /** The size of the log since the newest snapshot. */
    public long logBytes() {
        return running.isDone() ? running.join().stateMachine().snapshotWriter().logBytesSinceSnapshot() : 0;
    }

    /** If this node leads, makes another voter the leader, so that the cluster does not have to wait for an election timeout. */
    public void transferLeadershipAtStop() {
        if (running.isDone()) {
            running.join().leadership().transferAtStop();
        }
    }

    /** Whether this node was added to the cluster and has received the log up to that. */
    public boolean isMember() {
        return running.isDone() && running.join().isMember();
    }

    /** Whether this node waits to be added to a cluster. */
    public boolean isJoining() {
        return settings.joinState() == RaftSettings.JoinState.JOINING && !isMember();
    }

    /** The members that this node knows. */
    public Configuration configuration() {
        Configuration known = running.isDone() ? running.join().division().members() : Configuration.NONE;
        // A node that waits to be added runs Ratis in a group of its own.
        boolean isWaiting = known.index() < 0 && settings.joinState() == RaftSettings.JoinState.JOINING;
        return isWaiting ? Configuration.NONE : known;
    }

    @Override
    public List<WaitingNode> waiting() {
        return leads() ? running.join().waitingNodes().all() : List.of();
    }

    @Override
    public CompletableFuture<Long> change(
            Configuration from, Configuration to, String why, Consumer<ChangeProgress> progress) {
        return running.isDone()
                ? running.join().membership().change(from, to, why, progress)
                : CompletableFuture.failedFuture(new NotLeaderException(whyNotStarted.get()));
    }

    /** Like {@link dev.quorumgate.cluster.model.ClusterAdmin#transferLeadership}. */
    public CompletableFuture<Member> transferLeadership(NodeId to, Duration patience) {
        return running.isDone()
                ? running.join().leadership().transfer(to, patience)
                : CompletableFuture.failedFuture(new NotLeaderException(whyNotStarted.get()));
    }

    /** Like {@link dev.quorumgate.cluster.model.ClusterAdmin#stepDown}. */
    public CompletableFuture<Member> stepDown(Duration patience) {
        return running.isDone()
                ? running.join().leadership().stepDown(patience)
                : CompletableFuture.failedFuture(new NotLeaderException(whyNotStarted.get()));
    }

    @Override
    public CompletableFuture<JoinReply> join(JoinRequest request) {
        if (!running.isDone()) {
            return CompletableFuture.failedFuture(new NotLeaderException(whyNotStarted.get()));
        }
        RunningRaft raft = running.join();
        Optional<Member> leader = raft.division().leaderIfRunning();
        if (raft.division().isReadyLeader()) {
            return CompletableFuture.completedFuture(raft.waitingNodes().join(request));
        }
        return leader.isEmpty()
                        || request.getForwarded()
                        || leader.get().id().equals(raft.division().self())
                ? CompletableFuture.failedFuture(new NotLeaderException("this node does not lead"))
                : link.join(leader.get(), request.toBuilder().setForwarded(true).build(), RaftSettings.TRY_TIMEOUT);
    }

    @Override
    public void notifyRemoved(NodeId removed, long configurationIndex, String by) {
        if (running.isDone() && removed.equals(running.join().division().self())) {
            running.join().removal().check(by);
        }
    }

    @Override
    public Optional<IsMemberReply> isMember(NodeId id) {
        return running.isDone() ? running.join().division().isMember(id) : Optional.empty();
    }

    /** Closes the store while other threads may still use it; for a process that is about to end because of a failure. */
    public void closeStore() {
        if (running.isDone()) {
            running.join().closeStore();
        }
    }

    /** Fails the waiting requests and stops. */
    @Override
    public void close() throws IOException {
        batcher.close();
        if (running.isDone()) {
            running.join().close();
        }
    }

    /** Sends commands to the leader, once the node was started. */
    private final class WhenStarted implements Batcher.Sender {
        @Override
        public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
            return running.isDone()
                    ? running.join().leaderPath().send(proposal, timeout)
                    : CompletableFuture.completedFuture(new ProposeResult.NotAppended(whyNotStarted.get()));
        }

        @Override
        public void withdraw(CompletableFuture<ProposeResult> attempt) {
            if (running.isDone()) {
                running.join().leaderPath().withdraw(attempt);
            }
        }

        @Override
        public void endOverdue(CompletableFuture<ProposeResult> attempt) {
            if (running.isDone()) {
                running.join().leaderPath().endOverdue(attempt);
            }
        }

        @Override
        public void look() {
            if (running.isDone()) {
                running.join().leaderPath().look();
            }
        }

        @Override
        public Duration leaderless() {
            return running.isDone() ? running.join().leaderless() : Duration.ZERO;
        }
    }
}
