package dev.quorumgate.app.bootstrap;

import com.google.common.base.Throwables;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Blocks startup until the cluster has a leader and this node has caught up with the Raft log. */
public final class InitialCatchUp {

    private static final Logger logger = LoggerFactory.getLogger(InitialCatchUp.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);

    private InitialCatchUp() {}

    /** Retries a linearizable read until it succeeds, and passes the reason for each failure to the callback. */
    public static void await(RaftNode node, Consumer<String> onNotReady) throws InterruptedException {
        while (true) {
            try {
                StateView view = node.readLinearizable().get();
                logger.atInfo()
                        .addKeyValue("index", view.position().appliedIndex())
                        .addKeyValue("groups", view.byKey().size())
                        .addKeyValue("series", view.seriesCount())
                        .log("caught up with the log");
                return;
            } catch (ExecutionException e) {
                String reason =
                        "not ready yet: " + Throwables.getRootCause(e).getMessage() + describeUnreachablePorts(node);
                onNotReady.accept(reason);
                logger.warn(reason);
            }
        }
    }

    /**
     * Describes the other voters' unreachable ports. Probes both the Raft and admin ports, because a firewall may allow
     * only one.
     */
    private static String describeUnreachablePorts(RaftNode node) {
        List<CompletableFuture<String>> problems = node.configuration().voters().stream()
                .filter(voter -> !voter.id().equals(node.id()))
                .flatMap(voter ->
                        Stream.of(voter.raftAddress(), voter.adminAddress()).map(address -> probePort(voter, address)))
                .toList();
        return problems.stream().map(CompletableFuture::join).collect(Collectors.joining());
    }

    private static CompletableFuture<String> probePort(Member voter, String address) {
        return PortCheck.findConnectError(address, CONNECT_TIMEOUT)
                .thenApply(problem -> problem.map(reason -> "; " + voter.name() + " at " + address + ": " + reason)
                        .orElse(""));
    }
}
