package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.GroupPath;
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
 * @param query the grouping labels as a query string, for the group page
 * @param path the grouping key as the URL path that follows {@code metrics} or {@code api/v2/groups}, or empty if no
 *     path can identify the group
 */
public record GroupLinks(String query, Optional<String> path) {
    static GroupLinks of(GroupingKey key, NameRules names) {
        return new GroupLinks(query(key), GroupPath.of(key, names));
    }

    private static String query(GroupingKey key) {
        return jobFirst(key).stream()
                .map(label -> encoded(label.name()) + "=" + encoded(label.value()))
                .collect(Collectors.joining("&"));
    }

    static List<Label> jobFirst(GroupingKey key) {
        return Stream.concat(
                        key.labels().stream().filter(GroupLinks::isJob),
                        key.labels().stream().filter(label -> !isJob(label)))
                .toList();
    }

    static boolean isJob(Label label) {
        return label.name().equals(GroupingKey.JOB);
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    public String page() {
        return "group?" + query;
    }

    public String text() {
        return "group.txt?" + query;
    }
}
