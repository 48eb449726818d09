package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.apply.GroupStateMachine;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.members.LeadershipTransfer;
import dev.quorumgate.cluster.raft.members.RatisMembership;
import dev.quorumgate.cluster.raft.members.RemovalDetector;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.snapshot.SnapshotScheduler;
import dev.quorumgate.cluster.raft.workaround.StalledAppenderMonitor;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs Raft maintenance once per second, on the {@code raft-housekeeping} thread. Updates the store, retries failed
 * snapshots, logs role and leader changes, and reports a fault if Ratis has stopped.
 *
 * <p>If a member's log ends with the joint configuration of its removal, the member exits after 30 s, because the
 * change may be an interrupted promotion, which resumes after a restart.
 */
final class Housekeeping implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(Housekeeping.class);

    private static final int STARTING_ROUNDS_MAX = 30;

    /**
     * The number of housekeeping rounds between store updates. Only a group's latest state in this interval is written.
     */
    private static final int ROUNDS_PER_WRITE = 5;

    private final RatisDivision division;
    private final GroupStateMachine stateMachine;
    private final SnapshotScheduler snapshots;
    private final RaftSettings settings;
    private final RemovalDetector removal;
    private final RatisMembership membership;
    private final LeadershipTransfer leadership;
    private final StalledAppenderMonitor appenderMonitor;
    private final UnreachableMemberLogger unreachableLogger;
    private final CommitHistory commits = new CommitHistory();
    private final SingleThreadExecutor thread = new SingleThreadExecutor("raft-housekeeping");

    private long rounds;
    private int startingRounds;
    private Optional<RaftStatus> lastLoggedStatus = Optional.empty();
    /** The time at which this node lost its leader, or null while a leader is known. */
    private volatile @Nullable SuspendAwareInstant leaderlessSince;

    Housekeeping(
            RatisDivision division,
            GroupStateMachine stateMachine,
            SnapshotScheduler snapshots,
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
        this.appenderMonitor = new StalledAppenderMonitor(division);
        this.unreachableLogger = new UnreachableMemberLogger(settings.electionTimeout());
        thread.schedulePeriodically(1000, this::runOnce);
    }

    /** Returns the time since this node lost its leader, accurate to one second, or zero if a leader is known. */
    Duration timeWithoutLeader() {
        SuspendAwareInstant since = leaderlessSince;
        return since == null ? Duration.ZERO : since.until(SuspendAwareInstant.now());
    }

    OptionalLong overdueIndex() {
        return commits.overdueIndex();
    }

    @Override
    public void close() {
        thread.close();
    }

    private void runOnce() {
        if (isWaitingToJoin()) {
            return;
        }
        if (division.isStarting()) {
            checkStalledStartup();
            return;
        }
        startingRounds = 0;
        if (!division.isRunning()) {
            if (!stateMachine.isClosing()) { // the last round may overlap a clean shutdown
                removal.report(
                        NodeFaults.Fault.RAFT_STOPPED,
                        "Ratis is not running any more; see the log above for the cause");
            }
            return;
        }
        commits.record(division.commitIndex());
        logRoleOrLeaderChange();
        unreachableLogger.logChanges(division.followers());
        boolean isChanging = membership.isChangeInProgress();
        if (appenderMonitor.needsNewLeader(isChanging, membership.memberBeingAdded())) {
            leadership.startNewTerm(isChanging);
        }
        removal.checkForRemoval();
        snapshots.runMaintenance();
        if (++rounds % ROUNDS_PER_WRITE == 0) {
            stateMachine.snapshotWriter().updateStore();
        }
        stateMachine.barrierView().clearIfExpired();
        stateMachine.deletePartialSnapshots();
    }

    private boolean isWaitingToJoin() {
        return division.isStarting()
                ? settings.joinState() != RaftSettings.JoinState.MEMBER
                : division.isRunning() && division.members().index() < 0;
    }

    /**
     * Checks whether this member was removed, and reports a fault if Ratis takes too long to start. Ratis waits forever
     * if the log ends with the member's removal, and waits for a new leader if the log ends with its incomplete
     * promotion.
     */
    private void checkStalledStartup() {
        removal.checkForRemoval();
        startingRounds++;
        if (startingRounds > STARTING_ROUNDS_MAX) {
            removal.report(
                    NodeFaults.Fault.RAFT_STOPPED,
                    "the membership changed while this node was offline, and it could not determine the new membership; start it again");
        }
    }

    private void logRoleOrLeaderChange() {
        RaftStatus status = division.status(stateMachine.appliedIndex().get());
        if (status.leader().isPresent()) {
            leaderlessSince = null;
        } else if (leaderlessSince == null) {
            leaderlessSince = SuspendAwareInstant.now();
        }
        boolean changed = lastLoggedStatus
                .map(previous ->
                        previous.role() != status.role() || !previous.leader().equals(status.leader()))
                .orElse(true);
        if (changed) {
            boolean hasLeader = status.leader().isPresent();
            logger.atLevel(hasLeader ? Level.INFO : Level.WARN)
                    .addKeyValue("role", status.role())
                    .addKeyValue("leader", status.leader().orElse("none"))
                    .addKeyValue("term", status.term())
                    .addKeyValue("applied_index", status.appliedIndex())
                    .log(
                            hasLeader
                                    ? "leader or role changed"
                                    : "there is no leader: pushes are held, then rejected, until quorum is restored");
            lastLoggedStatus = Optional.of(status);
        }
    }
}
