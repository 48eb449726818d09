package dev.quorumgate.common.tls;

/** A text is not the expected PEM. The message explains why, and quotes nothing of it. */
public final class InvalidPemException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidPemException(String message) {
        super(message);
    }

    InvalidPemException(String message, Throwable cause) {
        super(message, cause);
    }
}
