package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.RaftProgress;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.raft.apply.ClusterLogFormat;
import dev.quorumgate.cluster.raft.apply.GroupStateMachine;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.cluster.raft.members.JoiningNodes;
import dev.quorumgate.cluster.raft.members.LeadershipTransfer;
import dev.quorumgate.cluster.raft.members.RatisMembership;
import dev.quorumgate.cluster.raft.members.RemovalDetector;
import dev.quorumgate.cluster.raft.ratis.LogSyncTimes;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.ratis.RatisProperties;
import dev.quorumgate.cluster.raft.read.LeaderLocator;
import dev.quorumgate.cluster.raft.read.ReadBarrier;
import dev.quorumgate.cluster.raft.read.ReadIndexRounds;
import dev.quorumgate.cluster.raft.snapshot.OutgoingSnapshotCheck;
import dev.quorumgate.cluster.raft.snapshot.PinnedSnapshot;
import dev.quorumgate.cluster.raft.snapshot.SnapshotRequests;
import dev.quorumgate.cluster.raft.workaround.CommitIndexRequests;
import dev.quorumgate.cluster.raft.workaround.ConnectionMonitor;
import dev.quorumgate.cluster.raft.workaround.PeerAddresses;
import dev.quorumgate.cluster.raft.write.AppendPreconditions;
import dev.quorumgate.cluster.raft.write.BarrierAppender;
import dev.quorumgate.cluster.raft.write.EntryAppender;
import dev.quorumgate.cluster.raft.write.LogFormatRecorder;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns a running Ratis server and the components that depend on it. Thread-safe. */
final class RunningRaft implements Closeable {
    /** The timeout for requesting a voter's current term. */
    private static final Duration TERM_TIMEOUT = Duration.ofSeconds(1);

    /** The connection timeout. Connecting takes two thirds of a second on the slowest supported networks. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long the shortened election timeout applies after startup: enough for several elections on typical networks.
     */
    private static final long QUICK_START_MILLIS = 1500;

    private static final long ADDRESS_CHECK_MILLIS = 1000;

    private static final Logger logger = LoggerFactory.getLogger(RunningRaft.class);

    final GroupStateMachine stateMachine;
    final RatisDivision division;
    final EntryAppender appender;
    final BarrierAppender markers;
    final LogFormatRecorder formatRecorder;
    final ReadIndexRounds rounds;
    final LeaderLocator search;
    final ReadBarrier barrier;
    final LeadershipTransfer leadership;
    final RatisMembership membership;
    final JoiningNodes waitingNodes;
    final RemovalDetector removal;
    final SnapshotRequests snapshots;
    final OutgoingSnapshotCheck outgoingSnapshot;
    final Housekeeping housekeeping;
    private final RaftServer server;
    private final PeerLink link;
    private final SingleThreadExecutor connections = new SingleThreadExecutor("connection-watch");

    private RunningRaft(
            RatisStarter.Started started,
            UUID clusterId,
            RaftSettings settings,
            PeerLink link,
            WriteAdmission admission,
            RemovalDetector removal)
            throws IOException {
        this.link = link;
        this.removal = removal;
        this.server = started.server();
        this.stateMachine = started.stateMachine();
        this.division = new RatisDivision(server, RaftGroupId.valueOf(clusterId));
        ClusterLogFormat format = stateMachine.commonFormat();
        AppendPreconditions checks = new AppendPreconditions(division, format, admission, settings.entryBytesMax());
        this.appender = new EntryAppender(division, checks::refusal, stateMachine.results(), format::sharesEntries);
        this.markers = new BarrierAppender(division);
        this.formatRecorder = new LogFormatRecorder(format, markers);
        this.rounds = new ReadIndexRounds(division, link, TERM_TIMEOUT);
        this.search = new LeaderLocator(division, rounds, link);
        this.barrier = new ReadBarrier(
                search,
                stateMachine.applied(),
                stateMachine::view,
                new CommitIndexRequests(division)::ask,
                settings.scrapeTimeout());
        this.leadership = new LeadershipTransfer(server, division, started.voting());
        this.membership = new RatisMembership(server, division, link, markers);
        this.waitingNodes = new JoiningNodes(clusterId.toString(), division::members, System::nanoTime);

        this.snapshots =
                new SnapshotRequests(division, stateMachine.snapshotWriter(), stateMachine.checkpoints(), settings);
        this.outgoingSnapshot = new OutgoingSnapshotCheck(stateMachine.checkpoints(), stateMachine.pins());
        stateMachine.afterEachEntry(snapshots::entryApplied);
        this.housekeeping =
                new Housekeeping(division, stateMachine, snapshots, settings, removal, membership, leadership);
        ConnectionMonitor watch = new ConnectionMonitor(
                () -> division.othersWithSilence(settings.electionTimeout()),
                member -> link.canConnect(member.raftAddress(), CONNECT_TIMEOUT),
                division::reconnect,
                System::nanoTime,
                connections::run);
        connections.every(watch::periodMillis, () -> {
            // Reconnecting would cancel the vote requests in flight.
            if (!started.voting().isVoting()) {
                watch.check();
            }
        });
        connections.every(ADDRESS_CHECK_MILLIS, new PeerAddresses(server.getDivision(division.groupId()))::update);
        connections.later(QUICK_START_MILLIS, () -> RatisProperties.endQuickStart(server.getProperties(), settings));
        removal.begin(division);
    }

    /** Starts the Ratis server and the components that depend on it. */
    static RunningRaft start(
            UUID clusterId,
            RaftSettings settings,
            PeerLink link,
            Clock clock,
            NodeFaults faults,
            WriteAdmission admission,
            Consumer<StateView> afterUnloading,
            Supplier<FencingState> participation)
            throws IOException {
        RemovalDetector removal = new RemovalDetector(clusterId.toString(), settings, link, faults);
        RatisStarter.Started started = RatisStarter.start(
                clusterId,
                settings,
                () -> new GroupStateMachine(clusterId, settings, clock, removal, admission, afterUnloading),
                participation);
        try {
            return new RunningRaft(started, clusterId, settings, link, admission, removal);
        } catch (IOException | RuntimeException e) {
            started.close();
            throw e;
        }
    }

    RaftProgress progress(Path storage) {
        long written = division.flushedIndex();
        long applied = stateMachine.applied().get();
        return new RaftProgress(
                DataLayout.group(storage, division.groupId().getUuid().toString()),
                new RaftProgress.Stage(written, division.lastIndex() > written),
                new RaftProgress.Stage(applied, division.commitIndex() > applied && !stateMachine.isLoading()),
                stateMachine.snapshotWriter().awaitedStore());
    }

    /**
     * Returns the Raft statistics, with {@code diskWait} as a lower bound on the p99 fsync latency. Ratis measures only
     * completed writes, so a hung disk would otherwise look fast.
     */
    ReplicationStatistics statistics(Duration diskWait) {
        LogSyncTimes syncs = division.logSyncTimes();
        return new ReplicationStatistics(
                stateMachine.elections(),
                division.followers(),
                appender.commits(),
                appender.commitTime(),
                stateMachine.longestApply(),
                syncs.count(),
                syncs.median(),
                diskWait.compareTo(syncs.p99()) > 0 ? diskWait : syncs.p99(),
                stateMachine.checkpoints().newestMillis(),
                stateMachine.snapshotWriter().storeBytes());
    }

    /**
     * Takes a snapshot whose files do not change until the result is closed, as specified by
     * {@link RaftNode#pinSnapshot}.
     */
    PinnedSnapshot pinSnapshot(Duration timeout, boolean allowStale) throws IOException, InterruptedException {
        try {
            snapshots.take(timeout).get();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (!allowStale || stateMachine.getLatestSnapshot() == null) {
                throw new IOException("cannot take a snapshot: " + cause.getMessage(), cause);
            }
            logger.warn("cannot take a snapshot; using the newest existing one: {}", cause.getMessage());
        }
        if (stateMachine.getLatestSnapshot() == null && stateMachine.applied().get() <= 0) {
            throw new IOException("nothing has been stored in this cluster yet; there is nothing to back up");
        }
        return stateMachine.pins().pin();
    }

    /**
     * Returns whether this node is in the log's configuration, and has applied all entries up to that configuration.
     */
    boolean isMember() {
        return division.isRunning()
                && division.isMember()
                && stateMachine.applied().get() >= division.members().index();
    }

    /** Handles a join request if this node is the leader, and otherwise forwards the request to the leader. */
    CompletableFuture<JoinReply> join(JoinRequest request) {
        Optional<Member> leader = division.leaderIfRunning();
        if (division.isReadyLeader()) {
            return CompletableFuture.completedFuture(waitingNodes.join(request));
        }
        return leader.isEmpty() || request.getForwarded() || leader.get().id().equals(division.self())
                ? CompletableFuture.failedFuture(new NotLeaderException("this node is not the leader"))
                : link.join(leader.get(), request.toBuilder().setForwarded(true).build(), RaftSettings.TRY_TIMEOUT);
    }

    void closeStore() {
        stateMachine.snapshotWriter().close();
    }

    @Override
    public void close() throws IOException {
        stateMachine.expectClose();
        appender.close();
        connections.close();
        housekeeping.close();
        snapshots.close();
        membership.close();
        leadership.close();
        barrier.close();
        search.close();
        server.close();
    }
}
