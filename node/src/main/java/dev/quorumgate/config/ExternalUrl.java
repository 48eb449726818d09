package dev.quorumgate.config;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed value of {@code --web.external-url}. The Pushgateway uses only the path, and accepts anything that Go's
 * {@code url.Parse} accepts, so {@link java.net.URI} is too strict.
 *
 * @param base the base URL for links, without a trailing slash, or empty if the value lacks a scheme or a host
 * @param path the percent-decoded path
 */
record ExternalUrl(Optional<String> base, String path) {
    static final ExternalUrl NONE = new ExternalUrl(Optional.empty(), "");

    /** Splits a URL into origin and path. Adapted from RFC 3986, appendix B. */
    private static final Pattern URL_COMPONENTS =
            Pattern.compile("(?<origin>([^:/?#]*:)?(//[^/?#]*)?)(?<path>[^?#]*).*");

    private static final Pattern VALID_ORIGIN =
            Pattern.compile("(?i)([a-z][a-z\\d+.-]*:)?(//(\\[[\\w:.%-]+]|[^\\s:\\[{}|^`\\\\]*)(:\\d*)?)?");
    private static final Pattern COMPLETE_ORIGIN = Pattern.compile(".+://(\\[.+]|[\\p{L}\\w.-]+)(:\\d*)?");
    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final Pattern NEEDS_ESCAPE = Pattern.compile("[\\s\"<>\\[\\]{}|^`\\\\]");

    /** Parses a URL without credentials. Returns empty if it is malformed. */
    static Optional<ExternalUrl> parse(String text) {
        Matcher components = URL_COMPONENTS.matcher(text);
        if (!components.matches()) {
            return Optional.empty();
        }
        String origin = components.group("origin");
        String path = components.group("path");
        if (!VALID_ORIGIN.matcher(origin).matches()
                || INVALID_ESCAPE.matcher(path).find()) {
            return Optional.empty();
        }
        if (!origin.isEmpty() && path.matches("[^/].*")) {
            // Go reads host:9091/x as a scheme without a path. With user:password@host, the web UI would show a secret.
            return path.contains("@") ? Optional.empty() : Optional.of(NONE);
        }
        return Optional.of(new ExternalUrl(
                Optional.of(origin)
                        .filter(COMPLETE_ORIGIN.asMatchPredicate())
                        .map(completeOrigin -> completeOrigin + escape(path).replaceFirst("/$", "")),
                URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8)));
    }

    private static String escape(String path) {
        return NEEDS_ESCAPE
                .matcher(path)
                .replaceAll(match ->
                        URLEncoder.encode(match.group(), StandardCharsets.UTF_8).replace("+", "%20"));
    }
}
