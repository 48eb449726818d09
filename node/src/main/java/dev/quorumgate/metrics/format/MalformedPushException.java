package dev.quorumgate.metrics.format;

/**
 * Thrown if a push body is malformed. This is an expected outcome rather than a bug, so the exception has no stack
 * trace.
 */
public final class MalformedPushException extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose message is sent to the client.
     *
     * @param message the response body, without the trailing newline
     */
    public MalformedPushException(String message) {
        super(message, null, false, false);
    }

    /**
     * Creates an exception with a multi-line message.
     *
     * @param message the first line, in the Pushgateway's wording where possible
     * @param details further lines, with the position of the error and the remedy; empty lines are omitted
     */
    public MalformedPushException(String message, String... details) {
        this(joinLines(message, details));
    }

    /** Returns a copy of this exception with a line appended to the message. */
    public MalformedPushException withDetail(String detail) {
        return new MalformedPushException(String.valueOf(getMessage()), detail);
    }

    private static String joinLines(String message, String... details) {
        StringBuilder text = new StringBuilder(message);
        for (String detail : details) {
            if (!detail.isEmpty()) {
                text.append('\n').append(detail);
            }
        }
        return text.toString();
    }
}
