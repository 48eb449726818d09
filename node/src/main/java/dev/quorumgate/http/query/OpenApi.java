package dev.quorumgate.http.query;

import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Serves the OpenAPI description of {@code /api/v2}, with the server URL set to the API's path on this node. */
public final class OpenApi implements Handler {
    private static final String RESOURCE = "/openapi.json";
    private static final String DEFAULT_SERVER_URL = "\"url\": \"/api/v2\"";

    private final byte[] description;

    /**
     * Loads the OpenAPI description from the classpath.
     *
     * @param basePath the API's base path on this node
     */
    public OpenApi(String basePath) {
        try (InputStream in = OpenApi.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IllegalStateException(RESOURCE + " is missing from the JAR file");
            }
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            description = text.replace(DEFAULT_SERVER_URL, "\"url\": \"" + basePath + "\"")
                    .getBytes(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + RESOURCE, e);
        }
    }

    @Override
    public void handle(Context ctx) throws InvalidParameterException {
        QueryParameters.of(ctx);
        PlainResponse.sendBytes(ctx, 200, JsonResponse.JSON, description);
    }
}
