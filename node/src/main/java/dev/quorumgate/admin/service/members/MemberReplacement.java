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
 * @param votes true if the old member was a voter
 */
record MemberReplacement(Optional<Member> oldMember, Member newMember, boolean votes) {
    /** Returns the configuration after the next step, or empty if the replacement is complete. */
    Optional<ClusterConfiguration> next(ClusterConfiguration now, Predicate<NodeId> isHealthy) {
        boolean isIn = now.has(newMember.id());
        boolean mustVote = votes && !now.isVoter(newMember.id());
        Optional<Member> old = oldMember.filter(member -> now.has(member.id()));
        if (old.isEmpty()) {
            if (!isIn) {
return Optional.of(withNewMember(now));
}
return mustVote ? Optional.of(now.promoting(newMember)) : Optional.empty();
        }
        if (isIn) {
            return Optional.of(
                    mustVote && isHealthy.test(old.get().id()) ? now.promoting(newMember) : now.without(old.get()));
        }
        if (!votes) {
            return Optional.of(now.replacing(old.get(), newMember));
        }
        return Optional.of(removesOldFirst() ? now.without(old.get()) : now.adding(newMember));
    }

    /** Returns whether the old member must be removed before the new member is added, regardless of its health. */
    boolean removesOldFirst() {
        return votes
                && oldMember.filter(old -> old.name().equals(newMember.name())).isPresent();
    }

    /** Returns the configuration after the last step of the replacement. */
    ClusterConfiguration target(ClusterConfiguration now) {
        ClusterConfiguration rest = oldMember.map(now::without).orElse(now).without(newMember);
        return now.isVoter(newMember.id()) ? rest.addingVoter(newMember) : withNewMember(rest);
    }

    private ClusterConfiguration withNewMember(ClusterConfiguration rest) {
        return votes ? rest.addingVoter(newMember) : rest.adding(newMember);
    }
}
