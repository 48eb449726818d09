package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Rejects reads while another cluster lists this node as a member, because the results would lack that cluster's data.
 */
public record MembershipCheckingReader(StateReader groups, ForeignMembership foreignMembership) implements StateReader {
    @Override
    public CompletableFuture<StateView> linearizable() {
        return foreignMembership
                .refusal()
                .map(reason -> CompletableFuture.<StateView>failedFuture(new ReadUnavailableException(reason)))
                .orElseGet(groups::linearizable);
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return foreignMembership.refusal().isPresent() ? Optional.empty() : groups.sinceConfirmed();
    }

    @Override
    public StateView latest() {
        return groups.latest();
    }
}
