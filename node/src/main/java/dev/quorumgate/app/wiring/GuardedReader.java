package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Rejects clients' reads, even stale ones, while this node's data is not its cluster's: if the node has diverged, or if
 * another cluster lists it as a member.
 */
public record GuardedReader(RaftNode node) implements StateReader {
    public Optional<String> rejectionReason() {
        return node.foreignMembership().rejectionReason().or(node::divergence);
    }

    @Override
    public CompletableFuture<StateView> readLinearizable() {
        return rejectionReason()
                .map(reason -> CompletableFuture.<StateView>failedFuture(new ReadUnavailableException(reason)))
                .orElseGet(node::readLinearizable);
    }

    @Override
    public Optional<Duration> timeSinceConfirmedRead() {
        return rejectionReason().isPresent() ? Optional.empty() : node.timeSinceConfirmedRead();
    }

    /** Returns the latest view, or a view with only the access rules if this node has diverged. */
    @Override
    public StateView latestView() {
        return node.divergence().isPresent() ? node.latestView().toLoadingPlaceholder() : node.latestView();
    }
}
