package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.FencingState.Impairment;
import dev.quorumgate.cluster.model.RaftProgress;
import dev.quorumgate.cluster.raft.RaftNode;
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
    private final AlarmRegistry board;
    private final Supplier<Optional<Instant>> certificateEnd;
    private final DiskProbe disk = new DiskProbe();
    private final StallTimer writing = new StallTimer();
    private final StallTimer applying = new StallTimer();
    private final LinkMonitor links;
    private final FailoverPolicy failover;
    private final FencingPolicy rule = new FencingPolicy();
    private final SingleThreadExecutor thread = new SingleThreadExecutor("health-watch");

    /**
     * A separate thread for reporting and for calls to Ratis, which may block on the disk and must not delay the health
     * checks.
     */
    private final SingleThreadExecutor reporter = new SingleThreadExecutor("health-report");

    private volatile Optional<RaftProgress> latest = Optional.empty();
    private volatile FencingState lasting = FencingState.FULL;
    private boolean wasAside;

    /**
     * Creates the monitor.
     *
     * @param certificateEnd supplies the expiry time of the certificate presented to other members, or empty without
     *     TLS
     */
    public HealthMonitor(
            RaftNode node, MemberReports reports, AlarmRegistry board, Supplier<Optional<Instant>> certificateEnd) {
        this.node = node;
        this.board = board;
        this.certificateEnd = certificateEnd;
        this.links = new LinkMonitor(node.id(), LinkProbe::new);
        this.reports = reports;
        this.failover = new FailoverPolicy(
                node.settings().electionTimeout(), node.settings().pushTimeout());
    }

    public HealthMonitor start() {
        thread.every(TickClock.MILLIS, () -> latest.ifPresent(this::tick));
        reporter.every(TickClock.MILLIS, () -> {
            report(lasting);
            latest = node.progress();
        });
        return this;
    }

    private void tick(RaftProgress progress) {
        ClusterConfiguration members = node.configuration();
        List<MemberStatus> others = reports.snapshot(members, node.id());
        // A single node needs no early warning, so its idle disk may sleep.
        boolean isProbing = members.all().size() > 1 || rule.impairment().isPresent();
        Duration ofProbe = isProbing ? disk.tick(progress.awaitedStore().orElse(progress.directory())) : Duration.ZERO;
        Duration ofLog = writing.tick(progress.written());
        Duration diskWait = Collections.max(List.of(ofProbe, ofLog, writing.lastStep()));
        int voters = members.voters().size();
        Optional<Impairment> ofLinks = links.tick(others, voters);
        Optional<Impairment> fault = ownFault(progress, applying.tick(progress.applied()))
                .or(this::expiredCertificate)
                .or(() -> ofLinks);
        Duration sync = Collections.max(List.of(diskWait, disk.latency()));
        boolean mustLead = node.leads() && !failover.isWorthIt(sync, fault.isPresent(), others, voters);
        rule.tick(slowDisk(diskWait).or(() -> fault), mustLead, others, voters);

        FencingState now = new FencingState(
                rule.impairment(),
                rule.isAside(),
                links.unreachable(others),
                diskWait,
                others.isEmpty() ? Duration.ZERO : sync,
                FailoverPolicy.quorumSyncLatency(others, voters));
        node.setParticipation(now);
        lasting = rule.isLasting() ? now : FencingState.FULL;
    }

    static boolean isStuck(RaftProgress progress, Duration applyWait) {
        return applyWait.compareTo(progress.awaitedStore().isPresent() ? STORE_WAIT_MAX : APPLY_MAX) >= 0;
    }

    private static Optional<Impairment> slowDisk(Duration diskWait) {
        return diskWait.compareTo(WRITE_MAX) < 0
                ? Optional.empty()
                : Optional.of(Impairment.forwardingPushes(
                        "its disk takes " + diskWait.toSeconds() + " s or more to sync a write"));
    }

    private Optional<Impairment> ownFault(RaftProgress progress, Duration applyWait) {
        if (isStuck(progress, applyWait)) {
            return Optional.of(
                    Impairment.forwardingPushes("it has applied no log entry for " + applyWait.toSeconds() + " s"));
        }
        // Without file descriptors, the node cannot connect to a new leader either.
        return disk.failure().map(Impairment::refusingPushes);
    }

    private Optional<Impairment> expiredCertificate() {
        return certificateEnd
                .get()
                .filter(Instant.now()::isAfter)
                .map(end -> Impairment.refusingPushes("its certificate expired at " + end));
    }

    private void report(FencingState now) {
        String self = node.id().name();
        if (now.impairment().isPresent()) {
            board.raise(
                    Alarm.Kind.IMPAIRED,
                    self,
                    now.cause().orElseThrow()
                            + (now.isAside()
                                    ? "; it has taken itself out of service, and returns automatically when the cause is resolved"
                                    : "; it stays in service, because taking it out of service could make things worse"));
        } else {
            board.clear(Alarm.Kind.IMPAIRED, self);
        }
        if (wasAside != now.isAside()) {
            wasAside = now.isAside();
            now.asideBecause().ifPresentOrElse(logger::warn, () -> logger.info("this node is back in service"));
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
