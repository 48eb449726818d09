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

    private static final int FREQUENT_SCORE = 30 * TickClock.PER_SECOND;

    /**
     * The backoff before fencing again after the other voters failed to elect a leader. Each attempt may cause another
     * outage.
     */
    private static final int PAUSE_TICKS = 600 * TickClock.PER_SECOND;

    private Optional<Impairment> impairment = Optional.empty();
    private long badTicks;
    private long goodTicks;
    private long pauseTicks;
    private int score;
    private boolean isLasting;
    private boolean isAside;

    /**
     * Updates the fencing decision with the result of one health check.
     *
     * @param mustLead true if this node is the leader and the {@link FailoverPolicy} advises against an election
     */
    void tick(Optional<Impairment> found, boolean mustLead, List<MemberStatus> others, int voters) {
        badTicks = found.isPresent() ? badTicks + 1 : 0;
        goodTicks = found.isPresent() ? 0 : goodTicks + 1;
        if (found.isPresent() || goodTicks >= RECOVERY_TICKS) {
            impairment = found;
        }
        score = found.isPresent() ? Math.min(2 * FREQUENT_SCORE, score + BAD_TICK_WEIGHT) : Math.max(0, score - 1);
        isLasting = impairment.isPresent() && (isLasting || badTicks > GRACE_TICKS || score > FREQUENT_SCORE);
        pauseTicks = isLasting ? Math.max(0, pauseTicks - 1) : 0;
        if (!isAside) {
            isAside = badTicks > GRACE_TICKS
                    && pauseTicks == 0
                    && !mustLead
                    && areMajority(
                            others, voters, report -> report.impairedBecause().isEmpty());
        } else if (cannotElect(others)) {
            isAside = false;
            pauseTicks = PAUSE_TICKS;
        } else {
            isAside = isLasting && areMajority(others, voters, report -> !report.has(Alarm.Kind.IMPAIRED));
        }
    }

    /** Returns the current impairment, or an impairment that ended in the last three seconds. */
    Optional<Impairment> impairment() {
        return impairment;
    }

    /** Returns whether the impairment is sustained or frequent, rather than an occasional transient fault. */
    boolean isLasting() {
        return isLasting;
    }

    boolean isAside() {
        return isAside;
    }

    /**
     * Returns whether the other voters are failing to elect a leader. They may look healthy and still need this node,
     * for example if a Raft port is blocked between them.
     */
    private static boolean cannotElect(List<MemberStatus> others) {
        return ofVoters(others).anyMatch(report -> report.has(Alarm.Kind.NO_LEADER))
                && ofVoters(others).noneMatch(report -> report.role() == RaftStatus.Role.LEADER);
    }

    /** Returns whether any other healthy voter can reach a quorum of healthy voters without this node. */
    private static boolean areMajority(List<MemberStatus> others, int voters, Predicate<NodeReport> isWell) {
        List<NodeReport> healthy = ofVoters(others)
                .filter(isWell)
                .filter(report -> report.isRunning() && !report.mayStop() && !report.has(Alarm.Kind.NOSPACE))
                .toList();
        return healthy.stream()
                .anyMatch(one -> healthy.stream()
                                .filter(other -> !one.cannotReach(other.self().id()))
                                .count()
                        >= QuorumSafety.majorityOf(voters));
    }

    static Stream<NodeReport> ofVoters(List<MemberStatus> others) {
        return others.stream().filter(MemberStatus::isVoter).flatMap(voter -> voter.recent().stream());
    }
}
