package dev.quorumgate.state.view;

import dev.quorumgate.common.text.Utf16;
import java.util.Optional;

/**
 * Tracks the last two hosts that replaced a group with PUT, to detect hosts that overwrite each other. A push from the
 * previous host adds two to a score, and another push from the same host subtracts one. A job that moves to another
 * host and back is therefore not flagged, but the sequences A, B, A, B and A, A, B, B, A, A are.
 *
 * <p>The result is only a hint. It is excluded from the state hash, because an earlier version does not store it.
 *
 * @param last the host of the latest push, or empty before the first push
 * @param before the previous different host, or empty if there is none
 */
public record RecentPushers(String last, String before, int returns) {
    public static final RecentPushers NONE = new RecentPushers("", "", 0);

    private static final int RETURN = 2;
    private static final int SUSPICIOUS = 3;
    private static final int MAX = 4;
    private static final int HOST_LENGTH_MAX = 100;

    /** Returns the state after a push from the given address, or this instance if nothing changes. */
    public RecentPushers with(String source) {
        String host = host(source);
        if (host.isEmpty() || (host.equals(last) && returns == 0)) {
            return this;
        }
        if (host.equals(last)) {
            return new RecentPushers(last, before, returns - 1);
        }
        return host.equals(before)
                ? new RecentPushers(before, last, Math.min(MAX, returns + RETURN))
                : new RecentPushers(host, last, 0);
    }

    /** Returns the previous host, if it and the latest host have repeatedly overwritten each other. */
    public Optional<String> otherHost() {
        return returns >= SUSPICIOUS ? Optional.of(before) : Optional.empty();
    }

    /** Returns the address without its port, because one host uses many ports. */
    private static String host(String source) {
        int port = source.lastIndexOf(':');
        String host = port < 0 ? source : source.substring(0, port);
        return Utf16.cut(host, HOST_LENGTH_MAX);
    }
}
