package dev.quorumgate.http.server;

import dev.quorumgate.state.select.InvalidParameterException;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** A request that is refused: the status and text of the response. A value rather than a fault, so it has no stack trace. */
public final class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why a push was not stored, for metrics. */
    public enum Reason {
        MALFORMED,
        /** The cluster has refused it, because it contradicts other groups. */
        INCONSISTENT,
        /** The cluster has refused it, because the store is full. */
        STORE_LIMIT,
        LIMIT,
        TIMEOUT,
        UNAVAILABLE,
        ABANDONED,
        NO_SPACE,
        FORBIDDEN,
        UNKNOWN;

        /** Whether the cluster has refused the push, rather than this node alone. */
        public boolean isOfCluster() {
            return this == INCONSISTENT || this == STORE_LIMIT;
        }

        /** The value of the label {@code reason}. */
        public String word() {
            return this == STORE_LIMIT ? LIMIT.word() : name().toLowerCase(Locale.ROOT);
        }

        private static Reason of(int status) {
            return switch (status) {
                case 403 -> FORBIDDEN;
                case 408 -> TIMEOUT;
                case 413 -> LIMIT;
                case 503 -> UNAVAILABLE;
                case 504 -> UNKNOWN;
                case 507 -> NO_SPACE;
                default -> MALFORMED;
            };
        }
    }

    private final int status;
    private final Reason reason;

    /** Details for programs, where the format of the response has room for them. */
    private final transient SortedMap<String, Object> members;

    /** @param message the body, without its last line feed */
    public RequestException(int status, String message) {
        this(status, message, Reason.of(status), Collections.emptySortedMap());
    }

    private RequestException(int status, String message, Reason reason, SortedMap<String, Object> members) {
        super(message, null, false, false);
        this.status = status;
        this.reason = reason;
        this.members = members;
    }

    /** For a request with a part that cannot be used. */
    public static RequestException of(InvalidParameterException invalid) {
        return new RequestException(400, String.valueOf(invalid.getMessage())).with("parameter", invalid.parameter());
    }

    /** The same for another reason than the status suggests. */
    public RequestException because(Reason other) {
        return new RequestException(status, String.valueOf(getMessage()), other, members);
    }

    /** The same with one more detail for programs: a text, a whole number, or texts by name. */
    public RequestException with(String member, Object value) {
        SortedMap<String, Object> more = new TreeMap<>(members);
        more.put(member, value);
        return new RequestException(status, String.valueOf(getMessage()), reason, more);
    }

    public int status() {
        return status;
    }

    public Reason reason() {
        return reason;
    }

    public SortedMap<String, Object> members() {
        return members;
    }
}
