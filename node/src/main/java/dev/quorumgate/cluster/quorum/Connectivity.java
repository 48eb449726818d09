package dev.quorumgate.cluster.quorum;

import com.google.common.collect.Sets;
import dev.quorumgate.storage.directory.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The links between the members, which decide whether a set of voters forms a quorum. This is the only definition:
 * voters form a quorum if the current leader is among them and reaches enough of them, or if they are certain to elect
 * a leader.
 *
 * <p>An election is not certain just because some voter reaches a quorum. A voter rejects a candidate whose log is
 * shorter than its own, and a failing leader may leave the logs in any order.
 */
public record Connectivity(Optional<NodeId> leader, List<BrokenLink> brokenLinks) {
    /** Returns whether these voters keep or elect a leader without any other. */
    public boolean hasQuorum(Set<NodeId> voters, int quorumSize) {
        return leader.filter(id -> voters.contains(id) && countReachable(id, voters) >= quorumSize)
                        .isPresent()
                || isElectionCertain(voters, quorumSize);
    }

    /**
     * Returns the largest number of these voters that may fail, whichever they are, so that the rest form a quorum.
     * Without a quorum, returns minus the number of missing voters, or -1 if only links are missing.
     */
    public int tolerance(Set<NodeId> voters, int quorumSize) {
        int spare = voters.size() - quorumSize;
        for (int failures = 0; failures <= spare && !brokenLinks.isEmpty(); failures++) {
            if (!Sets.combinations(voters, voters.size() - failures).stream()
                    .allMatch(survivors -> hasQuorum(survivors, quorumSize))) {
                return failures - 1;
            }
        }
        return spare;
    }

    /**
     * In the worst case, a voter that reaches no quorum has the longest log, so that it neither wins nor votes for
     * another. If voters remain after all such voters are dropped, the one with the longest log among them wins.
     */
    private boolean isElectionCertain(Set<NodeId> voters, int quorumSize) {
        Set<NodeId> candidates = new HashSet<>(voters);
        candidates.removeIf(id -> countReachable(id, voters) < quorumSize);
        return !candidates.isEmpty() && (candidates.equals(voters) || isElectionCertain(candidates, quorumSize));
    }

    /** Returns how many of the voters, which include {@code from}, that voter can connect to. */
    private long countReachable(NodeId from, Set<NodeId> voters) {
        return voters.size()
                - linksFrom(from).stream()
                        .filter(link -> voters.contains(link.to()))
                        .count();
    }

    /** Returns the broken links that start at a member. */
    public List<BrokenLink> linksFrom(NodeId member) {
        return brokenLinks.stream().filter(link -> link.from().equals(member)).toList();
    }

    public List<String> describeLinksFrom(NodeId member) {
        return linksFrom(member).stream().map(BrokenLink::describe).toList();
    }
}
