package dev.quorumgate.http.pages.view;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The view model of the elements that all web UI pages share, such as navigation, cluster health and notices.
 *
 * @param tab the active navigation tab
 * @param nodeName this node's name
 * @param role this node's Raft role, formatted for display
 * @param theme {@code light} or {@code dark} if the user chose a theme, or {@code auto} to follow the browser's
 *     preference
 * @param baseUrl this node's user-facing base URL, without a trailing slash
 * @param prometheusUrl the Prometheus URL, or empty if none is configured
 * @param now the time at which the page is rendered
 * @param isUpToDate false if the node may lack data, in which case the page must not report an item as missing
 * @param isAuthenticated true if the request had credentials, in which case commands copied from the page need them too
 * @param canLogIn true if the node has passwords, but has admitted the user without one
 */
public record PageLayout(
        Tab tab,
        String nodeName,
        String role,
        String theme,
        String baseUrl,
        Optional<String> prometheusUrl,
        HealthSummary health,
        Instant now,
        List<Notice> notices,
        Permissions permissions,
        boolean isUpToDate,
        boolean isAuthenticated,
        boolean canLogIn) {
    /** A tab of the navigation bar. */
    public enum Tab {
        JOBS("./", "Jobs"),
        GROUPS("groups", "Groups"),
        REFUSED("refused", "Refused pushes"),
        TRASH("trash", "Trash"),
        RULES("rules", "Rules"),
        CREDENTIALS("credentials", "Credentials"),
        CLUSTER("cluster", "Cluster"),
        STATUS("status", "Status"),
        DOCS("docs", "Docs");

        private final String href;
        private final String title;

        Tab(String href, String title) {
            this.href = href;
            this.title = title;
        }

        /**
         * Returns the tab's URL. It is relative, because the node does not know the path under which a proxy exposes
         * it.
         */
        public String href() {
            return href;
        }

        public String title() {
            return title;
        }
    }

    public PageLayout {
        notices = List.copyOf(notices);
    }

    /** Returns the tabs that the user has permission to open. */
    public List<Tab> permittedTabs() {
        return Stream.of(Tab.values())
                .filter(each ->
                        permissions.isAllowedForAll(Permission.ADMIN) || (each != Tab.CLUSTER && each != Tab.STATUS))
                .filter(each -> each != Tab.CREDENTIALS || permissions.canLogIn())
                .toList();
    }

    public @Nullable String clusterLink() {
        return permissions.isAllowedForAll(Permission.ADMIN) ? Tab.CLUSTER.href : null;
    }

    public boolean canDelete(GroupingKey key) {
        return permissions.isAllowed(Permission.DELETE, key);
    }

    public String nowMillis() {
        return Long.toString(now.toEpochMilli());
    }

    /** Returns the CSS class of the most severe notice, or {@code fine} if there are no notices. */
    public String severityCssClass() {
        return notices.stream()
                .map(Notice::level)
                .max(Enum::compareTo)
                .map(Notice.Level::cssClass)
                .orElse("fine");
    }

    /**
     * Returns the start of a curl command for this node, with a credentials file option if the user is authenticated.
     */
    public String curlCommandPrefix() {
        return isAuthenticated ? "curl -K /etc/quorumgate.curl" : "curl";
    }

    /**
     * Builds a shell command that sends the previous command's exit code as a ping, and preserves that exit code even
     * if the gateway is down.
     *
     * @param path the group's URL path, which may contain shell variables and command substitutions
     * @param query the query string without the question mark, or an empty string
     */
    public String buildPingCommand(String path, String query) {
        // Save the exit code first, because in bash a command substitution in the URL would overwrite it. The subshell
        // restores it without exiting the script or terminal.
        return "code=$?; " + curlCommandPrefix() + " -fsS -m 10 --retry 2 -o /dev/null \""
                + baseUrl.replaceAll("[$`\"\\\\]", "\\\\$0") + "/ping" + path + "/$code"
                + (query.isEmpty() ? "" : "?" + query) + "\" || true; (exit $code)";
    }
}
