package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Addresses of lists and graphs. Those of this node are relative, because it does not know the path under which a proxy exposes it. */
public final class Links {
    /** Each label of a page repeats the search, so a longer one is replaced instead. */
    private static final int KEPT_SEARCH_LENGTH_MAX = 120;

    /** A longer name would make each row long, and proxies refuse such addresses. */
    private static final int JOB_LENGTH_MAX = 2000;

    private Links() {}

    /** Returns an address with parameters: a name, a value, and so on. Those with an empty value are left out. */
    public static String to(String path, String... parameters) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (int i = 0; i < parameters.length; i += 2) {
            if (!parameters[i + 1].isEmpty()) {
                query.add(parameters[i] + "=" + GroupLinks.encoded(parameters[i + 1]));
            }
        }
        return path + query;
    }

    /** Returns a list with a label added to its search. A long value gets no link, which would make each row long. */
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

    /** Returns the graph of a metric of a group. Prometheus 2 and 3 both understand this address. */
    public static String graph(String prometheus, String metric, boolean hasCount, List<Label> labels) {
        // A native histogram has the name itself; other distributions have a series with their count.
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

    /** Returns the search for the groups of a job. */
    public static String jobTerm(String job) {
        return SearchQuery.term(new Label(GroupingKey.JOB, job));
    }
}
