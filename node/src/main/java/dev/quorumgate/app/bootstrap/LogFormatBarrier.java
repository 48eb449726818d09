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

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 50;

    private LogFormatBarrier() {}

    /**
     * Waits until the node has applied the newest log format, unless a member runs an older version or is down.
     *
     * @param justBootstrapped true if all members have just completed the bootstrap handshake. They send no status
     *     report until they know the cluster ID, so a failed request does not end the wait
     */
    static void await(RaftNode node, PeerClient client, boolean justBootstrapped) throws InterruptedException {
        if (isNewestFormatRecorded(node)) {
            return;
        }
        List<CompletableFuture<Boolean>> formatSupport = node.configuration().allMembers().stream()
                .filter(member -> !member.id().equals(node.id()))
                .map(member -> client.fetchReport(member, 0, REPORT_TIMEOUT)
                        .thenApply(report -> report.logFormatMax() >= LogFormat.NEWEST)
                        .exceptionally(failure -> justBootstrapped))
                .toList();
        SuspendAwareInstant startedAt = SuspendAwareInstant.now();
        while (!isNewestFormatRecorded(node)
                && formatSupport.stream().allMatch(each -> each.getNow(true))
                && !startedAt.hasElapsed(WAIT_MAX)) {
            node.pollMemberLogFormats();
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static boolean isNewestFormatRecorded(RaftNode node) {
        return node.recordedLogFormat() == LogFormat.NEWEST;
    }
}
