package dev.quorumgate.metrics.parse.text;

/** A token is not a float. It has no message, because the caller knows the token. */
final class NotAFloatException extends Exception {
    private static final long serialVersionUID = 1L;

    NotAFloatException() {
        super(null, null, false, false);
    }
}
