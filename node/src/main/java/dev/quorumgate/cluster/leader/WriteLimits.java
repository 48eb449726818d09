package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.leader.DiskSpacePolicy.Voter;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The limits on what the cluster can store, computed as a pure function of the members' status reports.
 *
 * @param refusal the reason for rejecting pushes, or empty if they are accepted or this node is a follower
 * @param entry the log entry limits, or empty on a follower and while a new leader awaits a report
 * @param quotaOfOthers the smallest table quota of the other members. Followers also compute it, because a new leader
 *     appends entries before its first poll
 */
record WriteLimits(Optional<String> refusal, Optional<EntryLimit> entry, TableQuota quotaOfOthers) {
    static final WriteLimits UNKNOWN = new WriteLimits(Optional.empty(), Optional.empty(), TableQuota.UNLIMITED);

    /**
     * The largest log entry that all voters can store, the voter that imposes this limit, and the highest log format
     * that all members can read.
     */
    record EntryLimit(int bytes, String smallest, int format) {}

    static WriteLimits of(LocalState local, Voter own, List<MemberStatus> others, LeaderTerm tenure, long senderBytes) {
        // A member that has not reported its heap size may have the smallest heap.
        TableQuota quota = others.stream()
                .map(other -> tenure.reportOf(other).flatMap(NodeReport::heap))
                .map(heap -> heap.map(known -> known.tables(senderBytes)).orElse(tenure.inheritedQuota()))
                .reduce(TableQuota.UNLIMITED, TableQuota::min);
        if (!local.leads()) {
            return new WriteLimits(Optional.empty(), Optional.empty(), quota);
        }
        Stream<Voter> voters = Stream.concat(
                local.members().isVoter(local.self()) ? Stream.of(own) : Stream.empty(),
                others.stream().filter(MemberStatus::isVoter).map(other -> voter(other, tenure)));
        return new WriteLimits(DiskSpacePolicy.refusal(voters.toList()), entryLimit(local, others, tenure), quota);
    }

    private static Voter voter(MemberStatus voter, LeaderTerm tenure) {
        Optional<NodeReport> report = tenure.reportOf(voter);
        return new Voter(
                voter.member().name(),
                report.filter(each -> each.has(Alarm.Kind.NOSPACE)).isPresent(),
                report.filter(each -> each.has(Alarm.Kind.NOMEMORY)).isPresent(),
                tenure.isSilent(voter),
                report.map(NodeReport::disk));
    }

    private static Optional<EntryLimit> entryLimit(LocalState local, List<MemberStatus> others, LeaderTerm tenure) {
        if (others.stream().anyMatch(tenure::awaits)) {
            return Optional.empty();
        }
        int format = others.stream()
                .mapToInt(other -> formatOf(other, local, tenure))
                .reduce(Integer.MAX_VALUE, Math::min);
        return others.stream()
                .filter(MemberStatus::isVoter)
                .flatMap(voter -> tenure.reportOf(voter).stream())
                .filter(report -> report.entryBytesMax() > 0) // versions that report no limit share a fixed limit
                .map(voter -> new EntryLimit(voter.entryBytesMax(), voter.self().name(), format))
                .min(Comparator.comparing(EntryLimit::bytes))
                .or(() -> Optional.of(new EntryLimit(Integer.MAX_VALUE, "", format)));
    }

    /**
     * Returns the highest log format that the member allows, or 0 if the format must not be raised. An upgraded voter
     * responds before it has opened its data; if opening fails, the voter needs the old version and format. A new
     * cluster does not wait for its voters to open their data, because it would reject its first requests. A non-voter
     * imposes no limit until it has responded.
     */
    private static int formatOf(MemberStatus member, LocalState local, LeaderTerm tenure) {
        boolean mayBeRolledBack = !member.isRunning() && local.recordedFormat() > LogFormat.READ_BY_ALL;
        return member.isVoter() && (tenure.isSilent(member) || mayBeRolledBack)
                ? 0
                : tenure.reportOf(member).map(NodeReport::logFormatMax).orElse(Integer.MAX_VALUE);
    }
}
