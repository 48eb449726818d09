package dev.quorumgate.gateway.request;

import java.util.regex.Pattern;

/** Recognizes the ping keys of Healthchecks, which are secrets at that service. */
public final class PingKeys {
    private static final Pattern KEY = Pattern.compile("[\\w-]{22}");

    /** Also matches the rejected paths of a client whose base URL ends in a slash, or lacks {@code /ping}. */
    private static final Pattern KEY_IN_PATH = Pattern.compile("(/ping/++|^/++)" + KEY + "(?=/|$)");

    private PingKeys() {}

    /** Returns whether a path segment has the length and the characters of a key. */
    public static boolean isWellFormed(String segment) {
        return KEY.matcher(segment).matches();
    }

    /** Returns a request's path with {@code KEY} in the place of its key, for logs and pages. */
    public static String hideIn(String path) {
        return KEY_IN_PATH.matcher(path).replaceFirst("$1KEY");
    }
}
