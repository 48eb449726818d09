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
 * @param node this node's name
 * @param role this node's Raft role, formatted for display
 * @param theme {@code light} or {@code dark} if the user chose a theme, or {@code auto} to follow the browser's
 *     preference
 * @param base this node's user-facing base URL, without a trailing slash
 * @param prometheus the Prometheus URL, or empty if none is configured
 * @param now the time at which the page is rendered
 * @param isAuthenticated true if the request had credentials, in which case commands copied from the page need them too
 */
public record PageLayout(
        Tab tab,
        String node,
        String role,
        String theme,
        String base,
        Optional<String> prometheus,
        HealthSummary health,
        Instant now,
        List<Notice> notices,
        Permissions user,
        boolean isAuthenticated) {
    /** A tab of the navigation bar. */
    public enum Tab {
        JOBS("./", "Jobs"),
        GROUPS("groups", "Groups"),
        REFUSED("refused", "Refused pushes"),
        TRASH("trash", "Trash"),
        RULES("rules", "Rules"),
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
    public List<Tab> tabs() {
        return Stream.of(Tab.values())
                .filter(each -> user.mayAll(Permission.ADMIN) || (each != Tab.CLUSTER && each != Tab.STATUS))
                .toList();
    }

    public @Nullable String clusterLink() {
        return user.mayAll(Permission.ADMIN) ? Tab.CLUSTER.href : null;
    }

    public boolean mayDelete(GroupingKey key) {
        return user.may(Permission.DELETE, key);
    }

    public String nowMillis() {
        return Long.toString(now.toEpochMilli());
    }

    /** Returns the CSS class of the most severe notice, or {@code fine} if there are no notices. */
    public String mood() {
        return notices.stream()
                .map(Notice::level)
                .max(Enum::compareTo)
                .map(Notice.Level::word)
                .orElse("fine");
    }

    /**
     * Returns the start of a curl command for this node, with a credentials file option if the user is authenticated.
     */
    public String curl() {
        return isAuthenticated ? "curl -K /etc/quorumgate.curl" : "curl";
    }

    /**
     * Builds a shell command that sends the previous command's exit code as a ping, and preserves that exit code even
     * if the gateway is down.
     *
     * @param path the group's URL path, which may contain shell variables and command substitutions
     * @param query the query string without the question mark, or an empty string
     */
    public String pingLine(String path, String query) {
        // Save the exit code first, because in bash a command substitution in the URL would overwrite it. The subshell
        // restores it without exiting the script or terminal.
        return "code=$?; " + curl() + " -fsS -m 10 --retry 2 -o /dev/null \"" + base.replaceAll("[$`\"\\\\]", "\\\\$0")
                + "/ping" + path + "/$code" + (query.isEmpty() ? "" : "?" + query) + "\" || true; (exit $code)";
    }
}
