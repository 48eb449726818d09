package dev.quorumgate.admin.service.members;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The steps that replace a member by another one. Each step changes at most one voter. Any leader can continue at any step, because the
 * configuration alone determines the remaining ones.
 *
 * <ul>
 *   <li>The new member first receives the log without a vote. If that fails, nothing is lost.
 *   <li>If the old member works, it is removed last. So the cluster always tolerates as many failures as before.
 *   <li>If the old member does not work, it is removed before the new one gets a vote. With both of them as voters, the cluster would need
 *       the new one.
 *   <li>If both have the same name, the old one is always removed first, because members are known by their names. The new one then gets a
 *       vote at once, because a member that has moved with its data cannot take part without one.
 * </ul>
 *
 * @param oldMember the old member; empty if it was already removed
 * @param votes whether the old member had a vote
 */
record MemberReplacement(Optional<Member> oldMember, Member newMember, boolean votes) {
    /** The next configuration; empty if there is nothing left to do. */
    Optional<ClusterConfiguration> next(ClusterConfiguration now, Predicate<NodeId> isHealthy) {
        boolean isIn = now.has(newMember.id());
        boolean mustVote = votes && !now.isVoter(newMember.id());
        Optional<Member> old = oldMember.filter(member -> now.has(member.id()));
        if (old.isEmpty()) {
            return isIn && !mustVote
                    ? Optional.empty()
                    : Optional.of(isIn ? now.promoting(newMember) : withNewMember(now));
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

    /** Whether the old member is removed before the new one is added, whatever its state. */
    boolean removesOldFirst() {
        return votes
                && oldMember.filter(old -> old.name().equals(newMember.name())).isPresent();
    }

    /** The final configuration. */
    ClusterConfiguration target(ClusterConfiguration now) {
        ClusterConfiguration rest = oldMember.map(now::without).orElse(now).without(newMember);
        return now.isVoter(newMember.id()) ? rest.addingVoter(newMember) : withNewMember(rest);
    }

    private ClusterConfiguration withNewMember(ClusterConfiguration rest) {
        return votes ? rest.addingVoter(newMember) : rest.adding(newMember);
    }
}
