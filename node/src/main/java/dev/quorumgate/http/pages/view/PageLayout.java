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
 * The frame that all pages share.
 *
 * @param tab the current page
 * @param node this node
 * @param role of this node
 * @param theme {@code light} or {@code dark} if the user has chosen one; {@code auto} for the preference of the browser
 * @param base address of this node for users, without a slash at the end
 * @param prometheus address of Prometheus, if it is configured
 * @param now time at which the page is rendered
 * @param isAuthenticated whether the user has sent credentials, which a copied command then needs too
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
    /** The pages. */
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

        /** Relative, because the node does not know the path under which a proxy exposes it. */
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

    /** The pages that the user may open. */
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

    /** The severity of the worst notice, as a CSS class. */
    public String mood() {
        return notices.stream()
                .map(Notice::level)
                .max(Enum::compareTo)
                .map(Notice.Level::word)
                .orElse("fine");
    }

    /** The beginning of a curl command for this node. */
    public String curl() {
        return isAuthenticated ? "curl -K /etc/quorumgate.curl" : "curl";
    }

    /**
     * Returns a line of shell that sends the exit code of the command before it, and ends with that code even if the gateway is down.
     *
     * @param path of the group; it may contain commands and variables of the shell
     * @param query without the question mark; it may be empty
     */
    public String pingLine(String path, String query) {
        // The code is saved first, because in bash a command within the address would replace it.
        // The subshell restores it without ending the script or the terminal.
        return "code=$?; " + curl() + " -fsS -m 10 --retry 2 -o /dev/null \"" + base.replaceAll("[$`\"\\\\]", "\\\\$0")
                + "/ping" + path + "/$code" + (query.isEmpty() ? "" : "?" + query) + "\" || true; (exit $code)";
    }
}
