package dev.quorumgate.app.wiring;

import dev.quorumgate.app.lifecycle.Closer;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.cluster.alarms.AlarmBoard;
import dev.quorumgate.cluster.alarms.DiskWatch;
import dev.quorumgate.cluster.alarms.HeapUse;
import dev.quorumgate.cluster.alarms.HeapWatch;
import dev.quorumgate.cluster.alarms.LeaderWatch;
import dev.quorumgate.cluster.alarms.SyncWatch;
import dev.quorumgate.cluster.health.HealthWatch;
import dev.quorumgate.cluster.leader.LeaderRound;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.HeapPlan;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.peer.PeerNotifications;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.ReportPoller;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.OwnerThread;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.http.server.ReadMemory;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.folder.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the alarms of this node and the watches for their causes. */
public final class NodeAlarms implements PeerNotifications, Closeable {

    private static final Logger logger = LoggerFactory.getLogger(NodeAlarms.class);

    private static final long FILES_MILLIS = 1000;
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    private final NodeConfig config;
    private final Clock clock;
    private final ShutdownHook termination;
    private final AlarmBoard board;
    private final PushAdmission admission;
    private final MemberReports reports = new MemberReports(System::nanoTime);
    private final Closer watches = new Closer();
    private final ReadMemory readMemory = new ReadMemory(HeapPlan.ofThisProcess());
    private final HeapUse heapUse;
    private volatile BooleanSupplier snapshotCheck = () -> false;
    private volatile Optional<DiskWatch> disk = Optional.empty();
    private volatile Optional<HeapWatch> heap = Optional.empty();
    private volatile Optional<SyncWatch> syncs = Optional.empty();
    private volatile Optional<LeaderWatch> leaders = Optional.empty();
    private volatile Supplier<Optional<String>> fileProblem = Optional::empty;
    private volatile String self = "";
    private volatile Optional<LeaderRound> round = Optional.empty();
    private volatile Optional<ReportPoller> poller = Optional.empty();
    private volatile Optional<ForeignMembership> foreignMembership = Optional.empty();

    public NodeAlarms(NodeConfig config, Clock clock, ShutdownHook termination) {
        this.config = config;
        this.clock = clock;
        this.termination = termination;
        // A leader decides at once: a second of further pushes could fill the rest of its heap or disk.
        this.board = new AlarmBoard(clock, this::askMembers);
        this.heapUse = new HeapUse(HeapPlan.ofThisProcess(), config.otlp().senderBytes());
        this.admission =
                new PushAdmission(config.trashBytes(), config.otlp().senderBytes(), this::heap, this::askMembers);
        heapUse.add(HeapPlan.Part.SCRAPE_CACHE, readMemory.cache()::bytes);
    }

    public HeapUse heapUse() {
        return heapUse;
    }

    NodeReport.Heap heap() {
        return new NodeReport.Heap(heapUse.plan(), heap.map(HeapWatch::isTight).orElse(false));
    }

    public ReadMemory readMemory() {
        return readMemory;
    }

    private HeapWatch.Reads reads(RaftNode node) {
        return new HeapWatch.Reads() {
            @Override
            public void limitGrowth(long room) {
                readMemory.cache().limitGrowth(room);
            }

            @Override
            public LongSupplier giveWay() {
                return readMemory.giveWay(
                        node.latest(),
                        node.marked().map(view -> new ReadMemory.HeldView(view, node::forgetMarked)).stream()
                                .toList());
            }

            @Override
            public CompletableFuture<Void> catchUp() {
                return node.linearizable().thenRun(() -> {}); // drops the view, which would keep old groups in the heap
            }
        };
    }

    public AlarmBoard board() {
        return board;
    }

    public MemberReports reports() {
        return reports;
    }

    public PushAdmission admission() {
        return admission;
    }

    /** Why this node refuses pushes that it could store; empty if it does not, or if another node leads. */
    Optional<String> refusesPushesBecause() {
        return admission.refusesPushesBecause().or(() -> foreignMembership.flatMap(ForeignMembership::refusal));
    }

    /** The disk space at the last check; empty before the first one. */
    public Optional<NodeReport.Disk> disk() {
        return disk.map(DiskWatch::latest);
    }

    /** Starts to watch the disk, the heap and the other members. */
    public void watch(NodeId self, RaftNode node, PeerClient peers, Readiness readiness, NodeFaults faults)
            throws IOException {
        this.self = self.name();
        foreignMembership = Optional.of(node.foreignMembership());
        DiskWatch watch = watches.opened(
                "disk watch",
                DiskWatch.start(
                        self.name(), config.storage(), config.storageReserveBytes(), board, ownerOf(node, faults)));
        disk = Optional.of(watch);

        heapUse.addState(node::latest);
        heapUse.limitTables(node::tableQuota);
        heapUse.limitTables(
                () -> new TableQuota(config.trashBytes(), config.otlp().senderBytes(), Long.MAX_VALUE));
        heapUse.add(HeapPlan.Part.COMMANDS, node::heldBytes);
        heap = Optional.of(watches.opened("heap watch", HeapWatch.start(heapUse, reads(node), self.name(), board)));
        syncs = Optional.of(watches.opened("sync watch", SyncWatch.start(node::statistics, self.name(), board)));
        LeaderWatch leaderWatch = new LeaderWatch(self, board, config.raft().electionTimeout(), System::nanoTime);
        leaders = Optional.of(leaderWatch);
        readiness.askAboutHealth(leaderWatch::unhealthyBecause);
        OwnerThread thread = watches.opened("leader's round", new OwnerThread("leader-round"));
        ClusterPeers cluster = new RaftClusterPeers(node, peers, readiness, watch);
        LeaderRound leaderRound = new LeaderRound(cluster, board, admission, System::nanoTime, thread::run);
        round = Optional.of(leaderRound);
        ReportPoller.Listener listener = (local, others, fresh) -> {
            leaderWatch.check(local, others);
            return leaderRound.update(local, others, fresh);
        };
        poller = Optional.of(new ReportPoller(cluster, reports, listener, clock, thread::run));
        thread.every(ReportPoller.PERIOD_MILLIS, this::askMembers);
    }

    /**
     * Watches the certificates and the web configuration on disk. The node continues with the content that it has loaded
     * before, so without an alarm a mistake would appear only when its next start fails.
     *
     * @param problem the problem of the files; empty for none
     */
    public void watchFiles(Supplier<Optional<String>> problem) {
        fileProblem = problem;
        watches.opened("config watch", new OwnerThread("config-watch"))
                .every(
                        FILES_MILLIS,
                        () -> problem.get()
                                .ifPresentOrElse(
                                        found -> board.raise(
                                                Alarm.Kind.BAD_CONFIG,
                                                self,
                                                "correct this before the node restarts: " + found),
                                        () -> board.clear(Alarm.Kind.BAD_CONFIG, self)));
    }

    /** Starts the {@link HealthWatch}. */
    public void watchHealth(RaftNode node, Supplier<Optional<Instant>> certificateEnd) {
        watches.opened("health watch", new HealthWatch(node, reports, board, certificateEnd).start());
    }

    @Override
    public void exits(NodeId member, String reason) {
        reports.exits(member, reason);
    }

    /** Returns the last problem that another member has reported. */
    Optional<String> lastProblemOf(Member member) {
        return reports.lastProblem(member.id());
    }

    /** Asks the other members now instead of within a second. */
    public void askMembers() {
        poller.ifPresent(ReportPoller::poll);
    }

    @Override
    public void pushesRefused(boolean refused, long term) {
        admission.receive(refused, term);
        leaders.ifPresent(LeaderWatch::heardAnotherLeader);
    }

    @Override
    public void leaderless(NodeId id) {
        reports.askedWithoutLeader(id);
    }

    @Override
    public void askedByAnotherCluster(String clusterId, String peerId) {
        foreignMembership.ifPresent(each -> each.record(clusterId, peerId));
    }

    @Override
    public void compared(boolean isSame, long index) {
        if (isSame) {
            board.clear(Alarm.Kind.DIVERGED, self);
        } else {
            board.raise(
                    Alarm.Kind.DIVERGED,
                    self,
                    "at log index " + index
                            + " it holds something else than the majority of the members; take it out of"
                            + " the load balancer, keep its data for a look, and have it replaced: quorumgate member"
                            + " replace");
        }
    }

    /** A snapshot has damaged files, so the next start would fail. */
    public void damaged(String detail) {
        board.raise(
                Alarm.Kind.CORRUPT,
                self,
                detail + "; check the disk. If a new snapshot is damaged, too (quorumgate snapshot create), have this"
                        + " member replaced: quorumgate member replace");
    }

    /** Checks whether the cause of an alarm is gone, and then clears the alarm. */
    boolean recheck(Alarm alarm, boolean dryRun) {
        boolean isGone = switch (alarm.kind()) {
            case NOSPACE -> disk.map(DiskWatch::hasRoom).orElse(false);
            case CLOCK_SKEW ->
                round.map(each -> each.isClockRight(alarm.member())).orElse(false);
            case CORRUPT -> snapshotCheck.getAsBoolean();
            case DIVERGED -> false; // the next comparison decides
            case SLOW_DISK -> syncs.map(SyncWatch::isFine).orElse(false);
            case NOMEMORY -> heap.map(HeapWatch::hasRoom).orElse(false);
            case BAD_CONFIG -> fileProblem.get().isEmpty();
            case NO_LEADER, TWO_LEADERS, IMPAIRED -> false; // the next round decides
        };
        if (isGone && !dryRun) {
            board.clear(alarm.kind(), alarm.member());
        }
        return isGone;
    }

    /** Sets the check of whether the newest snapshot is readable. */
    public void checkSnapshotsBy(BooleanSupplier check) {
        snapshotCheck = check;
    }

    @Override
    public void close() {
        watches.close();
    }

    private DiskWatch.Owner ownerOf(RaftNode node, NodeFaults faults) {
        return new DiskWatch.Owner() {
            @Override
            public void shortenLog() {
                Futures.whenDone(node.shortenLog(SNAPSHOT_TIMEOUT), (index, failure) -> {
                    if (failure == null) {
                        logger.atInfo().addKeyValue("index", index).log("deleted the log before the newest snapshot");
                    } else {
                        logger.warn("cannot truncate the log", Futures.cause(failure));
                    }
                });
            }

            @Override
            public boolean takesPushes() {
                return node.status().flatMap(RaftStatus::leader).isPresent() && !admission.refusesPushes();
            }

            @Override
            public void stop(String reason) {
                termination.askForLackOfSpace(reason);
            }

            @Override
            public void end(String reason) {
                faults.report(NodeFaults.Fault.LOG_FAILED, reason);
            }
        };
    }
}
