package dev.quorumgate.http.server;

import com.google.common.base.Splitter;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Parses a URL query string such as {@code a=1&b=2}. */
public final class QueryString {
    /** Limits the memory for a parsed query, because a parameter of four bytes takes 170. */
    private static final int PARAMETERS_MAX = 10_000;

    private QueryString() {}

    /**
     * Splits a query string into its undecoded parameters.
     *
     * @throws RequestException if there are too many
     */
    public static List<String> split(String query) {
        String[] parameters = query.split("&", PARAMETERS_MAX + 1);
        if (parameters.length > PARAMETERS_MAX) {
            throw new RequestException(
                    RefusalReason.MALFORMED, Reason.of("the query has more than %s parameters", PARAMETERS_MAX));
        }
        return List.of(parameters);
    }

    /**
     * Returns all values of a query parameter, in order, leaving malformed escapes undecoded. Jetty's parser is
     * unsuitable, because it takes quadratic time for a repeated name and a query may be long.
     *
     * @param query the query string, which may be empty
     */
    public static List<String> parseValues(String query, String name) {
        List<String> values = new ArrayList<>();
        for (String parameter : Splitter.on('&').split(query)) {
            int equalsIndex = parameter.indexOf('=');
            if (decodeLeniently(equalsIndex < 0 ? parameter : parameter.substring(0, equalsIndex))
                    .equals(name)) {
                values.add(equalsIndex < 0 ? "" : decodeLeniently(parameter.substring(equalsIndex + 1)));
            }
        }
        return values;
    }

    /** Returns all query parameters by name, each with its values in order. */
    public static SortedMap<String, List<String>> parse(String query) {
        SortedMap<String, List<String>> parameters = new TreeMap<>();
        for (String parameter : split(query)) {
            int equalsIndex = parameter.indexOf('=');
            if (!parameter.isEmpty()) {
                parameters
                        .computeIfAbsent(
                                decodeLeniently(equalsIndex < 0 ? parameter : parameter.substring(0, equalsIndex)),
                                name -> new ArrayList<>())
                        .add(equalsIndex < 0 ? "" : decodeLeniently(parameter.substring(equalsIndex + 1)));
            }
        }
        return parameters;
    }

    /** Decodes a name or value, or returns it unchanged if it has a malformed escape. */
    public static String decodeLeniently(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }
}
