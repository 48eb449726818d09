package dev.quorumgate.common.tls;

/** Thrown when input is not the expected PEM data. The message gives the reason, and never quotes the input. */
public final class InvalidPemException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidPemException(String message) {
        super(message);
    }

    InvalidPemException(String message, Throwable cause) {
        super(message, cause);
    }
}
