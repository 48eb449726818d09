package dev.quorumgate.cluster.model;

import java.util.List;

/** Thrown if no leader is known, or if no quorum confirms the leader. */
public final class NoQuorumException extends NodeException {
    private static final long serialVersionUID = 1;

    private final int voters;
    private final transient List<String> silent;

    /**
     * Creates the exception.
     *
     * @param silent the names of the voters that are known to be unreachable
     */
    public NoQuorumException(String message, int voters, List<String> silent) {
        super(message);
        this.voters = voters;
        this.silent = List.copyOf(silent);
    }

    public int voters() {
        return voters;
    }

    public List<String> silent() {
        return silent;
    }
}
