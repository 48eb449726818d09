package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The cluster membership as of a Raft log entry. The lists are sorted by ID, and no name is both a voter and a
 * non-voter.
 *
 * @param index the index of the configuration entry, or -1 before the first such entry
 * @param nonVoters the members that receive the log but do not vote
 * @param formerVoters the previous voters during a membership change (joint consensus), a majority of whom must also
 *     agree; otherwise empty
 */
public record ClusterConfiguration(long index, List<Member> voters, List<Member> nonVoters, List<Member> formerVoters) {
    /** The placeholder for a node that does not know the cluster membership yet. */
    public static final ClusterConfiguration NONE = new ClusterConfiguration(-1, List.of(), List.of());

    public ClusterConfiguration {
        voters = sortById(voters);
        nonVoters = sortById(nonVoters);
        formerVoters = sortById(formerVoters);
    }

    /** Creates a configuration with no membership change in progress. */
    public ClusterConfiguration(long index, List<Member> voters, List<Member> nonVoters) {
        this(index, voters, nonVoters, List.of());
    }

    public List<Member> allMembers() {
        return Stream.concat(voters.stream(), nonVoters.stream())
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    public Optional<Member> findByName(String name) {
        return allMembers().stream()
                .filter(member -> member.name().equals(name))
                .findFirst();
    }

    /** Returns the current voters and, during a membership change, the previous voters. */
    public List<Member> allVoters() {
        return Stream.concat(voters.stream(), formerVoters.stream())
                .distinct()
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    /** Returns whether a cluster has enough members to tolerate a failure, but too few voters. */
    public static boolean hasTooFewVoters(int voters, int members) {
        return voters < 3 && members >= 3;
    }

    /**
     * Returns whether the given members form a quorum, which during a membership change requires a majority of both
     * voter sets.
     */
    public boolean isQuorum(Set<NodeId> members) {
        return countVotersAmong(voters, members) >= quorumSize(voters)
                && (formerVoters.isEmpty() || countVotersAmong(formerVoters, members) >= quorumSize(formerVoters));
    }

    /** Returns whether every possible quorum includes at least one of the given members. */
    public boolean intersectsEveryQuorum(Set<NodeId> members) {
        return countVotersAmong(voters, members) > voters.size() - quorumSize(voters)
                && (formerVoters.isEmpty()
                        || countVotersAmong(formerVoters, members) > formerVoters.size() - quorumSize(formerVoters));
    }

    private static int quorumSize(List<Member> voters) {
        return QuorumSafety.quorumSizeOf(voters.size());
    }

    public static long countVotersAmong(List<Member> voters, Set<NodeId> members) {
        return voters.stream().filter(voter -> members.contains(voter.id())).count();
    }

    public boolean hasMember(NodeId id) {
        return allMembers().stream().anyMatch(member -> member.id().equals(id));
    }

    public boolean isVoter(NodeId id) {
        return voters.stream().anyMatch(voter -> voter.id().equals(id));
    }

    /** Returns the number of members that are voters in only one of the two configurations. */
    public int countChangedVoters(ClusterConfiguration other) {
        return (int) (voters.stream()
                        .filter(voter -> !other.isVoter(voter.id()))
                        .count()
                + other.voters.stream().filter(voter -> !isVoter(voter.id())).count());
    }

    public ClusterConfiguration withNonVoter(Member added) {
        return new ClusterConfiguration(index, voters, copyWith(nonVoters, added));
    }

    public ClusterConfiguration withVoter(Member added) {
        return new ClusterConfiguration(index, copyWith(voters, added), nonVoters);
    }

    /** Returns a copy in which the given non-voter is a voter. */
    public ClusterConfiguration withMemberPromoted(Member member) {
        return new ClusterConfiguration(index, copyWith(voters, member), copyWithout(nonVoters, member));
    }

    public ClusterConfiguration withoutMember(Member removed) {
        return new ClusterConfiguration(index, copyWithout(voters, removed), copyWithout(nonVoters, removed));
    }

    /** Returns a copy with one member replaced. The new member is a voter if the removed member was. */
    public ClusterConfiguration withMemberReplaced(Member removed, Member added) {
        ClusterConfiguration remaining = withoutMember(removed);
        return isVoter(removed.id()) ? remaining.withVoter(added) : remaining.withNonVoter(added);
    }

    private static List<Member> sortById(List<Member> members) {
        return members.stream().sorted(Comparator.comparing(Member::id)).toList();
    }

    private static List<Member> copyWith(List<Member> members, Member member) {
        List<Member> copy = new ArrayList<>(members);
        copy.add(member);
        return copy;
    }

    private static List<Member> copyWithout(List<Member> members, Member member) {
        return members.stream().filter(each -> !each.id().equals(member.id())).toList();
    }
}
