package dev.quorumgate.app.wiring;

import dev.quorumgate.app.lifecycle.Closer;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.app.lifecycle.Supervisor;
import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.alarms.DiskSpaceMonitor;
import dev.quorumgate.cluster.alarms.DivergenceMonitor;
import dev.quorumgate.cluster.alarms.FsyncMonitor;
import dev.quorumgate.cluster.alarms.HeapMonitor;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.alarms.LeaderMonitor;
import dev.quorumgate.cluster.alarms.SenderMemoryMonitor;
import dev.quorumgate.cluster.health.HealthMonitor;
import dev.quorumgate.cluster.leader.LeaderControlLoop;
import dev.quorumgate.cluster.leader.PushAdmission;
import dev.quorumgate.cluster.leader.QuorumClock;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.peer.PeerNotifications;
import dev.quorumgate.cluster.peer.PeerVersionCheck;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.cluster.reports.ReportPoller;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.ReadMemoryBudget;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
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

    private static final long FILE_CHECK_MILLIS = 1000;

    private final RaftNode node;
    private final String nodeName;
    private final AlarmRegistry registry;
    private final PushAdmission admission;
    private final HeapUsage heapUsage;
    private final ForeignMembership foreignMembership;
    private final Supplier<Optional<String>> fileProblem;
    private final MemberReports reports = new MemberReports(System::nanoTime);
    private final DiskSpaceMonitor diskMonitor;
    private final HeapMonitor heapMonitor;
    private final FsyncMonitor fsyncMonitor;
    private final SenderMemoryMonitor senderMonitor;
    private final LeaderMonitor leaderMonitor;
    private final LeaderControlLoop controlLoop;

    /**
     * Supplies the status of the certificate, web configuration and rules files to the monitors.
     *
     * @param problem the reason why the files on disk cannot be loaded, or empty if they are valid
     * @param certificateExpiry the expiry time of the node-to-node certificate, or empty without TLS
     */
    public record MonitoredFiles(Supplier<Optional<String>> problem, Supplier<Optional<Instant>> certificateExpiry) {}

    /**
     * Starts all monitors.
     *
     * @param monitors registers each monitor as it starts, because the node may be stopped before the constructor
     *     returns
     */
    public NodeAlarms(
            NodeConfig config,
            NodeHealthState healthState,
            RaftNode node,
            PeerClient peers,
            MonitoredFiles files,
            Supervisor supervisor,
            ShutdownHook shutdownHook,
            Closer monitors)
            throws IOException {
        this.node = node;
        nodeName = node.id().name();
        registry = healthState.alarmRegistry();
        admission = healthState.pushAdmission();
        heapUsage = healthState.heapUsage();
        foreignMembership = node.foreignMembership();
        fileProblem = files.problem();

        DiskSpaceMonitor.NodeControl diskCallbacks =
                createDiskMonitorCallbacks(node, admission, supervisor, shutdownHook);
        diskMonitor = monitors.register(
                "disk watch",
                DiskSpaceMonitor.start(
                        nodeName, config.storage(), config.storageReserveBytes(), registry, diskCallbacks));
        registerHeapConsumers(node, config, heapUsage);
        heapMonitor = monitors.register(
                "heap watch",
                HeapMonitor.start(
                        heapUsage,
                        createHeapMonitorCallbacks(node, healthState.readMemoryBudget()),
                        nodeName,
                        registry));
        fsyncMonitor = monitors.register("sync watch", FsyncMonitor.start(node::statistics, nodeName, registry));
        leaderMonitor = new LeaderMonitor(node.id(), registry, config.raft().electionTimeout(), System::nanoTime);
        supervisor.readiness().setHealthCheck(leaderMonitor::unhealthyReason);
        DivergenceMonitor divergenceMonitor = new DivergenceMonitor(
                node.id(), DataLayout.divergedFile(config.storage()), registry, node::setDivergence, System::nanoTime);

        SingleThreadExecutor thread = monitors.register("leader's round", new SingleThreadExecutor("leader-round"));
        ClusterPeers cluster = new RaftClusterPeers(node, peers, supervisor.readiness(), diskMonitor);
        QuorumClock clock = healthState.quorumClock();
        controlLoop = new LeaderControlLoop(cluster, registry, admission, clock, System::nanoTime, thread::run);
        ReportPoller.Listener listener = (local, others, fresh) -> {
            Optional<String> outdated = PeerVersionCheck.findProblem(others.stream()
                    .filter(other -> local.recordedFormat() < LogFormat.OLDEST_WRITTEN)
                    .flatMap(other -> other.recentReport().stream())
                    .toList());
            if (outdated.isPresent()) {
                // A leader appends nothing in a new format until the control loop has published the members' limits.
                supervisor.report(NodeFaults.Fault.OUTDATED_MEMBER, outdated.get());
                return false;
            }
            leaderMonitor.check(local, others);
            divergenceMonitor.check(node.stateHashes(), local.members(), others);
            return controlLoop.onStatusUpdate(local, others, fresh);
        };
        ReportPoller poller = new ReportPoller(cluster, reports, listener, Clock.systemUTC(), thread::run);
        healthState.setMemberPoller(poller::poll);
        thread.schedulePeriodically(ReportPoller.PERIOD_MILLIS, poller::poll);

        senderMonitor = new SenderMemoryMonitor(
                node::latestView,
                node::tableQuota,
                config.otlp().senderBytes(),
                clock.withZone(ZoneOffset.UTC),
                nodeName,
                registry);
        thread.schedulePeriodically(SenderMemoryMonitor.CHECK_MILLIS, senderMonitor::check);
        monitors.register(
                "health watch", new HealthMonitor(node, reports, registry, files.certificateExpiry()).start());
        SingleThreadExecutor fileThread = monitors.register("file watch", new SingleThreadExecutor("file-watch"));
        fileThread.schedulePeriodically(FILE_CHECK_MILLIS, this::checkConfigFiles);
        fileThread.schedulePeriodically(FILE_CHECK_MILLIS, this::checkSnapshot);
    }

    AlarmRegistry registry() {
        return registry;
    }

    public MemberReports memberReports() {
        return reports;
    }

    NodeReport.Heap heapReport() {
        return heapUsage.toReport();
    }

    /** For a member that has not responded since this node started, the log's quota reveals the smallest heap. */
    RulesBudget smallestRulesBudget() {
        RulesBudget smallest = heapUsage.rulesBudget(nodeName);
        for (MemberStatus other : reports.snapshot(node.configuration(), node.id())) {
            long heapBytes = other.lastResponse()
                    .map(response -> response.report().heap().budgets().heapBytes())
                    .orElseGet(() -> HeapBudgets.heapBytesOf(node.tableQuota()));
            if (heapBytes < smallest.heapBytes()) {
                smallest = new RulesBudget(
                        other.member().name(), heapBytes, smallest.dataBytes(), smallest.storedRulesBytes());
            }
        }
        return smallest;
    }

    /**
     * Returns why this node rejects pushes, either as the leader or because another cluster lists it as a member, or
     * empty if neither applies.
     */
    Optional<String> pushRefusalReason() {
        return admission.pushRejectionReason().or(foreignMembership::rejectionReason);
    }

    /** Returns the most recently measured disk space. */
    public NodeReport.Disk diskSpace() {
        return diskMonitor.latestReading();
    }

    /**
     * Raises an alarm while a certificate or configuration file is invalid. The node keeps using the previously loaded
     * files, so the error would otherwise go unnoticed.
     */
    private void checkConfigFiles() {
        raiseOrClear(Alarm.Kind.BAD_CONFIG, fileProblem.get());
    }

    private void raiseOrClear(Alarm.Kind kind, Optional<String> problem) {
        problem.ifPresentOrElse(
                message -> registry.raise(kind, nodeName, message), () -> registry.clear(kind, nodeName));
    }

    @Override
    public void onMemberExiting(NodeId member, String reason) {
        reports.recordExit(member, reason);
    }

    /** Returns the last problem that another member has reported. */
    Optional<String> lastProblemOf(Member member) {
        return reports.lastProblem(member.id());
    }

    @Override
    public void onPushAdmissionDecision(boolean refused, long term) {
        admission.recordLeaderDecision(refused, term);
        leaderMonitor.recordOtherLeader();
    }

    @Override
    public void onLeaderlessMember(NodeId id) {
        reports.recordLeaderlessPoll(id);
    }

    @Override
    public void onForeignClusterRequest(String clusterId, String peerId) {
        foreignMembership.recordRequest(clusterId, peerId);
    }

    /** Raises an alarm while the snapshot is damaged, which would make the next startup fail. */
    private void checkSnapshot() {
        raiseOrClear(
                Alarm.Kind.CORRUPT,
                node.unrepairedSnapshotDamage()
                        .map(
                                damage -> damage
                                        + "; do not restart this node. Check the disk and its free space: the node retries the repair"));
    }

    /** Returns whether an alarm's cause is resolved, and if so clears the alarm, except in a dry run. */
    boolean recheck(Alarm alarm, boolean dryRun) {
        boolean isResolved = switch (alarm.kind()) {
            case NOSPACE -> diskMonitor.isReserveFree();
            case CLOCK_SKEW -> controlLoop.isClockInSync(alarm.member());
            case CORRUPT ->
                node.takeSnapshot(node.snapshotTimeout())
                        .handle((index, failure) -> failure == null)
                        .join();
            case SLOW_DISK -> fsyncMonitor.isLatencyAcceptable();
            case NOMEMORY -> heapMonitor.hasHeadroom();
            case SENDERS_FULL -> !senderMonitor.isFull();
            case BAD_CONFIG -> fileProblem.get().isEmpty();
            case DIVERGED, NO_LEADER, TWO_LEADERS, IMPAIRED -> false; // decided by the next periodic check
        };
        if (isResolved && !dryRun) {
            registry.clear(alarm.kind(), alarm.member());
        }
        return isResolved;
    }

    private static void registerHeapConsumers(RaftNode node, NodeConfig config, HeapUsage heapUsage) {
        heapUsage.registerState(node::latestView);
        heapUsage.limitTableQuota(node::tableQuota);
        heapUsage.limitTableQuota(
                () -> new TableQuota(config.trashBytes(), config.otlp().senderBytes(), Long.MAX_VALUE, Long.MAX_VALUE));
        heapUsage.register(HeapBudgets.Component.COMMANDS, node::pendingCommandBytes);
    }

    private static HeapMonitor.ReadPath createHeapMonitorCallbacks(RaftNode node, ReadMemoryBudget readMemory) {
        return new HeapMonitor.ReadPath() {
            @Override
            public void limitCacheGrowth(long headroom) {
                readMemory.limitCacheGrowth(headroom);
            }

            @Override
            public LongSupplier releaseMemory() {
                return readMemory.releaseMemory(
                        node.latestView(),
                        node
                                .barrierView()
                                .map(view -> new ReadMemoryBudget.RetainedView(view, node::releaseBarrierView))
                                .stream()
                                .toList());
            }

            @Override
            public CompletableFuture<Void> catchUp() {
                return node.readLinearizable()
                        .thenRun(() -> {}); // drops the view, which would keep old groups in the heap
            }
        };
    }

    private static DiskSpaceMonitor.NodeControl createDiskMonitorCallbacks(
            RaftNode node, PushAdmission admission, NodeFaults faults, ShutdownHook shutdownHook) {
        return new DiskSpaceMonitor.NodeControl() {
            private final AtomicBoolean isCompacting = new AtomicBoolean();

            @Override
            public void compactLog() {
                if (isCompacting.getAndSet(true)) {
                    return; // on a slow disk, the snapshots would queue up
                }
                Futures.whenDone(node.compactLog(node.snapshotTimeout()), (index, failure) -> {
                    isCompacting.set(false);
                    if (failure == null) {
                        logger.atInfo().addKeyValue("index", index).log("deleted the log before the newest snapshot");
                    } else {
                        logger.warn("cannot truncate the log", Futures.unwrap(failure));
                    }
                });
            }

            @Override
            public boolean acceptsPushes() {
                return node.status().flatMap(RaftStatus::leader).isPresent() && !admission.isRejectingPushes();
            }

            @Override
            public void stop(String reason) {
                shutdownHook.requestDiskFullShutdown(reason);
            }

            @Override
            public void terminate(String reason) {
                faults.report(NodeFaults.Fault.LOG_FAILED, reason);
            }
        };
    }
}
