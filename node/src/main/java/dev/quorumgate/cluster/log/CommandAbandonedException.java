package dev.quorumgate.cluster.log;

/** Thrown if a command is dropped before it reaches the Raft log, because its client has stopped waiting. */
public final class CommandAbandonedException extends NotAppendedException {
    private static final long serialVersionUID = 1L;

    public CommandAbandonedException() {
        super("the client closed its connection before the request could be appended to the Raft log");
    }
}
