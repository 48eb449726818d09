package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.select.InvalidParameterException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Thrown to reject a request, with a reason and a message for the client. A rejection is an expected result, so the
 * exception has no stack trace.
 */
public final class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String GROUP_DETAIL = "group";

    private final RefusalReason reason;
    private final transient Reason explanation;
    private final boolean hasPushgatewayPrefix;
    private final transient Optional<GroupingKey> key;
    private final boolean isKeyPartial;
    private final transient SortedMap<String, Object> details;

    /**
     * Creates a rejection.
     *
     * @param message the message for the client: the cause, followed by the remedy, without a trailing newline
     */
    public RequestException(RefusalReason reason, Reason message) {
        this(reason, message, false, null, Optional.empty(), false, Collections.emptySortedMap());
    }

    /** Creates a rejection whose whole message is private, which suits requests that others never see. */
    public RequestException(RefusalReason reason, String message) {
        this(reason, message, null);
    }

    /** Creates a rejection caused by a failure to append to the Raft log. */
    RequestException(RefusalReason reason, String message, @Nullable Throwable cause) {
        this(
                reason,
                Reason.ofInput(message, "the request is invalid"),
                false,
                cause,
                Optional.empty(),
                false,
                Collections.emptySortedMap());
    }

    private RequestException(
            RefusalReason reason,
            Reason explanation,
            boolean hasPushgatewayPrefix,
            @Nullable Throwable cause,
            Optional<GroupingKey> key,
            boolean isKeyPartial,
            SortedMap<String, Object> details) {
        super(
                (hasPushgatewayPrefix ? Outcome.Rejected.MESSAGE_PREFIX + ": " : "") + explanation.text(),
                cause,
                false,
                false);
        this.reason = reason;
        this.explanation = explanation;
        this.hasPushgatewayPrefix = hasPushgatewayPrefix;
        this.key = key;
        this.isKeyPartial = isKeyPartial;
        this.details = details;
    }

    /** Creates the rejection for an invalid request parameter. */
    public static RequestException of(InvalidParameterException invalid) {
        return invalidParameter(invalid.parameter(), String.valueOf(invalid.getMessage()));
    }

    /** Creates the rejection for a command that the state machine did not accept. */
    public static RequestException of(Outcome.Rejected rejected) {
        RefusalReason reason = RefusalReason.of(rejected.cause());
        return reason.status() == RefusalReason.INCONSISTENT.status()
                ? withPushgatewayPrefix(reason, rejected.reason())
                : new RequestException(reason, rejected.reason());
    }

    /** Creates a push rejection whose message starts with the Pushgateway's error prefix. */
    public static RequestException withPushgatewayPrefix(RefusalReason reason, Reason explanation) {
        return new RequestException(
                reason,
                explanation,
                /* hasPushgatewayPrefix= */ true,
                null,
                Optional.empty(),
                false,
                Collections.emptySortedMap());
    }

    public static RequestException invalidParameter(String parameter, String message) {
        return new RequestException(RefusalReason.MALFORMED, message).withDetail("parameter", parameter);
    }

    public static RequestException groupNotFound(GroupingKey key) {
        return new RequestException(RefusalReason.NOT_FOUND, "there is no group " + key).withGroup(key);
    }

    /** Creates the rejection for a body that exceeds {@code --push.max-body-size}. */
    public static RequestException bodyTooLarge(int bytesMax) {
        return new RequestException(
                RefusalReason.TOO_LARGE,
                Reason.of(
                        "the body has more than %s bytes, before or after decompression; push less at a time, or raise --push.max-body-size",
                        bytesMax));
    }

    /** Returns a copy with an additional machine-readable detail, which is a string, an integer or a map of strings. */
    public RequestException withDetail(String name, Object value) {
        SortedMap<String, Object> newDetails = new TreeMap<>(details);
        newDetails.put(name, value);
        return new RequestException(
                reason, explanation, hasPushgatewayPrefix, getCause(), key, isKeyPartial, newDetails);
    }

    /** Returns a copy with the message that the sender may see. */
    public RequestException redact(Redactor redactor) {
        return new RequestException(
                reason,
                redactor.redactResponse(explanation),
                hasPushgatewayPrefix,
                getCause(),
                key,
                isKeyPartial,
                details);
    }

    /** Returns a copy that identifies the affected group. */
    public RequestException withGroup(GroupingKey group) {
        return withIntendedGroup(group, false).withDetail(GROUP_DETAIL, group.asMap());
    }

    /**
     * Returns a copy that is listed under a group, although the request may not name a valid one.
     *
     * @param isPartial true if the client may have meant a group with more labels
     */
    public RequestException withIntendedGroup(GroupingKey group, boolean isPartial) {
        return new RequestException(
                reason, explanation, hasPushgatewayPrefix, getCause(), Optional.of(group), isPartial, details);
    }

    /** Returns a copy that identifies the affected group by its grouping labels, which may be invalid. */
    public RequestException withGroup(Map<String, String> labels) {
        return RefusedPush.toGroupingKey(labels)
                .map(this::withGroup)
                .orElse(this)
                .withDetail(GROUP_DETAIL, labels);
    }

    /** Returns the affected group's key, or empty if the request names no job. */
    public Optional<GroupingKey> groupingKey() {
        return key;
    }

    public boolean isKeyPartial() {
        return isKeyPartial;
    }

    public RefusalReason reason() {
        return reason;
    }

    public int status() {
        return reason.status();
    }

    public String message() {
        return String.valueOf(getMessage());
    }

    /** Returns the message without the Pushgateway's error prefix. */
    public Reason explanation() {
        return explanation;
    }

    /** Returns the Raft log failure that caused the rejection, if any. */
    public Optional<Exception> replicationFailure() {
        return getCause() instanceof Exception failure ? Optional.of(failure) : Optional.empty();
    }

    /** Returns machine-readable details, for response formats that can include them. */
    public SortedMap<String, Object> details() {
        return details;
    }
}
