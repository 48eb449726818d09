package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The members of the cluster, as of an entry in the log. The lists are sorted by id. No name is in more than one of the first two.
 *
 * @param index of the log entry; -1 before there is one
 * @param nonVoters members that receive the log and have no vote
 * @param formerVoters while the voters are being changed, those from before the change, because a majority of them has to agree too;
 *     otherwise empty
 */
public record ClusterConfiguration(long index, List<Member> voters, List<Member> nonVoters, List<Member> formerVoters) {
    /** The configuration of a node that does not know one. */
    public static final ClusterConfiguration NONE = new ClusterConfiguration(-1, List.of(), List.of());

    public ClusterConfiguration {
        voters = sorted(voters);
        nonVoters = sorted(nonVoters);
        formerVoters = sorted(formerVoters);
    }

    /** A configuration whose voters are not being changed. */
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

    /** The voters and the former voters. */
    public List<Member> allVoters() {
        return Stream.concat(voters.stream(), formerVoters.stream())
                .distinct()
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    /** Whether a cluster has enough members to tolerate a failure, but too few of them vote. */
    public static boolean lacksVotes(int voters, int members) {
        return voters < 3 && members >= 3;
    }

    /** Whether these members are a majority of all voters. */
    public boolean isMajority(Set<NodeId> members) {
        return count(voters, members) >= majority(voters)
                && (formerVoters.isEmpty() || count(formerVoters, members) >= majority(formerVoters));
    }

    /** Whether there is no majority without any of these members. */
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

    /** The number of members that vote in only one of the two configurations. */
    public int votersThatDiffer(ClusterConfiguration other) {
        return (int) (voters.stream()
                        .filter(voter -> !other.isVoter(voter.id()))
                        .count()
                + other.voters.stream().filter(voter -> !isVoter(voter.id())).count());
    }

    /** Adds a member without a vote. */
    public ClusterConfiguration adding(Member added) {
        return new ClusterConfiguration(index, voters, plus(nonVoters, added));
    }

    /** Adds a member with a vote. */
    public ClusterConfiguration addingVoter(Member added) {
        return new ClusterConfiguration(index, plus(voters, added), nonVoters);
    }

    /** Gives one of the non-voters a vote. */
    public ClusterConfiguration promoting(Member member) {
        return new ClusterConfiguration(index, plus(voters, member), minus(nonVoters, member));
    }

    public ClusterConfiguration without(Member removed) {
        return new ClusterConfiguration(index, minus(voters, removed), minus(nonVoters, removed));
    }

    /** Replaces a member. The new one votes if the old one did. */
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
