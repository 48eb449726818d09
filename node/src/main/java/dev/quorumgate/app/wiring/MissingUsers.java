package dev.quorumgate.app.wiring;

import dev.quorumgate.gateway.rules.UserReview;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.view.Groups;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns at the start of a node that lacks the users of the access rules, which it gets from the cluster or from a backup. */
public final class MissingUsers {
    private static final Logger logger = LoggerFactory.getLogger(MissingUsers.class);

    private MissingUsers() {}

    public static void warn(String node, Groups view, WebConfigFile webConfig) {
        UserReview.of(view.rules().document())
                .problems(Map.of(
                        node, HostDiagnosticsCollector.logins(webConfig.state().config())))
                .stream()
                .filter(UserReview.Problem::locksOut)
                .forEach(problem -> logger.warn("the access rules lock clients out: {}", problem.sentence()));
    }
}
