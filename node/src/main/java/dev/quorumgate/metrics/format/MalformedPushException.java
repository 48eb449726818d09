package dev.quorumgate.metrics.format;

import com.google.errorprone.annotations.CompileTimeConstant;
import dev.quorumgate.common.text.Reason;
import java.util.List;

/**
 * Thrown if a push body is malformed. This is an expected outcome rather than a bug, so the exception has no stack
 * trace.
 */
public final class MalformedPushException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Reason reason;

    /**
     * Creates an exception whose message is sent to the client.
     *
     * @param lines the error, in the Pushgateway's wording where possible, and then its position and the remedy; empty
     *     lines are omitted
     */
    public MalformedPushException(Reason... lines) {
        super(null, null, false, false);
        this.reason = Reason.join("\n", List.of(lines));
    }

    public MalformedPushException(@CompileTimeConstant String message, @CompileTimeConstant String remedy) {
        this(Reason.ofPublic(message), Reason.ofPublic(remedy));
    }

    /** Returns a copy of this exception with a line appended to the message. */
    public MalformedPushException withDetail(Reason detail) {
        return new MalformedPushException(reason, detail);
    }

    public Reason reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return reason.text();
    }
}
