package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.state.command.LogFormat;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Delays a node's readiness while its cluster is about to record the newest Raft log format. Recording a format needs
 * all voters, whereas a ready cluster must tolerate the loss of a voter.
 */
final class LogFormatBarrier {
    /**
     * Long enough for an election. The wait is bounded, because the others must serve if a member fails in the
     * meantime.
     */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 50;

    private LogFormatBarrier() {}

    /**
     * Waits until the node has applied the newest log format, unless a member runs an older version or is down.
     *
     * @param haveJustMet true if all members have just completed the bootstrap handshake. They send no status report
     *     until they know the cluster ID, so a failed request does not end the wait
     */
    static void await(RaftNode node, PeerClient client, boolean haveJustMet) throws InterruptedException {
        if (isRecorded(node)) {
            return;
        }
        List<CompletableFuture<Boolean>> agreements = node.configuration().all().stream()
                .filter(member -> !member.id().equals(node.id()))
                .map(member -> client.report(member, 0, ASK_TIMEOUT)
                        .thenApply(report -> report.logFormatMax() >= LogFormat.NEWEST)
                        .exceptionally(failure -> haveJustMet))
                .toList();
        SuspendAwareInstant begun = SuspendAwareInstant.now();
        while (!isRecorded(node)
                && agreements.stream().allMatch(each -> each.getNow(true))
                && !begun.isPast(WAIT_MAX)) {
            node.askForFormats();
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private static boolean isRecorded(RaftNode node) {
        return node.recordedFormat() == LogFormat.NEWEST;
    }
}
