package dev.quorumgate.http.server;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Parses a URL query string such as {@code a=1&b=2}. */
public final class QueryString {
    private QueryString() {}

    /**
     * Returns all values of a query parameter, in order, leaving malformed escapes undecoded. Jetty's parser is
     * unsuitable, because it takes quadratic time for a repeated name and a query may be long.
     *
     * @param query the query string, which may be empty
     */
    public static List<String> values(String query, String name) {
        List<String> values = new ArrayList<>();
        for (String parameter : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            if (decoded(equals < 0 ? parameter : parameter.substring(0, equals)).equals(name)) {
                values.add(equals < 0 ? "" : decoded(parameter.substring(equals + 1)));
            }
        }
        return values;
    }

    /** Returns all query parameters by name, each with its values in order. */
    public static SortedMap<String, List<String>> parameters(String query) {
        SortedMap<String, List<String>> parameters = new TreeMap<>();
        for (String parameter : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            if (!parameter.isEmpty()) {
                parameters
                        .computeIfAbsent(
                                decoded(equals < 0 ? parameter : parameter.substring(0, equals)),
                                name -> new ArrayList<>())
                        .add(equals < 0 ? "" : decoded(parameter.substring(equals + 1)));
            }
        }
        return parameters;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }
}
