package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership if this node is drained, or if another voter reaches a member that this node does not reach, because only the link
 * between the two is broken. Used only by the thread of {@link LeaderRound}.
 */
final class DrainedLeaderTransfer {
    private static final Logger logger = LoggerFactory.getLogger(DrainedLeaderTransfer.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The pause after a failed transfer, which is doubled each time: nothing can be stored during a transfer. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final int DOUBLINGS_MAX = 5;

    /** The minimum time before leadership moves to a node that reaches more members. Otherwise it could move back and forth, if each of two nodes reaches a member that the other one does not. */
    private static final Duration BRIDGE_PAUSE = Duration.ofSeconds(20);

    private final ClusterPeers peers;
    private final Leaderless leaderless;
    private final LongSupplier nanos;
    private final Executor thread;
    private boolean isUnderWay;
    private int failures;
    private long nextNanos;
    private long leadsSinceNanos;

    /**
     * @param leaderless members that have asked this node because they have no leader
     */
    DrainedLeaderTransfer(ClusterPeers peers, Leaderless leaderless, LongSupplier nanos, Executor thread) {
        this.nanos = nanos;
        this.nextNanos = nanos.getAsLong();
        this.peers = peers;
        this.leaderless = leaderless;
        this.thread = thread;
    }

    /**
     * Transfers leadership, if necessary, to a voter that is ready. Without one this node continues to lead.
     *
     * @param voters current reports of the other voters
     */
    void check(Collection<NodeReport> voters) {
        if (isUnderWay || nextNanos - nanos.getAsLong() > 0) {
            return;
        }
        Set<NodeId> answering = voters.stream().map(voter -> voter.self().id()).collect(Collectors.toSet());
        voters.stream()
                .filter(voter -> peers.isDrained() || reachesMore(voter, answering))
                .filter(voter -> voter.isReady() && voter.impairedBecause().isEmpty())
                .max(Comparator.comparing((NodeReport voter) -> !voter.has(Alarm.Kind.NOSPACE))
                        .thenComparing(NodeReport::appliedIndex))
                .ifPresent(this::transferTo);
    }

    /**
     * Whether a voter hears from another one that has no leader and that this node does not hear from. A member that can
     * reach this node, but cannot be reached, would not benefit from another leader.
     */
    private boolean reachesMore(NodeReport voter, Set<NodeId> answering) {
        return nanos.getAsLong() - leadsSinceNanos > BRIDGE_PAUSE.toNanos()
                && voter.leaderless().stream()
                        .anyMatch(other -> !answering.contains(other)
                                && !leaderless.all().contains(other)
                                && peers.voters().stream()
                                        .anyMatch(each -> each.id().equals(other)));
    }

    /** Called when this node becomes the leader or stops leading. */
    void begin() {
        leadsSinceNanos = nanos.getAsLong();
    }

    private void transferTo(NodeReport next) {
        isUnderWay = true;
        String why = peers.isDrained()
                ? "transferring leadership"
                : "transferring leadership to a node that reaches more members";
        Futures.whenDone(
                peers.transferLeadership(next.self().id(), TIMEOUT),
                (done, failure) -> thread.execute(() -> {
                    isUnderWay = false;
                    failures = failure == null ? 0 : Math.min(failures + 1, DOUBLINGS_MAX);
                    nextNanos = nanos.getAsLong()
                            + (failure == null
                                    ? 0
                                    : PAUSE.multipliedBy(1L << (failures - 1)).toNanos());
                    logger.atInfo()
                            .addKeyValue("to", next.self().name())
                            .addKeyValue("result", failure == null ? "done" : Futures.cause(failure))
                            .log(why);
                }));
    }
}
