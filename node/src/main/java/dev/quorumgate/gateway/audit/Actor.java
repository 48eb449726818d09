package dev.quorumgate.gateway.audit;

import dev.quorumgate.state.rules.Grant;
import java.util.List;

/**
 * The user and client that performed an audited action.
 *
 * @param source the client's network address
 */
public record Actor(String user, String source) {
    public static Actor of(List<String> userNames, String source) {
        return new Actor(userNames.isEmpty() ? Grant.ANONYMOUS : userNames.get(0), source);
    }
}
