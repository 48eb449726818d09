package dev.quorumgate.app.wiring;

import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.LocalCallers.Restriction;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies {@link LocalCallers} with the reason why a node's loopback ports are closed to other users: whenever its
 * HTTP port is not open to everybody either. Thread-safe.
 */
public final class PortRestriction implements Supplier<Optional<Restriction>> {
    private static final String STARTING = "the node is starting, and does not know its access rules yet";

    private final GrpcErrors errors = new GrpcErrors(() -> "");
    private final NodeConfig.Cluster flags;
    private final WebConfigFile webConfig;
    private final Optional<RulesFile> rulesFile;
    private final Supplier<String> notReadyReason;
    private volatile @Nullable RaftNode node;
    private volatile boolean isCaughtUp;

    public PortRestriction(
            NodeConfig.Cluster flags,
            WebConfigFile webConfig,
            Optional<RulesFile> rulesFile,
            Supplier<String> notReadyReason) {
        this.flags = flags;
        this.webConfig = webConfig;
        this.rulesFile = rulesFile;
        this.notReadyReason = notReadyReason;
    }

    public void setNode(RaftNode raftNode) {
        node = raftNode;
    }

    /** Records that the state has the cluster's current rules. */
    public void markCaughtUp() {
        isCaughtUp = true;
    }

    @Override
    public Optional<Restriction> get() {
        if (HostDiagnosticsCollector.toAuthenticationConfig(webConfig.state().config())
                .identifiesClients()) {
            return Optional.of(new Restriction("the node authenticates HTTP clients"));
        }
        // Read first, or the rules could arrive between the two reads.
        boolean isStarting = !isCaughtUp;
        RaftNode raftNode = node;
        if (raftNode != null && raftNode.latestView().rules().document().restrictsAccess()) {
            return Optional.of(new Restriction("the cluster has access rules"));
        }
        return isStarting ? Optional.of(restrictStartingNode(raftNode)) : Optional.empty();
    }

    /**
     * The log or the other members may still have access rules, so a command learns only what {@code /-/ready} tells
     * every client. Unidentified callers may be members in their own containers, without which the start cannot finish.
     */
    private Restriction restrictStartingNode(@Nullable RaftNode raftNode) {
        if (rulesFile.filter(file -> file.lastValidRules().restrictsAccess()).isPresent()) {
            return new Restriction("its rules file has access rules");
        }
        boolean hasOtherMembers = !flags.joinAddresses().isEmpty()
                || flags.initialMembers().members().size() > 1
                || (raftNode != null && raftNode.configuration().allMembers().size() > 1);
        String message =
                notReadyReason.get() + "; until it has started, the node tells more only to root and its own user";
        return new Restriction(
                STARTING, hasOtherMembers, Optional.of(errors.toGrpcError(new ReadUnavailableException(message))));
    }
}
