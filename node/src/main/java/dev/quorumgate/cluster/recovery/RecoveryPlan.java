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
 * @param surveys the summaries of all directories, in the order given
 * @param best the directory with the most up-to-date log; ties are broken by the fewest skipped commands, then by node
 *     name
 * @param configuration the membership in the best directory or, if that directory is corrupt, the latest membership in
 *     any directory
 * @param intact the voters whose directories are present and intact; during a membership change, both old and new
 *     voters count
 * @param missing the voters whose directories are missing or corrupt
 */
public record RecoveryPlan(
        List<DirectorySummary> surveys,
        DirectorySummary best,
        ClusterConfiguration configuration,
        List<Member> intact,
        List<Member> missing) {
    /** Creates a plan from one or more directories, each from a different node. */
    static RecoveryPlan of(List<DirectorySummary> surveys) throws RefusedForSafetyException {
        requireOneCluster(surveys);
        DirectorySummary best = surveys.stream()
                .max(Comparator.comparing(DirectorySummary::last)
                        .thenComparing(survey -> survey.faults().skipped().size(), Comparator.reverseOrder())
                        .thenComparing(survey -> survey.identity().node(), Comparator.reverseOrder()))
                .orElseThrow(() -> new RefusedForSafetyException("no data directory was given"));
        ClusterConfiguration configuration = best.damage().isEmpty()
                ? best.configuration() // other logs may end with an uncommitted configuration
                : surveys.stream()
                        .map(DirectorySummary::configuration)
                        .max(Comparator.comparingLong(ClusterConfiguration::index))
                        .orElse(ClusterConfiguration.NONE);
        Set<NodeId> healthy = surveys.stream()
                .filter(survey -> survey.damage().isEmpty())
                .map(survey -> survey.identity().id())
                .collect(Collectors.toCollection(TreeSet::new));
        return new RecoveryPlan(
                List.copyOf(surveys),
                best,
                configuration,
                configuration.allVoters().stream()
                        .filter(voter -> healthy.contains(voter.id()))
                        .toList(),
                configuration.allVoters().stream()
                        .filter(voter -> !healthy.contains(voter.id()))
                        .toList());
    }

    private static void requireOneCluster(List<DirectorySummary> surveys) throws RefusedForSafetyException {
        List<String> clusters = surveys.stream()
                .map(survey -> survey.identity().clusterId())
                .distinct()
                .toList();
        if (clusters.size() > 1) {
            throw new RefusedForSafetyException("the directories belong to different clusters: "
                    + surveys.stream()
                            .map(survey -> "'" + survey.directory() + "' to "
                                    + survey.identity().clusterId())
                            .collect(Collectors.joining(", "))
                    + "; use those of one cluster");
        }
    }

    /** Returns the position of the last log entry that the new cluster would have. */
    public LogPosition last() {
        return best.last();
    }

    /** Returns the number of voters that must have an entry before it is acknowledged. */
    public int majority() {
        return QuorumSafety.majorityOf(configuration.voters().size());
    }

    /**
     * Returns whether the recovery is guaranteed to keep every acknowledged entry. A quorum stored each such entry, so
     * this holds if every possible quorum includes an intact directory. As in Raft elections, the most up-to-date log
     * then contains all acknowledged entries.
     */
    public boolean holdsAllAcknowledged() {
        return !configuration.voters().isEmpty() && configuration.isInEachMajority(intactIds());
    }

    /** Returns whether starting the nodes of the given directories would restore the quorum without a recovery. */
    public boolean isMajorityHere() {
        return isMajority(startable());
    }

    /**
     * Returns the intact voters that can apply their logs. The set is empty if the most up-to-date log has a failing
     * entry, which all voters would receive.
     */
    Set<NodeId> startable() {
        return surveys.stream()
                .filter(survey -> survey.faults().isEmpty() && best.faults().isEmpty())
                .map(survey -> survey.identity().id())
                .filter(intactIds()::contains)
                .collect(Collectors.toSet());
    }

    /** Returns whether the given members form a quorum, or false if the voters are unknown. */
    boolean isMajority(Set<NodeId> members) {
        return !configuration.voters().isEmpty() && configuration.isMajority(members);
    }

    private Set<NodeId> intactIds() {
        return intact.stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Returns a human-readable description of the data that the recovery would lose. */
    public String loss() {
        int skipped = best.faults().skipped().size();
        return skipped == 0
                ? lossOfEntries()
                : "the commands that cannot be applied (" + skipped + " listed as skipped); apart from that, "
                        + lossOfEntries();
    }

    private String lossOfEntries() {
        if (configuration.voters().isEmpty()) {
            return "it is unknown what is missing: no directory has a list of the members";
        }
        if (isMajorityHere()) {
            return "nothing that was acknowledged: a majority of the voters is here";
        }
        String others = missing.stream().map(Member::name).collect(Collectors.joining(", "));
        return holdsAllAcknowledged()
                ? "nothing that was acknowledged: every majority of the voters includes one of these directories"
                : "any entries that only " + others + " had after entry " + last().index()
                        + "; it is unknown how much, if anything";
    }
}
