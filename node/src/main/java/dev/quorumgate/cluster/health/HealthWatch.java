package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.alarms.AlarmBoard;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.Participation;
import dev.quorumgate.cluster.model.Participation.Impairment;
import dev.quorumgate.cluster.model.RaftProgress;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.common.concurrent.OwnerThread;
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
 * Checks four times a second whether this node can do its part, and sets its {@link Participation}.
 */
public final class HealthWatch implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(HealthWatch.class);

    private static final Duration WRITE_MAX = Duration.ofSeconds(1);
    private static final Duration APPLY_MAX = Duration.ofSeconds(3);

    /** Load alone makes the apply thread wait for the store. The probe then tests the disk of the store, and finds a bad one sooner. */
    private static final Duration STORE_WAIT_MAX = Duration.ofSeconds(30);

    private final RaftNode node;
    private final MemberReports reports;
    private final AlarmBoard board;
    private final Supplier<Optional<Instant>> certificateEnd;
    private final DiskProbe disk = new DiskProbe();
    private final Stall writing = new Stall();
    private final Stall applying = new Stall();
    private final LinkWatch links;
    private final FailoverRule failover;
    private final StepAsideRule rule = new StepAsideRule();
    private final OwnerThread thread = new OwnerThread("health-watch");

    /** Ratis may wait for the disk, which must not stop the watch. */
    private final OwnerThread reporter = new OwnerThread("health-report");

    private volatile Optional<RaftProgress> latest = Optional.empty();
    private volatile Participation lasting = Participation.FULL;
    private boolean wasAside;

    /** @param certificateEnd of the certificate for other members; empty without TLS */
    public HealthWatch(
            RaftNode node, MemberReports reports, AlarmBoard board, Supplier<Optional<Instant>> certificateEnd) {
        this.node = node;
        this.board = board;
        this.certificateEnd = certificateEnd;
        this.links = new LinkWatch(node.id(), LinkProbe::new);
        this.reports = reports;
        this.failover = new FailoverRule(
                node.settings().electionTimeout(), node.settings().pushTimeout());
    }

    public HealthWatch start() {
        thread.every(Ticks.MILLIS, () -> latest.ifPresent(this::tick));
        reporter.every(Ticks.MILLIS, () -> {
            report(lasting);
            latest = node.progress();
        });
        return this;
    }

    private void tick(RaftProgress progress) {
        Configuration members = node.configuration();
        List<MemberStatus> others = reports.snapshot(members, node.id());
        // A single node has no use for an early warning, so its idle disk may sleep.
        boolean isProbing = members.all().size() > 1 || rule.impairment().isPresent();
        Duration ofProbe = isProbing ? disk.tick(progress.awaitedStore().orElse(progress.folder())) : Duration.ZERO;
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

        Participation now = new Participation(
                rule.impairment(),
                rule.isAside(),
                links.unreachable(others),
                diskWait,
                others.isEmpty() ? Duration.ZERO : sync,
                FailoverRule.quorumSyncLatency(others, voters));
        node.setParticipation(now);
        lasting = rule.isLasting() ? now : Participation.FULL;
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
        // Without file descriptors, it cannot connect to a new leader either.
        return disk.failure().map(Impairment::refusingPushes);
    }

    private Optional<Impairment> expiredCertificate() {
        return certificateEnd
                .get()
                .filter(Instant.now()::isAfter)
                .map(end -> Impairment.refusingPushes("its certificate expired at " + end));
    }

    private void report(Participation now) {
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
