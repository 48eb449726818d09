package dev.quorumgate.gateway.request;

import java.util.regex.Pattern;

/** Recognizes the ping keys of Healthchecks, which are secrets at that service. */
public final class PingKeys {
    private static final Pattern KEY = Pattern.compile("[\\w-]{22}");

    /** Also matches the rejected paths of a client whose base URL ends in a slash, or lacks {@code /ping}. */
    private static final Pattern KEY_IN_PATH = Pattern.compile("(/ping/++(job/++)?|^/++)(" + KEY + ")(?=/|$)");

    /** Matches names that consist of words, unlike the random keys. */
    private static final Pattern WORDS = Pattern.compile(String.join(
            "|",
            "[a-z]+\\d*",
            "([A-Z]?[a-z\\d]++|[A-Z\\d]++)([-_]([A-Z]?[a-z\\d]++|[A-Z\\d]++))+",
            "[a-z]*([-_]?([A-Z]{2,3})?[A-Z][a-z]{2,})+[-_]?[A-Z]{0,3}\\d*"));

    private PingKeys() {}

    /** Returns whether a path segment has the length and the characters of a key. */
    public static boolean isWellFormed(String segment) {
        return KEY.matcher(segment).matches();
    }

    /** Returns whether a path segment in the place of a job name is more likely a key. */
    public static boolean isMisplacedKey(String segment) {
        return isWellFormed(segment) && !WORDS.matcher(segment).matches();
    }

    /** Returns a request's path with {@code KEY} in the place of its key, for logs and pages. */
    public static String hideIn(String path) {
        return KEY_IN_PATH
                .matcher(path)
                .replaceFirst(match -> match.group(2) == null || isMisplacedKey(match.group(3)) ? "$1KEY" : "$0");
    }
}
