package dev.quorumgate.cluster.model;

import java.util.List;

/** Thrown if no leader is known, or if no quorum confirms the leader. */
public final class NoQuorumException extends NodeException {
    private static final long serialVersionUID = 1;

    private final int voterCount;
    private final transient List<String> unreachableVoters;

    /**
     * Creates the exception.
     *
     * @param unreachableVoters the names of the voters that are known to be unreachable
     */
    public NoQuorumException(String message, int voterCount, List<String> unreachableVoters) {
        super(message);
        this.voterCount = voterCount;
        this.unreachableVoters = List.copyOf(unreachableVoters);
    }

    public int voterCount() {
        return voterCount;
    }

    public List<String> unreachableVoters() {
        return unreachableVoters;
    }
}
