package dev.quorumgate.state.command;

/** A push exceeds a limit of this node. The message has the size, the limit and its flag. */
public final class LimitExceededException extends Exception {
    private static final long serialVersionUID = 1L;

    LimitExceededException(String message) {
        super(message);
    }
}
