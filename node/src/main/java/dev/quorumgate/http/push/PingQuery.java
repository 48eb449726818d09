package dev.quorumgate.http.push;

import com.google.common.base.Splitter;
import dev.quorumgate.http.server.QueryString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parameters and the result in a ping's query string. Some clients append their suffix and their own query to a URL
 * that already has one, as in {@code ?expected_every=1d/fail?create=1}. Any other question mark is literal, for example
 * in a message or a cron field.
 *
 * @param result the result of the whole ping, or empty if it reports none
 */
record PingQuery(Map<String, List<String>> parameters, Optional<PingResult> result) {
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

    /** Matches a {@code name=value} parameter whose value has no slash of its own, so that a suffix follows it. */
    private static final Pattern CERTAIN_SUFFIX = Pattern.compile(
            "(?s)((create|grace|max_duration|expected_every|fail_after|run_labels|ping|status)=.*|rid=\\p{XDigit}{8}(-?\\p{XDigit}{4}){4}\\p{XDigit}{8})/.*");

    /**
     * Matches a parameter that ends in a suffix if the text after its last slash is one. In a cron expression, the only
     * useful day-of-week step is {@code /7}. A run ID may end in an attempt number.
     */
    private static final Pattern LIKELY_SUFFIX = Pattern.compile(String.join(
            "|",
            "(?!(m|msg|message)=)(.*/(fail|start)|[^/]*[^/=]/log)",
            "timezone=.*/[^/]*",
            "(rid|schedule)=.*/log",
            "host=(?![\\d.]+/|.*:)[^/]*/[^/]*",
            "schedule=(\\S+ ){4}[^/ ]+/(?!7$)[^/]*"));

    private static final Pattern MESSAGE = Pattern.compile("(m|msg|message)=");

    /**
     * Parses a query string.
     *
     * @param query the undecoded query string, so that {@code %3F} remains a literal question mark
     * @param pathResult the result in the path, which only a clear failure in a parameter overrides
     */
    static PingQuery parse(String query, Optional<PingResult> pathResult) {
        Map<String, List<String>> parameters = split(query);
        List<PingResult> results = new ArrayList<>();
        pathResult.ifPresent(results::add);
        if (pathResult.isEmpty()) {
            parameters.forEach((name, values) -> values.replaceAll(value -> removeSuffix(name, value, results)));
        }
        results.addAll(findResults(parameters, pathResult.isPresent()));
        return new PingQuery(
                parameters, results.stream().reduce(PingResult::merge).or(() -> findPossibleFailure(query)));
    }

    /** Reads parameters to which no client has appended a suffix. */
    static PingQuery of(Map<String, List<String>> parameters) {
        return new PingQuery(parameters, findResults(parameters, false).stream().reduce(PingResult::merge));
    }

    /** Returns these parameters followed by the others, and the first result. */
    PingQuery plus(PingQuery other) {
        Map<String, List<String>> all = new TreeMap<>(parameters);
        other.parameters.forEach((name, values) -> all.merge(
                name,
                values,
                (first, second) ->
                        Stream.concat(first.stream(), second.stream()).toList()));
        return new PingQuery(all, result.or(other::result));
    }

    private static List<PingResult> findResults(Map<String, List<String>> parameters, boolean followsSuffix) {
        List<PingResult> results = new ArrayList<>();
        parameters.forEach((name, values) ->
                values.forEach(value -> ResultParameter.parse(name, value, name + "=" + value)
                        .filter(result -> !followsSuffix || isClearFailure(name, value, result))
                        .ifPresent(results::add)));
        // Uptime Kuma has no start, so borgmatic reports one as "up", and names it in the message.
        if (!followsSuffix
                && parameters.getOrDefault("status", List.of()).contains("up")
                && parameters.getOrDefault("msg", List.of()).contains("start")) {
            results.add(PingResult.START);
        }
        return results;
    }

    private static Map<String, List<String>> split(String query) {
        return QueryString.parse(
                QueryString.split(BORGMATIC_QUERY_START.matcher(query).replaceFirst("&")).stream()
                        .map(parameter ->
                                QUERY_FREE_PARAMETER.matcher(parameter).lookingAt()
                                        ? QUERY_START.matcher(parameter).replaceFirst("&")
                                        : parameter)
                        .collect(Collectors.joining("&")));
    }

    /** A number or a flag may be the client's own data, except in the parameters that are named after it. */
    private static boolean isClearFailure(String name, String rawValue, PingResult result) {
        String value = rawValue.strip();
        ResultParameter parameter = ResultParameter.find(name).orElseThrow();
        boolean mayBeData = PingResult.NUMBER.matcher(value).matches()
                ? parameter != ResultParameter.EXIT_CODE
                : value.equalsIgnoreCase("false");
        return result.isFailure() && result.isReadable() && (!mayBeData || parameter == ResultParameter.SUCCESS);
    }

    /** Returns the value without an appended suffix, and adds that suffix to {@code results}. */
    private static String removeSuffix(String name, String value, List<PingResult> results) {
        int slash = value.lastIndexOf('/');
        if (slash < 0) {
            return value;
        }
        String parameter = name + "=" + value.stripTrailing();
        String suffix = value.substring(slash + 1).strip();
        Optional<PingResult> result = Optional.empty();
        if (CERTAIN_SUFFIX.matcher(parameter).matches()) {
            result = PingResult.parseSuffix(suffix).or(() -> Optional.of(PingResult.unreadable(parameter)));
        } else if (LIKELY_SUFFIX.matcher(parameter).matches()) {
            result = PingResult.parseHealthchecksSuffix(suffix);
        }
        result.ifPresent(results::add);
        return result.isPresent() ? value.substring(0, slash) : value;
    }

    /**
     * Finds a failure that may have been appended to the query, as in {@code ?team=a/2}. It can only precede the end or
     * a second query, and its slash is not encoded.
     */
    private static Optional<PingResult> findPossibleFailure(String query) {
        return Splitter.on('?')
                .splitToStream(query)
                .map(part -> part.substring(part.lastIndexOf('&') + 1))
                .filter(last -> last.contains("/") && !MESSAGE.matcher(last).lookingAt())
                .filter(last -> PingResult.looksLikeFailure(
                        QueryString.decodeLeniently(last.substring(last.lastIndexOf('/') + 1))))
                .findFirst()
                .map(PingResult::unreadable);
    }
}
