package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.FencingState.Impairment;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.reports.MemberStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides when this node fences itself, which the manual calls stepping aside. A node is fenced while it is impaired
 * and the other voters form a healthy quorum. Not thread-safe.
 */
final class FencingPolicy {
    /** The delay before self-fencing, during which members with the same problem also detect and report it. */
    private static final int GRACE_TICKS = 10;

    private static final int RECOVERY_TICKS = 3 * TickClock.PER_SECOND;

    /**
     * The score added by a failed health check; a passed check subtracts 1. Intermittent faults are thus reported once
     * they have taken more than a fifth of the time for a while.
     */
    private static final int BAD_TICK_WEIGHT = 4;

    private static final int FREQUENT_FAULT_SCORE = 30 * TickClock.PER_SECOND;

    /**
     * The backoff before fencing again after the other voters failed to elect a leader. Each attempt may cause another
     * outage.
     */
    private static final int BACKOFF_TICKS = 600 * TickClock.PER_SECOND;

    private Optional<Impairment> impairment = Optional.empty();
    private long badTicks;
    private long goodTicks;
    private long backoffTicks;
    private int faultScore;
    private boolean isPersistent;
    private boolean isFenced;

    /**
     * Updates the fencing decision with the result of one health check.
     *
     * @param mustLead true if this node is the leader and the {@link FailoverPolicy} advises against an election
     */
    void tick(Optional<Impairment> detected, boolean mustLead, List<MemberStatus> others, int voters) {
        badTicks = detected.isPresent() ? badTicks + 1 : 0;
        goodTicks = detected.isPresent() ? 0 : goodTicks + 1;
        if (detected.isPresent() || goodTicks >= RECOVERY_TICKS) {
            impairment = detected;
        }
        faultScore = detected.isPresent()
                ? Math.min(2 * FREQUENT_FAULT_SCORE, faultScore + BAD_TICK_WEIGHT)
                : Math.max(0, faultScore - 1);
        isPersistent =
                impairment.isPresent() && (isPersistent || badTicks > GRACE_TICKS || faultScore > FREQUENT_FAULT_SCORE);
        backoffTicks = isPersistent ? Math.max(0, backoffTicks - 1) : 0;
        if (!isFenced) {
            isFenced = badTicks > GRACE_TICKS
                    && backoffTicks == 0
                    && !mustLead
                    && hasHealthyQuorum(
                            others, voters, report -> report.impairmentReason().isEmpty());
        } else if (isElectionFailing(others)) {
            isFenced = false;
            backoffTicks = BACKOFF_TICKS;
        } else {
            isFenced =
                    isPersistent && hasHealthyQuorum(others, voters, report -> !report.hasAlarm(Alarm.Kind.IMPAIRED));
        }
    }

    /** Returns the current impairment, or an impairment that ended in the last three seconds. */
    Optional<Impairment> impairment() {
        return impairment;
    }

    /** Returns whether the impairment is sustained or frequent, rather than an occasional transient fault. */
    boolean isImpairmentPersistent() {
        return isPersistent;
    }

    boolean isFenced() {
        return isFenced;
    }

    /**
     * Returns whether the other voters are failing to elect a leader. They may look healthy and still need this node,
     * for example if a Raft port is blocked between them.
     */
    private static boolean isElectionFailing(List<MemberStatus> others) {
        return recentVoterReports(others).anyMatch(report -> report.hasAlarm(Alarm.Kind.NO_LEADER))
                && recentVoterReports(others).noneMatch(report -> report.role() == RaftStatus.Role.LEADER);
    }

    /** Returns whether any other healthy voter can reach a quorum of healthy voters without this node. */
    private static boolean hasHealthyQuorum(List<MemberStatus> others, int voters, Predicate<NodeReport> isHealthy) {
        List<NodeReport> healthy = recentVoterReports(others)
                .filter(isHealthy)
                .filter(report -> report.isRunning() && !report.isStopPending() && !report.hasAlarm(Alarm.Kind.NOSPACE))
                .toList();
        return healthy.stream()
                .anyMatch(candidate -> healthy.stream()
                                .filter(other ->
                                        !candidate.cannotReach(other.self().id()))
                                .count()
                        >= QuorumSafety.quorumSizeOf(voters));
    }

    static Stream<NodeReport> recentVoterReports(List<MemberStatus> others) {
        return others.stream().filter(MemberStatus::isVoter).flatMap(voter -> voter.recentReport().stream());
    }
}
