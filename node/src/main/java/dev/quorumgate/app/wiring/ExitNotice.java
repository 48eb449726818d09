package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.Futures;
import java.time.Duration;

/**
 * Notifies the other members why this node is exiting, so that {@code status} and {@code doctor} can show the reason.
 */
public record ExitNotice(RaftNode node, PeerClient peers) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Sends the exit reason to all other members, without waiting for responses. */
    public void send(String reason) {
        node.configuration().allMembers().stream()
                .filter(member -> !member.id().equals(node.id()))
                .forEach(member -> Futures.whenDone(
                        peers.sendExitReason(member, node.id(), reason, TIMEOUT), (report, failure) -> {}));
    }
}
