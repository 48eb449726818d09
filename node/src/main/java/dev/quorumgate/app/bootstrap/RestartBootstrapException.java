package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.model.Member;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Thrown during a node's first startup when discovery shows that the node must join an existing cluster or restore its
 * backup. The node then closes its components and restarts in the same process.
 */
public final class RestartBootstrapException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String joinAddresses;

    /**
     * Creates the exception.
     *
     * @param members the members of the cluster to join, or an empty list if no cluster exists and the backup must be
     *     restored
     */
    RestartBootstrapException(List<Member> members) {
        super(
                members.isEmpty()
                        ? "no member has data, so this node must start from a backup"
                        : "the cluster already exists, so this node restarts to join it");
        this.joinAddresses = members.stream().map(Member::adminAddress).collect(Collectors.joining(","));
    }

    /** Returns the value for {@code --cluster.join}, or empty if the backup must be restored instead. */
    public Optional<String> joinAddresses() {
        return Optional.of(joinAddresses).filter(list -> !list.isEmpty());
    }
}
