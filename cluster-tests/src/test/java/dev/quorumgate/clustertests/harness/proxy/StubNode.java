package dev.quorumgate.clustertests.harness.proxy;

import com.sun.net.httpserver.HttpExchange;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A fake node for load balancer tests. Records each request, and then returns a fixed status or closes the connection.
 */
public final class StubNode {
    /** A pseudo status that makes the stub read the request and close the connection without responding. */
    public static final int NO_RESPONSE = 0;

    private final LocalServer server;
    private final String prefix;
    private final int status;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> keys = new CopyOnWriteArrayList<>();
    private final List<String> forwardedFor = new CopyOnWriteArrayList<>();
    private volatile boolean ready = true;
    private volatile Runnable beforeResponse = () -> {};

    private StubNode(LocalServer server, String prefix, int status) {
        this.server = server;
        this.prefix = prefix;
        this.status = status;
    }

    /** Starts a stub that runs until the test ends. */
    public static StubNode start(TestRun run, int status) throws IOException {
        return start(run, "", status);
    }

    /** Starts a stub with a route prefix. Other paths return 404. */
    public static StubNode start(TestRun run, String prefix, int status) throws IOException {
        LocalServer server = LocalServer.create();
        StubNode node = new StubNode(server, prefix, status);
        server.start(run, prefix + "/", node::handle);
        return node;
    }

    /** Returns the listen address as {@code host:port}. */
    public String address() {
        return server.address();
    }

    /** Returns the received requests except health checks, in the form {@code PUT /metrics/job/x}. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    public List<String> idempotencyKeys() {
        return List.copyOf(keys);
    }

    /** Returns the {@code X-Forwarded-For} headers of each request, joined with commas. */
    public List<String> forwardedFor() {
        return List.copyOf(forwardedFor);
    }

    /** Makes {@code /-/ready} return 503, while {@code /-/healthy} still returns 200. */
    public void markUnready() {
        ready = false;
    }

    /** Sets an action to run before each response, except for health checks. */
    public void runBeforeResponse(Runnable action) {
        beforeResponse = action;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            if (exchange.getProtocol().equals("HTTP/1.1")
                    && !exchange.getRequestHeaders().containsKey("Host")) {
                exchange.sendResponseHeaders(400, -1); // as a node does
                return;
            }
            String path = exchange.getRequestURI().getPath();
            if (path.equals(prefix + "/-/ready") || path.equals(prefix + "/-/healthy")) {
                exchange.sendResponseHeaders(ready || path.endsWith("/-/healthy") ? 200 : 503, -1);
                return;
            }
            requests.add(exchange.getRequestMethod() + " " + path);
            keys.addAll(exchange.getRequestHeaders().getOrDefault("Idempotency-Key", List.of()));
            forwardedFor.add(
                    String.join(", ", exchange.getRequestHeaders().getOrDefault("X-Forwarded-For", List.of())));
            beforeResponse.run();
            if (status != NO_RESPONSE) {
                exchange.sendResponseHeaders(status, -1);
            }
        }
    }
}
