package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.QuorumMessages;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership.ChangeProgress;
import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.MemberProgress;

/** Builds the protobuf messages that report the progress of a membership change. */
final class ProgressMessages {
    private ProgressMessages() {}

    /** Returns the progress message for a change that is waiting for the new node to start. */
    static MemberProgress awaited(MemberAddress wanted, String startCommand, QuorumChange quorum) {
        return MemberProgress.newBuilder()
                .setPhase(MemberProgress.Phase.AWAITED)
                .setMember(wanted)
                .setLeaderIndex(-1)
                .setMemberIndex(-1)
                .setQuorum(QuorumMessages.message(quorum))
                .setStartCommand(startCommand)
                .setNote(quorum.note().orElse(""))
                .build();
    }

    static MemberProgress of(ChangeProgress progress, Member added) {
        return MemberProgress.newBuilder()
                .setPhase(
                        progress.phase() == ChangeProgress.Phase.CATCHING_UP
                                ? MemberProgress.Phase.CATCHING_UP
                                : MemberProgress.Phase.COMMITTING)
                .setMember(added.toMessage())
                .setLeaderIndex(progress.leaderIndex())
                .setMemberIndex(progress.memberIndex())
                .build();
    }

    /**
     * Returns the progress message for a completed membership change.
     *
     * @param note advice for the operator, or an empty string
     */
    static MemberProgress done(Member added, long index, QuorumChange quorum, String note) {
        return MemberProgress.newBuilder()
                .setPhase(MemberProgress.Phase.DONE)
                .setMember(added.toMessage())
                .setLeaderIndex(index)
                .setMemberIndex(-1)
                .setQuorum(QuorumMessages.message(quorum))
                .setNote(note)
                .build();
    }

    static MemberProgress nothingToDo(Member member, ClusterConfiguration members, MembershipSafetyCheck guard) {
        return MemberProgress.newBuilder()
                .setPhase(MemberProgress.Phase.DONE)
                .setMember(member.toMessage())
                .setLeaderIndex(-1)
                .setMemberIndex(-1)
                .setNothingToDo(true)
                .setQuorum(QuorumMessages.message(QuorumChange.of(members, members, guard::isHealthy)))
                .setNote(
                        members.isVoter(member.id())
                                ? ""
                                : member.name() + " is a non-voter; to promote it: quorumgate member promote "
                                        + member.name())
                .build();
    }
}
