package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.model.Member;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Ends a first start that has learned from the other members how it must begin. The node closes its parts, and starts again. */
public final class RestartBootstrapException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String join;

    /** @param join the members of the cluster to join; none if there is no cluster, and a backup is to be restored */
    RestartBootstrapException(List<Member> join) {
        super(
                join.isEmpty()
                        ? "no member has data, so this node restarts from the backup"
                        : "the cluster already exists, so this node restarts to join it");
        this.join = join.stream().map(Member::adminAddress).collect(Collectors.joining(","));
    }

    /** The value for {@code --cluster.join}; empty if a backup is to be restored. */
    public Optional<String> join() {
        return Optional.of(join).filter(list -> !list.isEmpty());
    }
}
