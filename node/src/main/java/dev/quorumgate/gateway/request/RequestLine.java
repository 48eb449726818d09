package dev.quorumgate.gateway.request;

/** A request as logs and the list of refused pushes name it. The path and the query are not decoded. */
public record RequestLine(String method, String path, String query) {
    /** For a request that no log names. */
    public static final RequestLine NONE = new RequestLine("", "", "");

    public static RequestLine ofGrpc(String fullMethodName) {
        return new RequestLine("gRPC", "/" + fullMethodName, "");
    }
}
