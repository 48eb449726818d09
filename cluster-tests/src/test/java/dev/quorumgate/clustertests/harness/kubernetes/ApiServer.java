package dev.quorumgate.clustertests.harness.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/** A client for the Kubernetes core API, through {@code kubectl proxy}. */
final class ApiServer {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private ApiServer() {}

    static JsonObject get(String path) throws IOException, InterruptedException {
        return send("GET", path, "{}");
    }

    /**
     * Sends a request, and parses the response.
     *
     * @param body lenient JSON, in which field names need no quotes
     */
    static JsonObject send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:8001/api/v1/" + path))
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(
                        method,
                        method.equals("GET")
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(
                                        JsonParser.parseString(body).toString()))
                .build();
        return JsonParser.parseString(CLIENT.send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .getAsJsonObject();
    }

    /** Returns a string field, or an empty string if the field is absent. */
    static String stringField(JsonObject object, String key) {
        return object.has(key) ? object.get(key).getAsString() : "";
    }

    static List<String> stringListField(JsonObject object, String key) {
        return object.has(key)
                ? object.getAsJsonArray(key).asList().stream()
                        .map(JsonElement::getAsString)
                        .toList()
                : List.of();
    }
}
