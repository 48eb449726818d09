package dev.quorumgate.admin.service;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link Membership} stub that fails the test on any membership change. */
public final class UnchangingMembership implements Membership {
    private final List<JoiningNode> joiningNodes = new ArrayList<>();

    /** Registers a new node that is waiting to be added to the cluster. */
    public void addJoiningNode(Member node) {
        joiningNodes.add(new JoiningNode(node, Optional.empty(), true, 0));
    }

    @Override
    public List<JoiningNode> joiningNodes() {
        return joiningNodes;
    }

    @Override
    public CompletableFuture<Long> changeConfiguration(
            ClusterConfiguration from, ClusterConfiguration to, String reason, Consumer<ChangeProgress> progress) {
        throw new AssertionError("the members must not change: " + reason);
    }
}
