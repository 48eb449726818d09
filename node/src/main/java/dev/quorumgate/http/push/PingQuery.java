package dev.quorumgate.http.push;

import dev.quorumgate.http.server.QueryString;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the query of a ping. Some clients append their own query to a URL that has one already, as in
 * {@code ?expected_every=1d/fail?create=1}. Any other question mark is text, for example in a message or a cron field.
 */
final class PingQuery {
    /** The values of these parameters never contain a query. A run ID may be the URL of a build. */
    private static final Pattern SETTING = Pattern.compile(
            "(create|grace|max_duration|expected_every|fail_after|run_labels|timezone|schedule|host|ping)=|rid=(?!http)");

    private static final Pattern ANY_QUERY = Pattern.compile("\\?(?=\\w++=)");

    /** What borgmatic appends for Healthchecks and for Uptime Kuma. */
    private static final Pattern KNOWN_QUERY = Pattern.compile("\\?(?=create=1$|status=(up|down)&msg=\\w++$)");

    private PingQuery() {}

    /** @param query not yet decoded, so that {@code %3F} stays text */
    static Map<String, List<String>> parse(String query) {
        return QueryString.parameters(
                Stream.of(KNOWN_QUERY.matcher(query).replaceFirst("&").split("&", -1))
                        .map(parameter -> SETTING.matcher(parameter).lookingAt()
                                ? ANY_QUERY.matcher(parameter).replaceFirst("&")
                                : parameter)
                        .collect(Collectors.joining("&")));
    }
}
