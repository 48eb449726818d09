package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.apply.GroupStateMachine;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.members.LeadershipTransfer;
import dev.quorumgate.cluster.raft.members.RatisMembership;
import dev.quorumgate.cluster.raft.members.RemovalDetector;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.snapshot.SnapshotRequests;
import dev.quorumgate.cluster.raft.workaround.StalledAppenderMonitor;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs Raft maintenance once per second, on the {@code raft-housekeeping} thread. Updates the store, retries failed
 * snapshots, logs role and leader changes, and reports a fault if Ratis has stopped.
 */
final class Housekeeping implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(Housekeeping.class);

    private static final int ROUNDS_OUTSIDE_MAX = 30;

    /**
     * The number of housekeeping rounds between store updates. Only a group's latest state in this interval is written.
     */
    private static final int ROUNDS_PER_WRITE = 5;

    private final RatisDivision division;
    private final GroupStateMachine stateMachine;
    private final SnapshotRequests snapshots;
    private final RaftSettings settings;
    private final RemovalDetector removal;
    private final RatisMembership membership;
    private final LeadershipTransfer leadership;
    private final StalledAppenderMonitor senders;
    private final UnreachableMemberLogger silentMembers;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("raft-housekeeping");

    private long rounds;
    private int roundsOutside;
    private Optional<RaftStatus> logged = Optional.empty();
    /** The time at which this node lost its leader, or null while a leader is known. */
    private volatile @Nullable SuspendAwareInstant leaderlessSince;

    Housekeeping(
            RatisDivision division,
            GroupStateMachine stateMachine,
            SnapshotRequests snapshots,
            RaftSettings settings,
            RemovalDetector removal,
            RatisMembership membership,
            LeadershipTransfer leadership) {
        this.division = division;
        this.stateMachine = stateMachine;
        this.snapshots = snapshots;
        this.settings = settings;
        this.removal = removal;
        this.membership = membership;
        this.leadership = leadership;
        this.senders = new StalledAppenderMonitor(division);
        this.silentMembers = new UnreachableMemberLogger(settings.electionTimeout());
        thread.every(1000, this::round);
    }

    /** Returns the time since this node lost its leader, accurate to one second, or zero if a leader is known. */
    Duration leaderless() {
        SuspendAwareInstant since = leaderlessSince;
        return since == null ? Duration.ZERO : since.until(SuspendAwareInstant.now());
    }

    @Override
    public void close() {
        thread.close();
    }

    private void round() {
        if (isWaiting()) {
            return;
        }
        if (division.isStarting()) {
            checkWhyItWaits();
            return;
        }
        roundsOutside = 0;
        if (!division.isRunning()) {
            if (!stateMachine.isClosing()) { // the last round may overlap a clean shutdown
                removal.report(
                        NodeFaults.Fault.RAFT_STOPPED,
                        "Ratis is not running any more; see the log above for the cause");
            }
            return;
        }
        logChanges();
        silentMembers.check(division.followers());
        boolean isChanging = membership.isUnderWay();
        if (senders.needsNewLeader(isChanging, membership.beingAdded())) {
            leadership.beginNewTerm(isChanging);
        }
        removal.check();
        snapshots.maintain();
        if (++rounds % ROUNDS_PER_WRITE == 0) {
            stateMachine.snapshotWriter().updateStore();
        }
        stateMachine.marked().forgetOld();
        stateMachine.forgetBrokenTransfers();
    }

    private boolean isWaiting() {
        return division.isStarting()
                ? settings.joinState() != RaftSettings.JoinState.MEMBER
                : division.isRunning() && division.members().index() < 0;
    }

    /**
     * Checks whether this member was removed, and reports a fault if Ratis takes too long to start. Ratis waits forever
     * if the log ends with the member's removal, and waits for a new leader if the log ends with its incomplete
     * promotion.
     */
    private void checkWhyItWaits() {
        removal.check();
        roundsOutside++;
        if (roundsOutside > ROUNDS_OUTSIDE_MAX) {
            removal.report(
                    NodeFaults.Fault.RAFT_STOPPED,
                    "the membership changed while this node was offline, and it could not determine the new membership; start it again");
        }
    }

    private void logChanges() {
        RaftStatus now = division.status(stateMachine.applied().get());
        if (now.leader().isPresent()) {
            leaderlessSince = null;
        } else if (leaderlessSince == null) {
            leaderlessSince = SuspendAwareInstant.now();
        }
        boolean changed = logged.map(before ->
                        before.role() != now.role() || !before.leader().equals(now.leader()))
                .orElse(true);
        if (changed) {
            boolean isLed = now.leader().isPresent();
            logger.atLevel(isLed ? Level.INFO : Level.WARN)
                    .addKeyValue("role", now.role())
                    .addKeyValue("leader", now.leader().orElse("none"))
                    .addKeyValue("term", now.term())
                    .addKeyValue("applied_index", now.appliedIndex())
                    .log(
                            isLed
                                    ? "leader or role changed"
                                    : "there is no leader: pushes are held, then rejected, until quorum is restored");
            logged = Optional.of(now);
        }
    }
}
