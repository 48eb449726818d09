package dev.quorumgate.metrics.parse.text;

/** Thrown if a token is not a valid float. Has no message, because the caller knows the token. */
final class NotAFloatException extends Exception {
    private static final long serialVersionUID = 1L;

    NotAFloatException() {
        super(null, null, false, false);
    }
}
