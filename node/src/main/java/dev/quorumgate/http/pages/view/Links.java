package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.PromQl;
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
    public static String buildUrl(String path, String... parameters) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (int i = 0; i < parameters.length; i += 2) {
            if (!parameters[i + 1].isEmpty()) {
                query.add(parameters[i] + "=" + GroupLinks.urlEncode(parameters[i + 1]));
            }
        }
        return path + query;
    }

    /**
     * Returns the URL of a list page with a label added to its search, or null if the label value is so long that the
     * link would bloat the row.
     */
    public static @Nullable String labelFilterUrl(String listPath, String search, Label label) {
        if (label.value().length() > GroupsPage.VALUE_LENGTH_MAX) {
            return null;
        }
        String term = SearchQuery.formatTerm(label);
        if (search.length() > KEPT_SEARCH_LENGTH_MAX) {
            return buildUrl(listPath, "q", term);
        }
        return buildUrl(
                listPath,
                "q",
                (" " + search + " ").contains(" " + term + " ") ? search : (search + " " + term).strip());
    }

    public static String ruleUrl(int number) {
        return "rules?rule=" + number + "#rule-" + number;
    }

    public static @Nullable String jobUrl(String job) {
        return job.length() > JOB_LENGTH_MAX ? null : buildUrl("job", "name", job);
    }

    /** Returns the URL of the Prometheus graph of a group's metric. The URL works in Prometheus 2 and 3. */
    public static String graphUrl(String prometheusUrl, String metric, boolean isDistribution, List<Label> labels) {
        // A native histogram uses the plain metric name; classic histograms and summaries have a _count series.
        String query = buildSelector(metric, labels)
                + (isDistribution ? " or " + buildSelector(metric + "_count", labels) : "");
        return buildUrl(prometheusUrl + "/graph", "g0.expr", query, "g0.tab", "0", "g0.range_input", "1w");
    }

    static String buildSelector(String metric, List<Label> labels) {
        String prefix =
                NameRules.LEGACY.isValidLabelName(metric) ? metric + "{" : "{__name__=" + PromQl.quote(metric) + ",";
        return labels.stream()
                .map(label -> PromQl.formatLabelName(label.name()) + "=" + PromQl.quote(label.value()))
                .collect(Collectors.joining(",", prefix, "}"));
    }

    /** Returns the search term that selects a job's groups. */
    public static String jobSearchTerm(String job) {
        return SearchQuery.formatTerm(new Label(GroupingKey.JOB, job));
    }
}
