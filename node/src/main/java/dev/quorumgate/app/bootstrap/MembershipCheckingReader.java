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
public record MembershipCheckingReader(StateReader delegate, ForeignMembership foreignMembership)
        implements StateReader {
    @Override
    public CompletableFuture<StateView> readLinearizable() {
        return foreignMembership
                .rejectionReason()
                .map(reason -> CompletableFuture.<StateView>failedFuture(new ReadUnavailableException(reason)))
                .orElseGet(delegate::readLinearizable);
    }

    @Override
    public Optional<Duration> timeSinceConfirmedRead() {
        return foreignMembership.rejectionReason().isPresent() ? Optional.empty() : delegate.timeSinceConfirmedRead();
    }

    @Override
    public StateView latestView() {
        return delegate.latestView();
    }
}
