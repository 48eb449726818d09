package dev.quorumgate.app.wiring;

import dev.quorumgate.gateway.rules.AccessUserCheck;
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
        findWarnings(node, view.rules().document(), webConfig.state().config(), /* onlyLockouts= */ true)
                .forEach(logger::warn);
    }

    /** Returns a warning if the users of the rules differ from those of this web configuration. */
    public static List<String> findWarnings(String node, Rules rules, WebConfig webConfig, boolean onlyLockouts) {
        return AccessUserCheck.of(rules)
                .findProblems(Map.of(node, HostDiagnosticsCollector.toAuthenticationConfig(webConfig)))
                .stream()
                .filter(problem -> problem.locksOut() || !onlyLockouts)
                .map(problem ->
                        (problem.locksOut() ? "the access rules lock clients out: " : "") + problem.formatMessage())
                .toList();
    }
}
