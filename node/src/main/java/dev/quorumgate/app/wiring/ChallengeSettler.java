package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.gateway.request.Challenges;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Settles this node's open {@link Challenges} with the other members. Sends nothing while none is open. */
public final class ChallengeSettler {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private ChallengeSettler() {}

    public static SingleThreadExecutor start(Challenges challenges, RaftNode node, PeerClient client) {
        SingleThreadExecutor thread = new SingleThreadExecutor("challenges");
        thread.schedulePeriodically(
                Challenges.PERIOD_MILLIS,
                () -> challenges.settle(fingerprints -> askMembers(node, client, fingerprints)));
        return thread;
    }

    private static List<List<Long>> askMembers(RaftNode node, PeerClient client, List<Long> fingerprints) {
        // A member that is down must not hide locked-out senders.
        List<Long> noLogins = Collections.nCopies(fingerprints.size(), Long.MAX_VALUE);
        List<CompletableFuture<List<Long>>> replies = node.configuration().allMembers().stream()
                .filter(member -> !member.id().equals(node.id()))
                .map(member ->
                        client.fetchLoginAges(member, fingerprints, TIMEOUT).exceptionally(failure -> noLogins))
                .toList();
        return replies.stream().map(CompletableFuture::join).toList();
    }
}
