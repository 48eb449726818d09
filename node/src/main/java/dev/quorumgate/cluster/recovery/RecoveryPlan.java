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
 * The content of a possible new cluster, and the data that would be lost.
 *
 * @param surveys all directories, in the given order
 * @param best the directory with the longest log; if several are equally long, the one with the least to skip, then by the name of its node
 * @param configuration the members according to the best directory; if its configuration is damaged, according to the directory with
 *     the latest one
 * @param intact voters whose directory is there and undamaged; if voters are being exchanged, of those before and after the change
 * @param missing voters whose directory is missing or damaged
 */
public record RecoveryPlan(
        List<DirectorySummary> surveys,
        DirectorySummary best,
        ClusterConfiguration configuration,
        List<Member> intact,
        List<Member> missing) {
    /** Creates a plan for one or more directories, each of another node. */
    static RecoveryPlan of(List<DirectorySummary> surveys) throws RefusedForSafetyException {
        requireOneCluster(surveys);
        DirectorySummary best = surveys.stream()
                .max(Comparator.comparing(DirectorySummary::last)
                        .thenComparing(survey -> survey.faults().skipped().size(), Comparator.reverseOrder())
                        .thenComparing(survey -> survey.identity().node(), Comparator.reverseOrder()))
                .orElseThrow(() -> new RefusedForSafetyException("no data directory was given"));
        ClusterConfiguration configuration = best.damage().isEmpty()
                ? best.configuration() // the others may have one that a leader could not commit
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

    /** Returns the last entry that the new cluster would have. */
    public LogPosition last() {
        return best.last();
    }

    /** Returns the number of voters that must have an entry before it is acknowledged. */
    public int majority() {
        return QuorumSafety.majorityOf(configuration.voters().size());
    }

    /**
     * Returns whether no acknowledged entry can be missing. A majority had the entry, so at least one of the intact directories has
     * it if every majority includes one of them. A log that is at least as long as one with an acknowledged entry has that entry
     * as well; elections rely on the same rule.
     */
    public boolean holdsAllAcknowledged() {
        return !configuration.voters().isEmpty() && configuration.isInEachMajority(intactIds());
    }

    /** Returns whether it is sufficient to start the nodes of these directories. */
    public boolean isMajorityHere() {
        return isMajority(startable());
    }

    /** Returns the intact voters that can apply their logs. There are none if they would receive an entry that fails. */
    Set<NodeId> startable() {
        return surveys.stream()
                .filter(survey -> survey.faults().isEmpty() && best.faults().isEmpty())
                .map(survey -> survey.identity().id())
                .filter(intactIds()::contains)
                .collect(Collectors.toSet());
    }

    /** Returns whether these members are a majority of the voters; false if the voters are unknown. */
    boolean isMajority(Set<NodeId> members) {
        return !configuration.voters().isEmpty() && configuration.isMajority(members);
    }

    private Set<NodeId> intactIds() {
        return intact.stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Returns a sentence about the data that would be lost. */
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
