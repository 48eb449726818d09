package dev.quorumgate.clustertests.harness.proxy;

import com.sun.net.httpserver.HttpExchange;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/**
 * A reverse proxy that strips a path prefix unknown to the node, and replaces the {@code Host} header, as nginx does.
 */
public final class PrefixStrippingProxy {
    private static final List<String> REQUEST_HEADERS =
            List.of("Accept", "Content-Type", "If-None-Match", "Origin", "Sec-Fetch-Site", "Cookie");
    private static final List<String> RESPONSE_HEADERS =
            List.of("Content-Type", "ETag", "Cache-Control", "Content-Security-Policy");

    private final LocalServer server;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String path;
    private final String target;

    private PrefixStrippingProxy(LocalServer server, String path, String target) {
        this.server = server;
        this.path = path;
        this.target = target;
    }

    /**
     * Starts a proxy that runs until the test ends.
     *
     * @param path the prefix to strip, without a trailing slash
     * @param target the base URL to which the remaining path is appended
     */
    public static PrefixStrippingProxy start(TestRun run, String path, String target) throws IOException {
        LocalServer server = LocalServer.create();
        PrefixStrippingProxy proxy = new PrefixStrippingProxy(server, path, target);
        server.start(run, path + "/", proxy::forward);
        return proxy;
    }

    /** Returns the node's external URL through the proxy, without a trailing slash. */
    public String url() {
        return "http://" + server.address() + path;
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            String requestUri = exchange.getRequestURI().toString();
            HttpRequest.Builder request = HttpRequest.newBuilder(
                            URI.create(target + requestUri.substring(path.length())))
                    .method(
                            exchange.getRequestMethod(),
                            HttpRequest.BodyPublishers.ofByteArray(
                                    exchange.getRequestBody().readAllBytes()));
            for (String name : REQUEST_HEADERS) {
                exchange.getRequestHeaders()
                        .getOrDefault(name, List.of())
                        .forEach(value -> request.header(name, value));
            }
            HttpResponse<byte[]> response = client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            for (String name : RESPONSE_HEADERS) {
                response.headers()
                        .firstValue(name)
                        .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
            }
            byte[] body = response.body();
            exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
