package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.select.InvalidParameterException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Refuses a request, with the reason and the text for its client. It is a value rather than a fault, so it has no stack trace. */
public final class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String GROUP = "group";

    private final RefusalReason reason;
    private final String explanation;
    private final transient Optional<GroupingKey> key;
    private final transient SortedMap<String, Object> details;

    /** @param text the cause, followed by the remedy, without a final line feed */
    public RequestException(RefusalReason reason, String text) {
        this(reason, text, null);
    }

    /** @param cause the failure of the log */
    RequestException(RefusalReason reason, String text, @Nullable Throwable cause) {
        this(reason, text, text, cause, Optional.empty(), Collections.emptySortedMap());
    }

    private RequestException(
            RefusalReason reason,
            String text,
            String explanation,
            @Nullable Throwable cause,
            Optional<GroupingKey> key,
            SortedMap<String, Object> details) {
        super(text, cause, false, false);
        this.reason = reason;
        this.explanation = explanation;
        this.key = key;
        this.details = details;
    }

    /** Refuses a request with a part that cannot be used. */
    public static RequestException of(InvalidParameterException invalid) {
        return invalid(invalid.parameter(), String.valueOf(invalid.getMessage()));
    }

    /** Refuses a request whose command the state machine has rejected. */
    public static RequestException of(Outcome.Rejected rejected) {
        RefusalReason reason = RefusalReason.of(rejected.cause());
        return reason.status() == RefusalReason.INCONSISTENT.status()
                ? likeThePushgateway(reason, rejected.reason())
                : new RequestException(reason, rejected.reason());
    }

    /** Refuses a push with a text that begins like that of the Pushgateway. */
    public static RequestException likeThePushgateway(RefusalReason reason, String explanation) {
        return new RequestException(
                reason,
                Outcome.Rejected.WORDS + ": " + explanation,
                explanation,
                null,
                Optional.empty(),
                Collections.emptySortedMap());
    }

    public static RequestException invalid(String parameter, String text) {
        return new RequestException(RefusalReason.MALFORMED, text).with("parameter", parameter);
    }

    public static RequestException noGroup(GroupingKey key) {
        return new RequestException(RefusalReason.NOT_FOUND, "there is no group " + key).about(key);
    }

    /** Refuses a body that exceeds {@code --push.max-body-size}. */
    public static RequestException bodyTooLarge(int bytesMax) {
        return new RequestException(
                RefusalReason.TOO_LARGE,
                "the body has more than " + bytesMax
                        + " bytes, before or after decompression; push less at a time, or raise --push.max-body-size");
    }

    /** The same with one more detail: a text, a whole number, or texts by name. */
    public RequestException with(String name, Object value) {
        SortedMap<String, Object> more = new TreeMap<>(details);
        more.put(name, value);
        return new RequestException(reason, text(), explanation, getCause(), key, more);
    }

    /** The same with the group that it concerns. */
    public RequestException about(GroupingKey group) {
        return new RequestException(reason, text(), explanation, getCause(), Optional.of(group), details)
                .with(GROUP, group.asMap());
    }

    /** The same with grouping labels that may be invalid. */
    public RequestException about(Map<String, String> labels) {
        return RefusedPush.keyOf(labels).map(this::about).orElse(this).with(GROUP, labels);
    }

    /** The group that it concerns; empty if the request names no valid one. */
    public Optional<GroupingKey> key() {
        return key;
    }

    public RefusalReason reason() {
        return reason;
    }

    public int status() {
        return reason.status();
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /** The text without the words with which the Pushgateway begins it. */
    public String explanation() {
        return explanation;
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
