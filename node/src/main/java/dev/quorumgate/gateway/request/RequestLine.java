package dev.quorumgate.gateway.request;

import java.util.regex.Pattern;

/**
 * A request's method, path and query, as shown in logs and the refused push list. The path and query are not decoded.
 */
public record RequestLine(String method, String path, String query) {
    /** The placeholder for a request that is never logged. */
    public static final RequestLine NONE = new RequestLine("", "", "");

    /** Matches a ping key of Healthchecks. */
    public static final Pattern PING_KEY = Pattern.compile("[\\w-]{22}");

    private static final Pattern PING_KEY_IN_PATH = Pattern.compile("(?<=/ping/|/ping/job/)" + PING_KEY + "(?=/)");

    public static RequestLine ofGrpc(String fullMethodName) {
        return new RequestLine("gRPC", "/" + fullMethodName, "");
    }

    /**
     * Returns the method and the path, without a Healthchecks ping key, which is a secret at that service.
     *
     * @param job the request's job, whose name may look like a key
     */
    public String describe(String job) {
        return method + " "
                + PING_KEY_IN_PATH
                        .matcher(path)
                        .replaceFirst(match -> match.group().equals(job) ? job : "KEY");
    }
}
