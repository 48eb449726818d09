package dev.quorumgate.metrics.format;

/**
 * The body of a push is malformed. Nothing reaches the log, and no failure is recorded for the group. A value rather than a fault, so it
 * has no stack trace.
 */
public final class MalformedPushException extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception with the response for the client.
     *
     * @param message the body of the answer, without its last line feed
     */
    public MalformedPushException(String message) {
        super(message, null, false, false);
    }

    /**
     * Creates an exception with several lines.
     *
     * @param message the first line, in the Pushgateway's words where it has any
     * @param details the lines below it: where the mistake is, and what to do; empty ones are left out
     */
    public MalformedPushException(String message, String... details) {
        this(text(message, details));
    }

    /** The same with another line. */
    public MalformedPushException with(String detail) {
        return new MalformedPushException(String.valueOf(getMessage()), detail);
    }

    private static String text(String message, String... details) {
        StringBuilder text = new StringBuilder(message);
        for (String detail : details) {
            if (!detail.isEmpty()) {
                text.append('\n').append(detail);
            }
        }
        return text.toString();
    }
}
