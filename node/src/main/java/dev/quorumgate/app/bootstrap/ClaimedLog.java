package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.alarms.Claim;
import dev.quorumgate.cluster.log.AbandonedException;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.logfile.RaftFolder;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.folder.DataFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Refuses commands while another cluster has this node as a member. */
public record ClaimedLog(CommandLog log, Claim claim, boolean beganEmpty) implements CommandLog {
    /** The other members ask every second, and must connect first. */
    private static final Duration FIRST_REQUEST = Duration.ofSeconds(2);

    /** The log of a node whose data folder has this identity. */
    public static ClaimedLog of(RaftNode node, Member self, DataFolder.Identity identity) {
        // a restored node has data, and continues without the old members
        boolean beganEmpty = identity.origin() == DataFolder.Identity.Origin.FOUNDED && identity.beganAlone();
        Claim claim =
                new Claim(self, () -> beganEmpty && node.configuration().all().size() <= 1, System::nanoTime);
        return new ClaimedLog(node.commandLog(), claim, beganEmpty);
    }

    /**
     * Whether the data folder may replace a lost one, and other members may know this node. Then the node waits for their
     * requests before it starts its own cluster, and holds pushes meanwhile.
     */
    public boolean mayBeClaimed(NodeConfig config, DataFolder.Identity identity) throws IOException {
        return beganEmpty
                && isKnownToOthers(config)
                && !RaftFolder.of(config.storage(), identity.clusterId()).showsUse();
    }

    public void awaitClaim() throws InterruptedException {
        claim.await(FIRST_REQUEST);
    }

    private static boolean isKnownToOthers(NodeConfig config) {
        return !config.shownFlags()
                        .all()
                        .getOrDefault("cluster.advertise-address", "")
                        .isEmpty()
                || !new ListenAddress(config.cluster().self().host(), 0).isLoopback();
    }

    @Override
    public CompletableFuture<Outcome> append(Command command, BooleanSupplier isWanted) {
        CompletableFuture<Outcome> answer = new CompletableFuture<>();
        Futures.whenDone(
                log.append(command, () -> claim.refusal().isEmpty() && isWanted.getAsBoolean()), (outcome, failure) -> {
                    if (failure == null) {
                        answer.complete(outcome);
                    } else {
                        answer.completeExceptionally(reason(failure));
                    }
                });
        return answer;
    }

    private Throwable reason(Throwable failure) {
        return failure instanceof AbandonedException
                ? claim.refusal().<Throwable>map(NotAppendedException::new).orElse(failure)
                : failure;
    }
}
