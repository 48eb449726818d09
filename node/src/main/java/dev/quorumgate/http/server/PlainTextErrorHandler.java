package dev.quorumgate.http.server;

import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/**
 * Writes plain text errors instead of Jetty's HTML for requests that never reach Javalin, for example because the
 * request line is malformed or the headers are too long.
 */
final class PlainTextErrorHandler {
    private PlainTextErrorHandler() {}

    static void write(Request request, Response response, Callback callback) {
        int code = response.getStatus();
        String status = code + " " + HttpStatus.getMessage(code);
        Object message = request.getAttribute(ErrorHandler.ERROR_MESSAGE);
        String body = message == null || status.endsWith(message.toString())
                ? status + hintForStatus(code)
                : status + ": " + message;
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, PlainResponse.PLAIN_TEXT);
        response.getHeaders().put("X-Content-Type-Options", "nosniff");
        Content.Sink.write(response, true, body + "\n", callback);
    }

    /** Returns an explanation to append to Jetty's bare status line, or an empty string if the status needs none. */
    private static String hintForStatus(int code) {
        return switch (code) {
            case HttpStatus.BAD_REQUEST_400 ->
                ": the request line or the length of the body is invalid; in a path, "
                        + "each % needs two hexadecimal digits, %00 is not allowed, and \"..\" must not lead out of it";
            case HttpStatus.URI_TOO_LONG_414, HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431 ->
                ": request line and headers are limited to " + ServerLimits.REQUEST_HEADER_BYTES_MAX
                        + " bytes in total";
            case HttpStatus.EXPECTATION_FAILED_417 -> ": only \"Expect: 100-continue\" is supported";
            case HttpStatus.SERVICE_UNAVAILABLE_503 -> ": this node is stopping; nothing was stored, try another node";
            default -> "";
        };
    }
}
