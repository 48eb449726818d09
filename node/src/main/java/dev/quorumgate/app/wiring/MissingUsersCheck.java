package dev.quorumgate.app.wiring;

import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.gateway.rules.AccessUserCheck.Problem;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns at startup if the node's web configuration lacks the users that the access rules need. The two can differ,
 * because the rules come from the cluster, a backup or a file of their own.
 */
public final class MissingUsersCheck {
    private static final Logger logger = LoggerFactory.getLogger(MissingUsersCheck.class);

    private MissingUsersCheck() {}

    public static void warnAboutLockouts(String node, StateView view, WebConfigFile webConfig) {
        findProblems(node, view.rules().document(), webConfig.state().config()).stream()
                .filter(Problem::locksOut)
                .map(MissingUsersCheck::formatWarning)
                .forEach(logger::warn);
    }

    /** Returns a problem if the users of the rules differ from those of this web configuration. */
    public static List<Problem> findProblems(String node, Rules rules, WebConfig webConfig) {
        return AccessUserCheck.of(rules)
                .findProblems(Map.of(node, HostDiagnosticsCollector.toAuthenticationConfig(webConfig)));
    }

    public static String formatWarning(Problem problem) {
        return (problem.locksOut() ? "the access rules lock clients out: " : "") + problem.formatMessage();
    }
}
