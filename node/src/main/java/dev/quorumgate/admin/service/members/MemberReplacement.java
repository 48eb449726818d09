package dev.quorumgate.admin.service.members;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Plans the configuration changes that replace one member with another. Each step changes at most one voter. Any leader
 * can resume the replacement, because the current configuration determines the remaining steps.
 *
 * <ul>
 *   <li>The new member first catches up as a non-voter. If that fails, nothing is lost.
 *   <li>A healthy old member is removed last, so that fault tolerance never drops.
 *   <li>An unhealthy old member is removed before the new member is promoted. If both were voters, the quorum would
 *       depend on the new member.
 *   <li>If both have the same name, the old member is always removed first, because names identify members. The new
 *       member is then added directly as a voter, because a member that has moved with its data cannot be a non-voter.
 * </ul>
 *
 * @param oldMember the member to replace, or empty if it has already been removed
 * @param replacesVoter true if the old member was a voter
 */
record MemberReplacement(Optional<Member> oldMember, Member newMember, boolean replacesVoter) {
    /** Returns the configuration after the next step, or empty if the replacement is complete. */
    Optional<ClusterConfiguration> nextConfiguration(ClusterConfiguration current, Predicate<NodeId> isHealthy) {
        boolean isAdded = current.hasMember(newMember.id());
        boolean needsPromotion = replacesVoter && !current.isVoter(newMember.id());
        Optional<Member> old = oldMember.filter(member -> current.hasMember(member.id()));
        if (old.isEmpty()) {
            if (!isAdded) {
                return Optional.of(withNewMember(current));
            }
            return needsPromotion ? Optional.of(current.withMemberPromoted(newMember)) : Optional.empty();
        }
        if (isAdded) {
            return Optional.of(
                    needsPromotion && isHealthy.test(old.get().id())
                            ? current.withMemberPromoted(newMember)
                            : current.withoutMember(old.get()));
        }
        if (!replacesVoter) {
            return Optional.of(current.withMemberReplaced(old.get(), newMember));
        }
        return Optional.of(
                mustRemoveOldMemberFirst() ? current.withoutMember(old.get()) : current.withNonVoter(newMember));
    }

    /** Returns whether the old member must be removed before the new member is added, regardless of its health. */
    boolean mustRemoveOldMemberFirst() {
        return replacesVoter
                && oldMember.filter(old -> old.name().equals(newMember.name())).isPresent();
    }

    /** Returns the configuration after the last step of the replacement. */
    ClusterConfiguration finalConfiguration(ClusterConfiguration current) {
        ClusterConfiguration otherMembers =
                oldMember.map(current::withoutMember).orElse(current).withoutMember(newMember);
        return current.isVoter(newMember.id()) ? otherMembers.withVoter(newMember) : withNewMember(otherMembers);
    }

    private ClusterConfiguration withNewMember(ClusterConfiguration otherMembers) {
        return replacesVoter ? otherMembers.withVoter(newMember) : otherMembers.withNonVoter(newMember);
    }
}
