package dev.quorumgate.cluster.model;

import dev.quorumgate.cluster.quorum.Connectivity;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Orders the voters that could succeed a leader. Every leadership transfer without a named target uses this order. The
 * caller decides which voters are acceptable at all: a leader that is stopping takes any, and an operator's request
 * only a healthy one.
 */
public final class SuccessorRanking {
    private SuccessorRanking() {}

    /**
     * Returns the other voters, best first. A voter's condition comes first, and then its replication lag, because
     * writes pause until the successor has the whole log.
     *
     * @param followers the leader's current replication status, which is newer than the reports
     */
    public static List<NodeId> rank(ClusterView view, NodeId leader, List<Follower> followers) {
        Connectivity connectivity = view.connectivity();
        Comparator<NodeId> bestFirst = Comparator.comparing((NodeId id) -> !view.isReplicating(id))
                .thenComparing(prefer(view, report -> report.impairmentReason().isEmpty()))
                .thenComparing(prefer(view, NodeReport::isReady))
                .thenComparing(id -> connectivity.linksFrom(id).size())
                .thenComparing(prefer(view, report -> !report.hasAlarm(Alarm.Kind.NOSPACE)))
                .thenComparing(prefer(view, report -> !report.hasAlarm(Alarm.Kind.CORRUPT)))
                .thenComparing(id -> NodeReport.findFollower(followers, id)
                        .flatMap(NodeReport::lagOf)
                        .orElse(Long.MAX_VALUE))
                .thenComparing(id -> NodeReport.findFollower(followers, id)
                        .map(Follower::getSilenceMillis)
                        .orElse(Long.MAX_VALUE));
        return view.configuration().voters().stream()
                .map(Member::id)
                .filter(id -> !id.equals(leader))
                .sorted(bestFirst)
                .toList();
    }

    private static Comparator<NodeId> prefer(ClusterView view, Predicate<NodeReport> condition) {
        return Comparator.comparing(id -> view.reportOf(id).filter(condition).isEmpty());
    }
}
