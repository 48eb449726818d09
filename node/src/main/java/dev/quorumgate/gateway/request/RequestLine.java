package dev.quorumgate.gateway.request;

/**
 * A request's method, path and query, as shown in logs and the refused push list. The path and query are not decoded.
 */
public record RequestLine(String method, String path, String query) {
    /** The placeholder for a request that is never logged. */
    public static final RequestLine NONE = new RequestLine("", "", "");

    public static RequestLine ofGrpc(String fullMethodName) {
        return new RequestLine("gRPC", "/" + fullMethodName, "");
    }

    /** Returns the method and the path, without a ping key. */
    public String describe() {
        return method + " " + PingKeys.hideIn(path);
    }
}
