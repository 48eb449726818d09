package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.GroupPath;
import dev.quorumgate.gateway.query.SeriesFocus;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The URLs of a group, relative to the web UI's base path.
 *
 * <p>The group page's URL has one query parameter per label, which works for any labels.
 *
 * @param query the grouping labels as a query string, for the group page
 * @param path the grouping key as the URL path that follows {@code metrics} or {@code api/v2/groups}, or empty if no
 *     path can identify the group
 */
public record GroupLinks(String query, Optional<String> path) {
    static GroupLinks of(GroupingKey key, NameRules nameRules) {
        return new GroupLinks(toQueryString(key), GroupPath.of(key, nameRules));
    }

    private static String toQueryString(GroupingKey key) {
        return labelsWithJobFirst(key).stream()
                .map(label -> urlEncode(label.name()) + "=" + urlEncode(label.value()))
                .collect(Collectors.joining("&"));
    }

    static List<Label> labelsWithJobFirst(GroupingKey key) {
        return Stream.concat(
                        key.labels().stream().filter(GroupLinks::isJobLabel),
                        key.labels().stream().filter(label -> !isJobLabel(label)))
                .toList();
    }

    static boolean isJobLabel(Label label) {
        return label.name().equals(GroupingKey.JOB);
    }

    static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    public String pageUrl() {
        return "group?" + query;
    }

    /** Returns the URL of the page that begins with the series that contain the words. */
    public String searchUrl(List<String> words) {
        return metricUrl(words, "", 0);
    }

    /** Returns the URL of the page with only one metric, from the given series on. */
    public String metricUrl(List<String> words, String metric, int firstSeries) {
        return pageUrl()
                + Links.buildUrl("", new SeriesFocus(words, metric, firstSeries).toParameters())
                        .replace('?', '&');
    }

    public String textFormatUrl() {
        return "group.txt?" + query;
    }
}
