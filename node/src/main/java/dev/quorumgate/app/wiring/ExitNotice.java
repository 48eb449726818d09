package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.Futures;
import java.time.Duration;

/** Sends the other members the reason for which this node exits, so that {@code status} and {@code doctor} can name it. */
public record ExitNotice(RaftNode node, PeerClient peers) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Does not wait for the answers. */
    public void send(String reason) {
        node.configuration().all().stream()
                .filter(member -> !member.id().equals(node.id()))
                .forEach(member -> Futures.whenDone(
                        peers.sendExitReason(member, node.id(), reason, TIMEOUT), (report, failure) -> {}));
    }
}
