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
 * What the members can store, as a pure function of their reports.
 *
 * @param refusal why pushes are refused; empty on a follower
 * @param entry empty on a follower, and while a new leader awaits a report
 * @param quotaOfOthers also on a follower, because a new leader appends entries before its first round
 */
record WriteLimits(Optional<String> refusal, Optional<EntryLimit> entry, TableQuota quotaOfOthers) {
    static final WriteLimits UNKNOWN = new WriteLimits(Optional.empty(), Optional.empty(), TableQuota.UNLIMITED);

    /** The largest entry that all voters store, the voter that sets this limit, and the highest log format that all members read. */
    record EntryLimit(int bytes, String smallest, int format) {}

    static WriteLimits of(LocalState local, Voter own, List<MemberStatus> others, LeaderTerm tenure, long senderBytes) {
        // A member that has not reported its heap may have the smallest.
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
                .filter(report -> report.entryBytesMax() > 0) // versions that report no limit all have the same one
                .map(voter -> new EntryLimit(voter.entryBytesMax(), voter.self().name(), format))
                .min(Comparator.comparing(EntryLimit::bytes))
                .or(() -> Optional.of(new EntryLimit(Integer.MAX_VALUE, "", format)));
    }

    /**
     * An upgraded voter responds before it has opened its data. If that fails, it needs the old version and the old format. A new cluster
     * does not wait for this, because it would reject its first requests. A non-voter holds no format back until it has responded.
     */
    private static int formatOf(MemberStatus member, LocalState local, LeaderTerm tenure) {
        boolean mayBeRolledBack = !member.isRunning() && local.recordedFormat() > LogFormat.READ_BY_ALL;
        return member.isVoter() && (tenure.isSilent(member) || mayBeRolledBack)
                ? 0
                : tenure.reportOf(member).map(NodeReport::logFormatMax).orElse(Integer.MAX_VALUE);
    }
}
