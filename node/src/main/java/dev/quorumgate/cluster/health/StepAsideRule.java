package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.Participation.Impairment;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.reports.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A node steps aside while it is impaired and the other voters are a healthy majority. For one thread. */
final class StepAsideRule {
    /** In this time, members with the same trouble notice it too, and report it. */
    private static final int GRACE_TICKS = 10;

    private static final int RECOVERY_TICKS = 3 * Ticks.PER_SECOND;

    /** After the others could not elect a leader. Each further attempt may cost another outage. */
    private static final int PAUSE_TICKS = 600 * Ticks.PER_SECOND;

    /** A node with bad links misses many reports. */
    private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(15);

    private Optional<Impairment> impairment = Optional.empty();
    private long badTicks;
    private long goodTicks;
    private long pauseTicks;
    private boolean isLasting;
    private boolean isAside;

    void tick(Optional<Impairment> found, List<MemberStatus> others, int voters) {
        badTicks = found.isPresent() ? badTicks + 1 : 0;
        goodTicks = found.isPresent() ? 0 : goodTicks + 1;
        if (found.isPresent() || goodTicks >= RECOVERY_TICKS) {
            impairment = found;
        }
        isLasting = impairment.isPresent() && (isLasting || badTicks > GRACE_TICKS);
        pauseTicks = isLasting ? Math.max(0, pauseTicks - 1) : 0;
        if (!isAside) {
            isAside = badTicks > GRACE_TICKS
                    && pauseTicks == 0
                    && areMajority(
                            others,
                            voters,
                            MemberStatus.RECENT,
                            report -> report.impairedBecause().isEmpty());
        } else if (cannotElect(others)) {
            isAside = false;
            pauseTicks = PAUSE_TICKS;
        } else {
            isAside = isLasting && !isNeeded(others, voters);
        }
    }

    /** The current impairment, or one that has only just ended. */
    Optional<Impairment> impairment() {
        return impairment;
    }

    /** Whether the impairment is more than a hiccup. */
    boolean isLasting() {
        return isLasting;
    }

    boolean isAside() {
        return isAside;
    }

    private static boolean isNeeded(List<MemberStatus> others, int voters) {
        boolean areLed = ofVoters(others, MemberStatus.RECENT)
                .allMatch(report -> report.leader().isPresent());
        return !areMajority(
                others,
                voters,
                areLed ? REPORT_AGE_MAX : MemberStatus.RECENT,
                report -> !report.has(Alarm.Kind.IMPAIRED));
    }

    /** The others may look healthy and still need this node, for example if a Raft port is blocked between them. */
    private static boolean cannotElect(List<MemberStatus> others) {
        return ofVoters(others, MemberStatus.RECENT).anyMatch(report -> report.has(Alarm.Kind.NO_LEADER))
                && ofVoters(others, MemberStatus.RECENT).noneMatch(report -> report.role() == RaftStatus.Role.LEADER);
    }

    /** Whether one of the other voters reaches a majority of healthy ones. */
    private static boolean areMajority(
            List<MemberStatus> others, int voters, Duration ageMax, Predicate<NodeReport> isWell) {
        List<NodeReport> healthy = ofVoters(others, ageMax)
                .filter(isWell)
                .filter(report -> report.isRunning() && !report.mayStop() && !report.has(Alarm.Kind.NOSPACE))
                .toList();
        return healthy.stream()
                .anyMatch(one -> healthy.stream()
                                .filter(other -> !one.cannotReach(other.self().id()))
                                .count()
                        >= QuorumSafety.majorityOf(voters));
    }

    private static Stream<NodeReport> ofVoters(List<MemberStatus> others, Duration ageMax) {
        return others.stream().filter(MemberStatus::isVoter).flatMap(voter -> voter.within(ageMax).stream());
    }
}
