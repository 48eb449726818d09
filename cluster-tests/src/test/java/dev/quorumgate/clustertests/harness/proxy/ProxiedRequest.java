package dev.quorumgate.clustertests.harness.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Set;

/**
 * Serializes a request that the load balancer forwards. Uses HTTP/1.0, so that the node closes the connection at the
 * end of the response.
 */
final class ProxiedRequest {
    /** Connection-specific headers, which are not forwarded. */
    private static final Set<String> OMITTED_HEADERS =
            Set.of("Connection", "Content-length", "Expect", "Http2-settings", "Transfer-encoding", "Upgrade");

    private ProxiedRequest() {}

    static byte[] serialize(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        StringBuilder head =
                new StringBuilder(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " HTTP/1.0\r\n");
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!OMITTED_HEADERS.contains(name)) {
                values.forEach(
                        value -> head.append(name).append(": ").append(value).append("\r\n"));
            }
        });
        head.append("Content-Length: ").append(body.length).append("\r\n\r\n");
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(head.toString().getBytes(ISO_8859_1));
        request.writeBytes(body);
        return request.toByteArray();
    }
}
