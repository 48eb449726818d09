package dev.quorumgate.app.wiring;

import dev.quorumgate.app.lifecycle.Closer;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.app.lifecycle.Supervisor;
import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.alarms.DiskSpaceMonitor;
import dev.quorumgate.cluster.alarms.FsyncMonitor;
import dev.quorumgate.cluster.alarms.HeapMonitor;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.alarms.LeaderMonitor;
import dev.quorumgate.cluster.health.HealthMonitor;
import dev.quorumgate.cluster.leader.LeaderControlLoop;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.HeapBudgets;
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
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.ReadMemoryBudget;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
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

/**
 * Starts this node's monitors, and connects them to admin RPCs and to notifications from other members. Each monitor
 * checks one condition, such as a full disk, and raises or clears its alarm in the {@link AlarmRegistry}. The monitors
 * use several threads, because a hung disk or a full GC blocks some of them.
 */
public final class NodeAlarms implements PeerNotifications {
    private static final Logger logger = LoggerFactory.getLogger(NodeAlarms.class);

    private static final long FILES_MILLIS = 1000;
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    private final String self;
    private final AlarmRegistry board;
    private final PushAdmission admission;
    private final HeapUsage heapUse;
    private final ForeignMembership foreignMembership;
    private final Supplier<Optional<String>> fileProblem;
    private final MemberReports reports = new MemberReports(System::nanoTime);
    private final DiskSpaceMonitor disk;
    private final HeapMonitor heap;
    private final FsyncMonitor syncs;
    private final LeaderMonitor leaders;
    private final LeaderControlLoop round;

    /**
     * Set after construction, because {@link NodeBackups}, which performs the check, also reports corruption to this
     * class.
     */
    private volatile BooleanSupplier snapshotCheck = () -> false;

    /**
     * Supplies the status of the certificate files and the web configuration file to the monitors.
     *
     * @param problem the reason why the files on disk cannot be loaded, or empty if they are valid
     * @param certificateEnd the expiry time of the node-to-node certificate, or empty without TLS
     */
    public record WatchedFiles(Supplier<Optional<String>> problem, Supplier<Optional<Instant>> certificateEnd) {}

    /**
     * Starts all monitors.
     *
     * @param watches registers each monitor as it starts, because the node may be stopped before the constructor
     *     returns
     */
    public NodeAlarms(
            NodeConfig config,
            NodeHealthState condition,
            RaftNode node,
            PeerClient peers,
            WatchedFiles files,
            Supervisor supervisor,
            ShutdownHook termination,
            Closer watches)
            throws IOException {
        self = node.id().name();
        board = condition.board();
        admission = condition.admission();
        heapUse = condition.heapUse();
        foreignMembership = node.foreignMembership();
        fileProblem = files.problem();

        DiskSpaceMonitor.Owner owner = ownerOf(node, admission, supervisor, termination);
        disk = watches.opened(
                "disk watch",
                DiskSpaceMonitor.start(self, config.storage(), config.storageReserveBytes(), board, owner));
        accountFor(node, config, heapUse);
        heap = watches.opened(
                "heap watch", HeapMonitor.start(heapUse, readsOf(node, condition.readMemory()), self, board));
        syncs = watches.opened("sync watch", FsyncMonitor.start(node::statistics, self, board));
        leaders = new LeaderMonitor(node.id(), board, config.raft().electionTimeout(), System::nanoTime);
        supervisor.readiness().askAboutHealth(leaders::unhealthyBecause);

        SingleThreadExecutor thread = watches.opened("leader's round", new SingleThreadExecutor("leader-round"));
        ClusterPeers cluster = new RaftClusterPeers(node, peers, supervisor.readiness(), disk);
        round = new LeaderControlLoop(cluster, board, admission, System::nanoTime, thread::run);
        ReportPoller.Listener listener = (local, others, fresh) -> {
            leaders.check(local, others);
            return round.update(local, others, fresh);
        };
        ReportPoller poller = new ReportPoller(cluster, reports, listener, Clock.systemUTC(), thread::run);
        condition.askMembersBy(poller::poll);
        thread.every(ReportPoller.PERIOD_MILLIS, poller::poll);

        watches.opened("health watch", new HealthMonitor(node, reports, board, files.certificateEnd()).start());
        watches.opened("config watch", new SingleThreadExecutor("config-watch")).every(FILES_MILLIS, this::checkFiles);
        watches.opened("snapshot watch", new SingleThreadExecutor("snapshot-watch"))
                .every(FILES_MILLIS, () -> node.findSnapshotDamage().ifPresent(this::damaged));
    }

    AlarmRegistry board() {
        return board;
    }

    public MemberReports reports() {
        return reports;
    }

    NodeReport.Heap heap() {
        return heapUse.report();
    }

    /**
     * Returns why this node rejects pushes, either as the leader or because another cluster lists it as a member, or
     * empty if neither applies.
     */
    Optional<String> refusesPushesBecause() {
        return admission.refusesPushesBecause().or(foreignMembership::refusal);
    }

    /** Returns the most recently measured disk space. */
    public NodeReport.Disk disk() {
        return disk.latest();
    }

    /**
     * Raises an alarm while a certificate or configuration file is invalid. The node keeps using the previously loaded
     * files, so the error would otherwise go unnoticed until the next startup fails.
     */
    private void checkFiles() {
        Optional<String> problem = fileProblem.get();
        if (problem.isPresent()) {
            board.raise(Alarm.Kind.BAD_CONFIG, self, "correct this before the node restarts: " + problem.get());
        } else {
            board.clear(Alarm.Kind.BAD_CONFIG, self);
        }
    }

    @Override
    public void exits(NodeId member, String reason) {
        reports.exits(member, reason);
    }

    /** Returns the last problem that another member has reported. */
    Optional<String> lastProblemOf(Member member) {
        return reports.lastProblem(member.id());
    }

    @Override
    public void pushesRefused(boolean refused, long term) {
        admission.receive(refused, term);
        leaders.heardAnotherLeader();
    }

    @Override
    public void leaderless(NodeId id) {
        reports.askedWithoutLeader(id);
    }

    @Override
    public void askedByAnotherCluster(String clusterId, String peerId) {
        foreignMembership.record(clusterId, peerId);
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
                            + " its data differs from the majority of the members; remove it from the load balancer,"
                            + " keep its data for analysis, and replace it: quorumgate member replace");
        }
    }

    /** Raises the CORRUPT alarm for a snapshot with corrupt files, which would make the next startup fail. */
    public void damaged(String detail) {
        board.raise(
                Alarm.Kind.CORRUPT,
                self,
                detail
                        + "; check the disk, and replace this member: quorumgate member replace. A single node may not"
                        + " start again, so first copy its groups to a new node: quorumgate import");
    }

    /** Returns whether an alarm's cause is resolved, and if so clears the alarm, except in a dry run. */
    boolean recheck(Alarm alarm, boolean dryRun) {
        boolean isGone = switch (alarm.kind()) {
            case NOSPACE -> disk.hasRoom();
            case CLOCK_SKEW -> round.isClockRight(alarm.member());
            case CORRUPT -> snapshotCheck.getAsBoolean();
            case DIVERGED -> false; // decided by the next replica comparison
            case SLOW_DISK -> syncs.isFine();
            case NOMEMORY -> heap.hasRoom();
            case BAD_CONFIG -> fileProblem.get().isEmpty();
            case NO_LEADER, TWO_LEADERS, IMPAIRED -> false; // decided by the next periodic check
        };
        if (isGone && !dryRun) {
            board.clear(alarm.kind(), alarm.member());
        }
        return isGone;
    }

    /** Sets the function that checks whether the newest snapshot is readable. */
    public void checkSnapshotsBy(BooleanSupplier check) {
        snapshotCheck = check;
    }

    private static void accountFor(RaftNode node, NodeConfig config, HeapUsage heapUse) {
        heapUse.addState(node::latest);
        heapUse.limitTables(node::tableQuota);
        heapUse.limitTables(
                () -> new TableQuota(config.trashBytes(), config.otlp().senderBytes(), Long.MAX_VALUE));
        heapUse.add(HeapBudgets.Part.COMMANDS, node::heldBytes);
    }

    private static HeapMonitor.Reads readsOf(RaftNode node, ReadMemoryBudget readMemory) {
        return new HeapMonitor.Reads() {
            @Override
            public void limitGrowth(long room) {
                readMemory.cache().limitGrowth(room);
            }

            @Override
            public LongSupplier giveWay() {
                return readMemory.giveWay(
                        node.latest(),
                        node.marked().map(view -> new ReadMemoryBudget.HeldView(view, node::forgetMarked)).stream()
                                .toList());
            }

            @Override
            public CompletableFuture<Void> catchUp() {
                return node.linearizable().thenRun(() -> {}); // drops the view, which would keep old groups in the heap
            }
        };
    }

    private static DiskSpaceMonitor.Owner ownerOf(
            RaftNode node, PushAdmission admission, NodeFaults faults, ShutdownHook termination) {
        return new DiskSpaceMonitor.Owner() {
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
