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
        voters = sorted(voters);
        nonVoters = sorted(nonVoters);
        formerVoters = sorted(formerVoters);
    }

    /** Creates a configuration with no membership change in progress. */
    public ClusterConfiguration(long index, List<Member> voters, List<Member> nonVoters) {
        this(index, voters, nonVoters, List.of());
    }

    public List<Member> all() {
        return Stream.concat(voters.stream(), nonVoters.stream())
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    public Optional<Member> named(String name) {
        return all().stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** Returns the current voters and, during a membership change, the previous voters. */
    public List<Member> allVoters() {
        return Stream.concat(voters.stream(), formerVoters.stream())
                .distinct()
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    /** Returns whether a cluster has enough members to tolerate a failure, but too few voters. */
    public static boolean lacksVotes(int voters, int members) {
        return voters < 3 && members >= 3;
    }

    /**
     * Returns whether the given members form a quorum, which during a membership change requires a majority of both
     * voter sets.
     */
    public boolean isMajority(Set<NodeId> members) {
        return count(voters, members) >= majority(voters)
                && (formerVoters.isEmpty() || count(formerVoters, members) >= majority(formerVoters));
    }

    /** Returns whether every possible quorum includes at least one of the given members. */
    public boolean isInEachMajority(Set<NodeId> members) {
        return count(voters, members) > voters.size() - majority(voters)
                && (formerVoters.isEmpty()
                        || count(formerVoters, members) > formerVoters.size() - majority(formerVoters));
    }

    private static int majority(List<Member> voters) {
        return QuorumSafety.majorityOf(voters.size());
    }

    private static long count(List<Member> voters, Set<NodeId> members) {
        return voters.stream().filter(voter -> members.contains(voter.id())).count();
    }

    public boolean has(NodeId id) {
        return all().stream().anyMatch(member -> member.id().equals(id));
    }

    public boolean isVoter(NodeId id) {
        return voters.stream().anyMatch(voter -> voter.id().equals(id));
    }

    /** Returns the number of members that are voters in only one of the two configurations. */
    public int votersThatDiffer(ClusterConfiguration other) {
        return (int) (voters.stream()
                        .filter(voter -> !other.isVoter(voter.id()))
                        .count()
                + other.voters.stream().filter(voter -> !isVoter(voter.id())).count());
    }

    public ClusterConfiguration adding(Member added) {
        return new ClusterConfiguration(index, voters, plus(nonVoters, added));
    }

    public ClusterConfiguration addingVoter(Member added) {
        return new ClusterConfiguration(index, plus(voters, added), nonVoters);
    }

    /** Returns a copy in which the given non-voter is a voter. */
    public ClusterConfiguration promoting(Member member) {
        return new ClusterConfiguration(index, plus(voters, member), minus(nonVoters, member));
    }

    public ClusterConfiguration without(Member removed) {
        return new ClusterConfiguration(index, minus(voters, removed), minus(nonVoters, removed));
    }

    /** Returns a copy with one member replaced. The new member is a voter if the removed member was. */
    public ClusterConfiguration replacing(Member removed, Member added) {
        ClusterConfiguration rest = without(removed);
        return isVoter(removed.id()) ? rest.addingVoter(added) : rest.adding(added);
    }

    private static List<Member> sorted(List<Member> members) {
        return members.stream().sorted(Comparator.comparing(Member::id)).toList();
    }

    private static List<Member> plus(List<Member> members, Member one) {
        List<Member> more = new ArrayList<>(members);
        more.add(one);
        return more;
    }

    private static List<Member> minus(List<Member> members, Member one) {
        return members.stream().filter(each -> !each.id().equals(one.id())).toList();
    }
}
