package dev.quorumgate.http.push;

import dev.quorumgate.http.server.QueryString;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses a ping's query string. Some clients append their own query to a URL that already has one, as in
 * {@code ?expected_every=1d/fail?create=1}. Any other question mark is literal, for example in a message or a cron
 * field.
 */
final class PingQuery {
    /**
     * Matches parameters whose values never contain a query string. A run ID that starts with {@code http} is excluded,
     * because it may be a build URL.
     */
    private static final Pattern QUERY_FREE_PARAMETER = Pattern.compile(
            "(create|grace|max_duration|expected_every|fail_after|run_labels|timezone|schedule|host|ping)=|rid=(?!http)");

    private static final Pattern QUERY_START = Pattern.compile("\\?(?=\\w++=)");

    /** Matches the question mark of the queries that borgmatic appends for Healthchecks and Uptime Kuma. */
    private static final Pattern BORGMATIC_QUERY_START =
            Pattern.compile("\\?(?=create=1$|status=(up|down)&msg=\\w++$)");

    private PingQuery() {}

    /**
     * Parses a query string into the values of each parameter.
     *
     * @param query the undecoded query string, so that {@code %3F} remains a literal question mark
     */
    static Map<String, List<String>> parse(String query) {
        return QueryString.parse(Stream.of(
                        BORGMATIC_QUERY_START.matcher(query).replaceFirst("&").split("&", -1))
                .map(parameter -> QUERY_FREE_PARAMETER.matcher(parameter).lookingAt()
                        ? QUERY_START.matcher(parameter).replaceFirst("&")
                        : parameter)
                .collect(Collectors.joining("&")));
    }
}
