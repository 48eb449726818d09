package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Whether this node can do its part, and whether it has stepped aside because it cannot.
 *
 * @param impairment why it cannot; empty if it can
 * @param isAside whether it only replicates, and neither leads nor votes, because the others are a healthy majority
 * @param unreachable the members to which it cannot connect
 * @param diskWait how long a write has waited for the disk so far
 * @param syncLatency the same, or the time of recent writes if that is longer
 * @param quorumSyncLatency the fsync latency of the slowest other voter that an election needs
 */
public record FencingState(
        Optional<Impairment> impairment,
        boolean isAside,
        Set<NodeId> unreachable,
        Duration diskWait,
        Duration syncLatency,
        Duration quorumSyncLatency) {
    /** Part of the error that a fenced node returns. Other members, of any version, recognize the error by this text. */
    public static final String OUT_OF_SERVICE = "has taken itself out of service";

    public static final FencingState FULL =
            new FencingState(Optional.empty(), false, Set.of(), Duration.ZERO, Duration.ZERO, Duration.ZERO);

    /**
     * A reason why a node cannot do its part.
     *
     * @param cause a sentence about "it"
     * @param canForward whether the node can still pass pushes on to the others in good time
     */
    public record Impairment(String cause, boolean canForward) {
        public static Impairment forwardingPushes(String cause) {
            return new Impairment(cause, true);
        }

        public static Impairment refusingPushes(String cause) {
            return new Impairment(cause, false);
        }
    }

    public Optional<String> cause() {
        return impairment.map(Impairment::cause);
    }

    /** Why this node is not ready and refuses reads; empty unless it has stepped aside. */
    public Optional<String> asideBecause() {
        return isAside ? cause().map(cause -> "this node " + OUT_OF_SERVICE + ", because " + cause) : Optional.empty();
    }

    /** A quick refusal lets a load balancer repeat the push on another node, which a timeout would not. */
    public Optional<String> refusesPushesBecause() {
        return impairment.filter(each -> !each.canForward).flatMap(any -> asideBecause());
    }
}
