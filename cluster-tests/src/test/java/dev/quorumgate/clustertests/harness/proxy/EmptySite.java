package dev.quorumgate.clustertests.harness.proxy;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A web site with an empty page, which gives a test's scripts a separate origin. */
public final class EmptySite {
    private static final byte[] PAGE = "<!doctype html><title>A site</title>".getBytes(StandardCharsets.UTF_8);

    private EmptySite() {}

    /** Serves the site until the test ends, and returns its origin. */
    public static String start(TestRun run) throws IOException {
        LocalServer server = LocalServer.create();
        server.start(run, "/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Content-Type", "text/html");
                exchange.sendResponseHeaders(200, PAGE.length);
                exchange.getResponseBody().write(PAGE);
            }
        });
        return "http://" + server.address();
    }
}
