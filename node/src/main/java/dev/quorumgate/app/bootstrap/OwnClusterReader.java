package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.state.view.Groups;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Refuses reads while another cluster has this node as a member, because the data of that cluster would be missing. */
public record OwnClusterReader(GroupsReader groups, ForeignMembership foreignMembership) implements GroupsReader {
    @Override
    public CompletableFuture<Groups> linearizable() {
        return foreignMembership
                .refusal()
                .map(reason -> CompletableFuture.<Groups>failedFuture(new ReadUnavailableException(reason)))
                .orElseGet(groups::linearizable);
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return foreignMembership.refusal().isPresent() ? Optional.empty() : groups.sinceConfirmed();
    }

    @Override
    public Groups latest() {
        return groups.latest();
    }
}
