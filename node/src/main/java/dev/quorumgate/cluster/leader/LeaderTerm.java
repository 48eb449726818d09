package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.state.command.TableQuota;
import java.util.Optional;

/**
 * One term of this node as the leader, or with the term 0, the time between two. Decisions use only reports that were requested during
 * the tenure: an older one could start a log format that a member cannot read, because it has been downgraded since.
 *
 * @param inheritedQuota the first quota that this leader found in the log; a later one may be small only because a heap was briefly tight
 */
record LeaderTerm(long term, long sinceNanos, TableQuota inheritedQuota) {
    LeaderTerm next(LocalState local, long nowNanos) {
        if (local.leaderTerm() != term) {
            return new LeaderTerm(local.leaderTerm(), nowNanos, local.quota());
        }
        boolean hasInherited = local.leads() && !inheritedQuota.equals(TableQuota.UNLIMITED);
        return hasInherited ? this : new LeaderTerm(term, sinceNanos, local.quota());
    }

    /** The member's last report. It also counts while the member is down, because the member will return. */
    Optional<NodeReport> reportOf(MemberStatus member) {
        return member.askedSince(sinceNanos);
    }

    boolean hears(MemberStatus member) {
        return reportOf(member).isPresent() && member.recent().isPresent();
    }

    boolean isSilent(MemberStatus member) {
        return !hears(member) && member.nowNanos() - sinceNanos > MemberStatus.RECENT.toNanos();
    }

    /** Whether the member's first report may still arrive. */
    boolean awaits(MemberStatus member) {
        return reportOf(member).isEmpty() && !(member.isVoter() ? isSilent(member) : member.hasFailedSince(sinceNanos));
    }
}
