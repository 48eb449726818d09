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
 * <p>POST is exempt, because several sources may legitimately add to one group. Behind a load balancer, the hint
 * requires {@code --web.trusted-proxies}.
 *
 * @param lastHost the host of the latest push, or empty before the first push
 * @param previousHost the previous different host, or empty if there is none
 */
public record RecentPushers(String lastHost, String previousHost, int score) {
    public static final RecentPushers NONE = new RecentPushers("", "", 0);

    private static final int ALTERNATION_SCORE = 2;
    private static final int SCORE_THRESHOLD = 3;
    private static final int SCORE_MAX = 4;
    private static final int HOST_LENGTH_MAX = 100;

    /** Returns the state after a push from the given address, or this instance if nothing changes. */
    public RecentPushers with(String source) {
        String host = extractHost(source);
        if (host.isEmpty() || (host.equals(lastHost) && score == 0)) {
            return this;
        }
        if (host.equals(lastHost)) {
            return new RecentPushers(lastHost, previousHost, score - 1);
        }
        return host.equals(previousHost)
                ? new RecentPushers(previousHost, lastHost, Math.min(SCORE_MAX, score + ALTERNATION_SCORE))
                : new RecentPushers(host, lastHost, 0);
    }

    /** Returns the previous host, if it and the latest host have repeatedly overwritten each other. */
    public Optional<String> competingHost() {
        return score >= SCORE_THRESHOLD ? Optional.of(previousHost) : Optional.empty();
    }

    /** Returns the address without its port, because one host uses many ports. */
    private static String extractHost(String source) {
        int port = source.lastIndexOf(':');
        String host = port < 0 ? source : source.substring(0, port);
        return Utf16.truncate(host, HOST_LENGTH_MAX);
    }
}
