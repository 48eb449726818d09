package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.Participation.Impairment;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A node steps aside while it is impaired and the other voters are a healthy majority. For one thread. */
final class StepAsideRule {
    /** In this time, members with the same trouble notice it too, and report it. */
    private static final int GRACE_TICKS = 10;

    private static final int RECOVERY_TICKS = 3 * Ticks.PER_SECOND;

    /** A node with bad links misses many reports. */
    private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(15);

    private final NodeId self;
    private final MemberReports reports;
    private Optional<Impairment> impairment = Optional.empty();
    private long badTicks;
    private long goodTicks;
    private boolean isLasting;
    private boolean isAside;

    StepAsideRule(NodeId self, MemberReports reports) {
        this.self = self;
        this.reports = reports;
    }

    void tick(Optional<Impairment> found, List<Member> voters) {
        badTicks = found.isPresent() ? badTicks + 1 : 0;
        goodTicks = found.isPresent() ? 0 : goodTicks + 1;
        if (found.isPresent() || goodTicks >= RECOVERY_TICKS) {
            impairment = found;
        }
        isLasting = impairment.isPresent() && (isLasting || badTicks > GRACE_TICKS);
        isAside = isAside
                ? isLasting && !isNeeded(voters)
                : badTicks > GRACE_TICKS && areHealthyMajority(voters, MemberReports.RECENT);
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

    private boolean isNeeded(List<Member> voters) {
        boolean areLed = others(voters, MemberReports.RECENT)
                .allMatch(report -> report.leader().isPresent());
        return !areHealthyMajority(voters, areLed ? REPORT_AGE_MAX : MemberReports.RECENT);
    }

    private boolean areHealthyMajority(List<Member> voters, Duration ageMax) {
        return others(voters, ageMax)
                        .filter(report -> report.role() != RaftStatus.Role.NONE
                                && report.impairedBecause().isEmpty()
                                && !report.mayStop())
                        .count()
                >= QuorumSafety.majorityOf(voters.size());
    }

    private Stream<NodeReport> others(List<Member> voters, Duration ageMax) {
        return voters.stream()
                .map(Member::id)
                .filter(id -> !id.equals(self))
                .flatMap(id -> reports.report(id, ageMax).stream());
    }
}
