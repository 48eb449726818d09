package dev.quorumgate.gateway.audit;

import java.util.List;

/**
 * The origin of an action.
 *
 * @param source address of the client
 */
public record Actor(String user, String source) {
    public static Actor of(List<String> userNames, String source) {
        return new Actor(userNames.isEmpty() ? "(anonymous)" : userNames.get(0), source);
    }
}
