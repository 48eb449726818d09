package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.state.command.TableQuota;
import java.util.Optional;

/**
 * A Raft term in which this node is the leader; term 0 represents a period in which it is not. The leader uses only
 * status reports requested during its term. An older report could enable a log format that a member can no longer read
 * after a downgrade.
 *
 * @param inheritedQuota the first table quota that this leader found in the log; a later quota may be small only
 *     because of brief memory pressure
 */
record LeaderTerm(long term, long sinceNanos, TableQuota inheritedQuota) {
    LeaderTerm advance(LocalState local, long nowNanos) {
        if (local.leaderTerm() != term) {
            return new LeaderTerm(local.leaderTerm(), nowNanos, local.quota());
        }
        boolean hasInherited = local.isLeader() && !inheritedQuota.equals(TableQuota.UNLIMITED);
        return hasInherited ? this : new LeaderTerm(term, sinceNanos, local.quota());
    }

    /**
     * Returns the member's latest status report of this term. The report remains valid while the member is down,
     * because the member will return. An outdated member exits at its first entry, and its report lacks the limits.
     */
    Optional<NodeReport> reportOf(MemberStatus member) {
        return member.reportRequestedSince(sinceNanos).filter(report -> !report.isOutdated());
    }

    boolean hasRecentReport(MemberStatus member) {
        return reportOf(member).isPresent() && member.recentReport().isPresent();
    }

    boolean isUnresponsive(MemberStatus member) {
        return !hasRecentReport(member) && member.nowNanos() - sinceNanos > MemberStatus.RECENT_AGE_MAX.toNanos();
    }

    /** Returns whether the member's first status report of this term may still arrive. */
    boolean isAwaitingReport(MemberStatus member) {
        return reportOf(member).isEmpty()
                && !(member.isVoter() ? isUnresponsive(member) : member.hasFailedSince(sinceNanos));
    }
}
