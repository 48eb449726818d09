package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the URLs of web UI pages and Prometheus graphs. URLs of this node are relative, because the node does not know
 * the path under which a proxy exposes it.
 */
public final class Links {
    /**
     * The maximum length of a search that a label link extends. A longer search is replaced instead, because every
     * label link on the page would repeat it.
     */
    private static final int KEPT_SEARCH_LENGTH_MAX = 120;

    /**
     * The maximum length of a job name in a link. Longer names would bloat the rows, and proxies reject very long URLs.
     */
    private static final int JOB_LENGTH_MAX = 2000;

    private Links() {}

    /**
     * Builds a URL with a query string.
     *
     * @param parameters alternating names and values; parameters with an empty value are omitted
     */
    public static String to(String path, String... parameters) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (int i = 0; i < parameters.length; i += 2) {
            if (!parameters[i + 1].isEmpty()) {
                query.add(parameters[i] + "=" + GroupLinks.encoded(parameters[i + 1]));
            }
        }
        return path + query;
    }

    /**
     * Returns the URL of a list page with a label added to its search, or null if the label value is so long that the
     * link would bloat the row.
     */
    public static @Nullable String narrowed(String list, String search, Label label) {
        if (label.value().length() > GroupsPage.VALUE_LENGTH_MAX) {
            return null;
        }
        String term = SearchQuery.term(label);
        if (search.length() > KEPT_SEARCH_LENGTH_MAX) {
            return to(list, "q", term);
        }
        return to(list, "q", (" " + search + " ").contains(" " + term + " ") ? search : (search + " " + term).strip());
    }

    public static @Nullable String job(String job) {
        return job.length() > JOB_LENGTH_MAX ? null : to("job", "name", job);
    }

    /** Returns the URL of the Prometheus graph of a group's metric. The URL works in Prometheus 2 and 3. */
    public static String graph(String prometheus, String metric, boolean hasCount, List<Label> labels) {
        // A native histogram uses the plain metric name; classic histograms and summaries have a _count series.
        String query = selector(metric, labels) + (hasCount ? " or " + selector(metric + "_count", labels) : "");
        return to(prometheus + "/graph", "g0.expr", query, "g0.tab", "0", "g0.range_input", "1w");
    }

    static String selector(String metric, List<Label> labels) {
        String start =
                NameRules.LEGACY.allowsLabel(metric) ? metric + "{" : "{__name__=" + SearchQuery.quoted(metric) + ",";
        return labels.stream()
                .map(label -> SearchQuery.labelName(label.name()) + "=" + SearchQuery.quoted(label.value()))
                .collect(Collectors.joining(",", start, "}"));
    }

    /** Returns the search term that selects a job's groups. */
    public static String jobTerm(String job) {
        return SearchQuery.term(new Label(GroupingKey.JOB, job));
    }
}
