package dev.quorumgate.gateway.audit;

import java.util.List;

/**
 * The user and client that performed an audited action.
 *
 * @param source the client's network address
 */
public record Actor(String user, String source) {
    public static Actor of(List<String> userNames, String source) {
        return new Actor(userNames.isEmpty() ? "(anonymous)" : userNames.get(0), source);
    }
}
