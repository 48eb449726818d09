package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.FencingState.Impairment;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.RaftProgress;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import java.io.Closeable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks this node's disk, apply thread, certificate and network links four times per second, and updates the node's
 * {@link FencingState}.
 */
public final class HealthMonitor implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(HealthMonitor.class);

    private static final Duration WRITE_MAX = Duration.ofSeconds(1);
    private static final Duration APPLY_MAX = Duration.ofSeconds(3);

    /**
     * The time that the apply thread may wait for the store. The limit is high because load alone causes such waits.
     * Meanwhile, the disk probe tests the store's disk, and detects a failure sooner.
     */
    private static final Duration STORE_WAIT_MAX = Duration.ofSeconds(30);

    private final RaftNode node;
    private final MemberReports reports;
    private final AlarmRegistry alarms;
    private final Supplier<Optional<Instant>> certificateExpiry;
    private final DiskProbe disk = new DiskProbe();
    private final StallTimer writeTimer = new StallTimer();
    private final StallTimer applyTimer = new StallTimer();
    private final LinkMonitor links;
    private final FailoverPolicy failover;
    private final FencingPolicy fencing = new FencingPolicy();
    private final SingleThreadExecutor thread = new SingleThreadExecutor("health-watch");

    /**
     * A separate thread for reporting and for calls to Ratis, which may block on the disk and must not delay the health
     * checks.
     */
    private final SingleThreadExecutor reporter = new SingleThreadExecutor("health-report");

    private volatile Optional<RaftProgress> latestProgress = Optional.empty();
    private volatile FencingState reportableState = FencingState.HEALTHY;
    private boolean wasFenced;

    /**
     * Creates the monitor.
     *
     * @param certificateExpiry supplies the expiry time of the certificate presented to other members, or empty without
     *     TLS
     */
    public HealthMonitor(
            RaftNode node, MemberReports reports, AlarmRegistry alarms, Supplier<Optional<Instant>> certificateExpiry) {
        this.node = node;
        this.alarms = alarms;
        this.certificateExpiry = certificateExpiry;
        this.links = new LinkMonitor(node.id(), LinkProbe::new);
        this.reports = reports;
        this.failover = new FailoverPolicy(
                node.settings().electionTimeout(), node.settings().pushTimeout());
    }

    public HealthMonitor start() {
        thread.schedulePeriodically(TickClock.MILLIS, () -> latestProgress.ifPresent(this::tick));
        reporter.schedulePeriodically(TickClock.MILLIS, () -> {
            reportFencingState(reportableState);
            latestProgress = node.progress();
        });
        return this;
    }

    private void tick(RaftProgress progress) {
        ClusterConfiguration members = node.configuration();
        List<MemberStatus> others = reports.snapshot(members, node.id());
        // A single node needs no early warning, so its idle disk may sleep.
        boolean isProbing =
                members.allMembers().size() > 1 || fencing.impairment().isPresent();
        Duration probeWait =
                isProbing ? disk.tick(progress.blockingStoreDirectory().orElse(progress.directory())) : Duration.ZERO;
        Duration logWait = writeTimer.tick(progress.written());
        Duration diskWait = Collections.max(List.of(probeWait, logWait, writeTimer.lastStallDuration()));
        int voters = members.voters().size();
        Optional<Impairment> linkFault = links.tick(others, voters);
        Optional<Impairment> fault = detectLocalFault(progress, applyTimer.tick(progress.applied()))
                .or(this::detectExpiredCertificate)
                .or(() -> linkFault);
        Duration syncLatency = Collections.max(List.of(diskWait, disk.latency()));
        boolean mustLead = node.isLeader() && !failover.shouldFailOver(syncLatency, fault.isPresent(), others, voters);
        fencing.tick(detectSlowDisk(diskWait).or(() -> fault), mustLead, others, voters);

        FencingState state = new FencingState(
                fencing.impairment(),
                fencing.isFenced(),
                links.findUnreachableMembers(others),
                links.findUnreachableRaftPorts(others),
                diskWait,
                others.isEmpty() ? Duration.ZERO : syncLatency,
                FailoverPolicy.quorumSyncLatency(others, voters));
        node.setFencingState(state);
        reportableState = fencing.isImpairmentPersistent() ? state : FencingState.HEALTHY;
    }

    static boolean isApplyStalled(RaftProgress progress, Duration applyWait) {
        return applyWait.compareTo(progress.blockingStoreDirectory().isPresent() ? STORE_WAIT_MAX : APPLY_MAX) >= 0;
    }

    private static Optional<Impairment> detectSlowDisk(Duration diskWait) {
        return diskWait.compareTo(WRITE_MAX) < 0
                ? Optional.empty()
                : Optional.of(Impairment.withPushForwarding(
                        "its disk takes " + diskWait.toSeconds() + " s or more to sync a write"));
    }

    private Optional<Impairment> detectLocalFault(RaftProgress progress, Duration applyWait) {
        if (isApplyStalled(progress, applyWait)) {
            return Optional.of(
                    Impairment.withPushForwarding("it has applied no log entry for " + applyWait.toSeconds() + " s"));
        }
        // Without file descriptors, the node cannot connect to a new leader either.
        return disk.failure().map(Impairment::withoutPushForwarding);
    }

    private Optional<Impairment> detectExpiredCertificate() {
        return certificateExpiry
                .get()
                .filter(Instant.now()::isAfter)
                .map(expiry -> Impairment.withoutPushForwarding("its certificate expired at " + expiry));
    }

    private void reportFencingState(FencingState state) {
        String self = node.id().name();
        if (state.impairment().isPresent()) {
            alarms.raise(
                    Alarm.Kind.IMPAIRED,
                    self,
                    state.cause().orElseThrow()
                            + (state.isFenced()
                                    ? "; it has taken itself out of service, and returns automatically when the cause is resolved"
                                    : "; it stays in service, because taking it out of service could make things worse"));
        } else {
            alarms.clear(Alarm.Kind.IMPAIRED, self);
        }
        if (wasFenced != state.isFenced()) {
            wasFenced = state.isFenced();
            state.fencingReason().ifPresentOrElse(logger::warn, () -> logger.info("this node is back in service"));
        }
    }

    @Override
    public void close() {
        thread.run(links::close);
        thread.close();
        reporter.close();
        disk.close();
    }
}
