package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Describes whether this node is impaired, and whether it has fenced itself as a result. The manual calls self-fencing
 * stepping aside.
 *
 * @param impairment the node's fault, or empty if the node is healthy
 * @param isFenced true if the node only replicates, and neither leads nor votes, because the other voters form a
 *     healthy quorum
 * @param unreachable the members whose admin port this node cannot connect to
 * @param raftUnreachable the running members whose Raft port this node cannot connect to
 * @param diskWait how long a write has waited for the disk so far
 * @param syncLatency the greater of the disk wait and the latency of recent writes
 * @param quorumSyncLatency the fsync latency of the slowest other voter that an election needs
 */
public record FencingState(
        Optional<Impairment> impairment,
        boolean isFenced,
        Set<NodeId> unreachable,
        Set<NodeId> raftUnreachable,
        Duration diskWait,
        Duration syncLatency,
        Duration quorumSyncLatency) {
    /**
     * Part of the error that a fenced node returns. Other members, of any version, recognize the error by this text.
     */
    public static final String OUT_OF_SERVICE = "has taken itself out of service";

    public static final FencingState HEALTHY =
            new FencingState(Optional.empty(), false, Set.of(), Set.of(), Duration.ZERO, Duration.ZERO, Duration.ZERO);

    /**
     * A fault that prevents a node from working normally as a cluster member.
     *
     * @param cause a description for messages that refers to the node as "it", such as "its certificate expired"
     * @param canForward true if the node can still forward pushes to other members in time
     */
    public record Impairment(String cause, boolean canForward) {
        public static Impairment withPushForwarding(String cause) {
            return new Impairment(cause, true);
        }

        public static Impairment withoutPushForwarding(String cause) {
            return new Impairment(cause, false);
        }
    }

    public Optional<String> cause() {
        return impairment.map(Impairment::cause);
    }

    /** Returns why this node is not ready and rejects reads, or empty if it is not fenced. */
    public Optional<String> fencingReason() {
        return isFenced ? cause().map(cause -> "this node " + OUT_OF_SERVICE + ", because " + cause) : Optional.empty();
    }

    /**
     * Returns why this node rejects pushes, or empty unless it is fenced and cannot forward them. Unlike a timeout, a
     * fast rejection lets a load balancer retry on another node.
     */
    public Optional<String> pushRejectionReason() {
        return impairment.filter(each -> !each.canForward).flatMap(ignored -> fencingReason());
    }
}
