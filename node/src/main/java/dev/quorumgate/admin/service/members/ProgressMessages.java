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
    static MemberProgress buildWaitingForNode(MemberAddress requested, String startCommand, QuorumChange quorum) {
        return MemberProgress.newBuilder()
                .setPhase(MemberProgress.Phase.AWAITED)
                .setMember(requested)
                .setLeaderIndex(-1)
                .setMemberIndex(-1)
                .setQuorum(QuorumMessages.toProto(quorum))
                .setStartCommand(startCommand)
                .setNote(quorum.voterCountHint().orElse(""))
                .build();
    }

    static MemberProgress of(ChangeProgress progress, Member added) {
        return MemberProgress.newBuilder()
                .setPhase(
                        progress.phase() == ChangeProgress.Phase.CATCHING_UP
                                ? MemberProgress.Phase.CATCHING_UP
                                : MemberProgress.Phase.COMMITTING)
                .setMember(added.toProto())
                .setLeaderIndex(progress.leaderIndex())
                .setMemberIndex(progress.memberIndex())
                .build();
    }

    /**
     * Returns the progress message for a completed membership change.
     *
     * @param note advice for the operator, or an empty string
     */
    static MemberProgress buildCompleted(Member added, long index, QuorumChange quorum, String note) {
        return MemberProgress.newBuilder()
                .setPhase(MemberProgress.Phase.DONE)
                .setMember(added.toProto())
                .setLeaderIndex(index)
                .setMemberIndex(-1)
                .setQuorum(QuorumMessages.toProto(quorum))
                .setNote(note)
                .build();
    }

    static MemberProgress buildNothingToDo(
            Member member, ClusterConfiguration members, MembershipSafetyCheck safetyCheck) {
        return MemberProgress.newBuilder()
                .setPhase(MemberProgress.Phase.DONE)
                .setMember(member.toProto())
                .setLeaderIndex(-1)
                .setMemberIndex(-1)
                .setNothingToDo(true)
                .setQuorum(QuorumMessages.toProto(safetyCheck.previewChange(members, members)))
                .setNote(
                        members.isVoter(member.id())
                                ? ""
                                : member.name() + " is a non-voter; to promote it: quorumgate member promote "
                                        + member.name())
                .build();
    }
}
