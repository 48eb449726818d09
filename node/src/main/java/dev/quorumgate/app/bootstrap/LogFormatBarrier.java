package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.state.command.LogFormat;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Delays the readiness of a node while its cluster is about to record the newest log format. That takes all voters, and a
 * cluster that is ready must be able to lose one.
 */
final class LogFormatBarrier {
    /** Enough for an election. If a member fails meanwhile, the others must serve without it. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 50;

    private LogFormatBarrier() {}

    /**
     * Waits until the node has applied the newest format, unless a member runs an earlier version or is down.
     *
     * @param haveJustMet whether all members have just answered a greeting; they send no report until they know the id
     *     of the cluster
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
