package dev.quorumgate.gateway.request;

import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.select.InvalidParameterException;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Refuses a request, with the reason and the text for its client. It is a value rather than a fault, so it has no stack trace. */
public final class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    private final transient SortedMap<String, Object> details;

    /** @param text the cause, followed by the remedy, without a final line feed */
    public RequestException(Reason reason, String text) {
        this(reason, text, null);
    }

    /** @param cause the failure of the log */
    RequestException(Reason reason, String text, @Nullable Throwable cause) {
        this(reason, text, cause, Collections.emptySortedMap());
    }

    private RequestException(Reason reason, String text, @Nullable Throwable cause, SortedMap<String, Object> details) {
        super(text, cause, false, false);
        this.reason = reason;
        this.details = details;
    }

    /** Refuses a request with a part that cannot be used. */
    public static RequestException of(InvalidParameterException invalid) {
        return new RequestException(Reason.MALFORMED, String.valueOf(invalid.getMessage()))
                .with("parameter", invalid.parameter());
    }

    /** Refuses a request whose command the state machine has rejected. */
    public static RequestException of(Outcome.Rejected rejected) {
        Reason reason = Reason.of(rejected.cause());
        boolean isLikeThePushgateway = reason.status() == Reason.INCONSISTENT.status();
        return new RequestException(
                reason, (isLikeThePushgateway ? Outcome.Rejected.WORDS + ": " : "") + rejected.reason());
    }

    /** Refuses a body that exceeds {@code --push.max-body-size}. */
    public static RequestException bodyTooLarge(int bytesMax) {
        return new RequestException(
                Reason.TOO_LARGE,
                "the body has more than " + bytesMax
                        + " bytes, before or after decompression; push less at a time, or raise --push.max-body-size");
    }

    /** The same with one more detail: a text, a whole number, or texts by name. */
    public RequestException with(String name, Object value) {
        SortedMap<String, Object> more = new TreeMap<>(details);
        more.put(name, value);
        return new RequestException(reason, text(), getCause(), more);
    }

    public Reason reason() {
        return reason;
    }

    public int status() {
        return reason.status();
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /** The failure of the log, if that is why the request was refused. */
    public Optional<Exception> logFailure() {
        return getCause() instanceof Exception failure ? Optional.of(failure) : Optional.empty();
    }

    /** Details for programs, where the format of the response has room for them. */
    public SortedMap<String, Object> details() {
        return details;
    }
}
