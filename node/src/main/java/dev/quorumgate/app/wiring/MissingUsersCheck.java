package dev.quorumgate.app.wiring;

import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.view.StateView;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns at startup if the node's web configuration lacks the users that the access rules need. The two can differ,
 * because the rules come from the cluster or from a backup.
 */
public final class MissingUsersCheck {
    private static final Logger logger = LoggerFactory.getLogger(MissingUsersCheck.class);

    private MissingUsersCheck() {}

    public static void warnAboutLockouts(String node, StateView view, WebConfigFile webConfig) {
        AccessUserCheck.of(view.rules().document())
                .findProblems(Map.of(
                        node,
                        HostDiagnosticsCollector.toAuthenticationConfig(
                                webConfig.state().config())))
                .stream()
                .filter(AccessUserCheck.Problem::locksOut)
                .forEach(problem -> logger.warn("the access rules lock clients out: {}", problem.formatMessage()));
    }
}
