package dev.quorumgate.state.view;

import dev.quorumgate.common.text.Utf16;
import java.util.Optional;

/**
 * The hosts that last replaced a group (PUT), to find two that overwrite each other. A push from the host before the last one is
 * a return and adds two; a push from the same host subtracts one. So a job that moves to another host, even there and back, is
 * not suspicious, but A, B, A, B and A, A, B, B, A, A are.
 *
 * <p>This is only a hint, and not part of the state hash, because an earlier version does not store it.
 *
 * @param last the host of the latest push; empty before the first one
 * @param before the other host that pushed before that; empty for none
 */
public record RecentPushers(String last, String before, int returns) {
    public static final RecentPushers NONE = new RecentPushers("", "", 0);

    private static final int RETURN = 2;
    private static final int SUSPICIOUS = 3;
    private static final int MAX = 4;
    private static final int HOST_LENGTH_MAX = 100;

    /** Returns the value after another push; the same instance if nothing changes. */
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

    /** Returns the other host, if both have replaced the group in turn several times. */
    public Optional<String> otherHost() {
        return returns >= SUSPICIOUS ? Optional.of(before) : Optional.empty();
    }

    /** Removes the port, because the same host uses many. */
    private static String host(String source) {
        int port = source.lastIndexOf(':');
        String host = port < 0 ? source : source.substring(0, port);
        return Utf16.cut(host, HOST_LENGTH_MAX);
    }
}
