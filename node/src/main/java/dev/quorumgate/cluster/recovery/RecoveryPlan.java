package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Describes the cluster that a recovery would create from the surviving data directories, and the data that would be
 * lost.
 *
 * @param summaries the summaries of all directories, in the order given
 * @param bestDirectory the directory with the most up-to-date log; ties are broken by the fewest skipped commands, then
 *     by node name
 * @param configuration the membership in the best directory or, if that directory is corrupt, the latest membership in
 *     any directory
 * @param intactVoters the voters whose directories are present and intact; during a membership change, both old and new
 *     voters count
 * @param missingVoters the voters whose directories are missing or corrupt
 */
public record RecoveryPlan(
        List<DirectorySummary> summaries,
        DirectorySummary bestDirectory,
        ClusterConfiguration configuration,
        List<Member> intactVoters,
        List<Member> missingVoters) {
    /** Creates a plan from one or more directories, each from a different node. */
    static RecoveryPlan of(List<DirectorySummary> summaries) throws RefusedForSafetyException {
        requireOneCluster(summaries);
        DirectorySummary bestDirectory = summaries.stream()
                .max(Comparator.comparing(DirectorySummary::lastEntry)
                        .thenComparing(summary -> summary.faults().skipped().size(), Comparator.reverseOrder())
                        .thenComparing(summary -> summary.identity().node(), Comparator.reverseOrder()))
                .orElseThrow(() -> new RefusedForSafetyException("no data directory was given"));
        ClusterConfiguration configuration = bestDirectory.problems().isEmpty()
                ? bestDirectory.configuration() // other logs may end with an uncommitted configuration
                : summaries.stream()
                        .map(DirectorySummary::configuration)
                        .max(Comparator.comparingLong(ClusterConfiguration::index))
                        .orElse(ClusterConfiguration.NONE);
        Set<NodeId> intactNodeIds = summaries.stream()
                .filter(summary -> summary.problems().isEmpty())
                .map(summary -> summary.identity().id())
                .collect(Collectors.toCollection(TreeSet::new));
        return new RecoveryPlan(
                List.copyOf(summaries),
                bestDirectory,
                configuration,
                configuration.allVoters().stream()
                        .filter(voter -> intactNodeIds.contains(voter.id()))
                        .toList(),
                configuration.allVoters().stream()
                        .filter(voter -> !intactNodeIds.contains(voter.id()))
                        .toList());
    }

    private static void requireOneCluster(List<DirectorySummary> summaries) throws RefusedForSafetyException {
        List<String> clusters = summaries.stream()
                .map(summary -> summary.identity().clusterId())
                .distinct()
                .toList();
        if (clusters.size() > 1) {
            throw new RefusedForSafetyException("the directories belong to different clusters: "
                    + summaries.stream()
                            .map(summary -> "'" + summary.directory() + "' to "
                                    + summary.identity().clusterId())
                            .collect(Collectors.joining(", "))
                    + "; use those of one cluster");
        }
    }

    /** Returns the position of the last log entry that the new cluster would have. */
    public LogPosition lastEntry() {
        return bestDirectory.lastEntry();
    }

    /** Returns the number of voters that must have an entry before it is acknowledged. */
    public int quorumSize() {
        return QuorumSafety.quorumSizeOf(configuration.voters().size());
    }

    /**
     * Returns whether the recovery is guaranteed to keep every acknowledged entry. A quorum stored each such entry, so
     * this holds if every possible quorum includes an intact directory. As in Raft elections, the most up-to-date log
     * then contains all acknowledged entries.
     */
    public boolean hasAllAcknowledgedEntries() {
        return !configuration.voters().isEmpty() && configuration.intersectsEveryQuorum(intactVoterIds());
    }

    /** Returns whether starting the nodes of the given directories would restore the quorum without a recovery. */
    public boolean hasStartableQuorum() {
        return isQuorum(startableVoters());
    }

    /**
     * Returns the intact voters that can apply their logs. The set is empty if the most up-to-date log has a failing
     * entry, which all voters would receive.
     */
    Set<NodeId> startableVoters() {
        return summaries.stream()
                .filter(summary ->
                        summary.faults().isEmpty() && bestDirectory.faults().isEmpty())
                .map(summary -> summary.identity().id())
                .filter(intactVoterIds()::contains)
                .collect(Collectors.toSet());
    }

    /** Returns whether the given members form a quorum, or false if the voters are unknown. */
    boolean isQuorum(Set<NodeId> members) {
        return !configuration.voters().isEmpty() && configuration.isQuorum(members);
    }

    private Set<NodeId> intactVoterIds() {
        return intactVoters.stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Returns a human-readable description of the data that the recovery would lose. */
    public String describeDataLoss() {
        int skipped = bestDirectory.faults().skipped().size();
        return skipped == 0
                ? describeLostEntries()
                : "the commands that cannot be applied (" + skipped + " listed as skipped); apart from that, "
                        + describeLostEntries();
    }

    private String describeLostEntries() {
        if (configuration.voters().isEmpty()) {
            return "it is unknown what is missing: no directory has a list of the members";
        }
        if (hasStartableQuorum()) {
            return "nothing that was acknowledged: a majority of the voters is here";
        }
        String missingNames = missingVoters.stream().map(Member::name).collect(Collectors.joining(", "));
        return hasAllAcknowledgedEntries()
                ? "nothing that was acknowledged: every majority of the voters includes one of these directories"
                : "any entries that only " + missingNames + " had after entry "
                        + lastEntry().index() + "; it is unknown how much, if anything";
    }
}
