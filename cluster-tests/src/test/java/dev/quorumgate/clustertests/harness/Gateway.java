package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A node as its clients see it. Nothing is ever tried a second time. Calls may overlap. */
public final class Gateway {
    /** Longer than any time-out of a node: it is the node that must end the waiting. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final String PUSHED = "/metrics?collect%5B%5D=pushed";
    private static final String NODE = "/metrics?collect%5B%5D=node";

    private static final HttpClient CLIENT = newClient().build();

    private final HttpClient client;
    private final URI base;
    private final Duration patience;
    private final Map<String, String> headers;

    public Gateway(URI base) {
        this(CLIENT, base, PATIENCE, Map.of());
    }

    private Gateway(HttpClient client, URI base, Duration patience, Map<String, String> headers) {
        this.client = client;
        this.base = base;
        this.patience = patience;
        this.headers = headers;
    }

    /** For a client with TLS that accepts any certificate, and sends {@code USER:PASSWORD}. */
    public static Gateway secured(URI base, String credentials) {
        String encoded = Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        return new Gateway(
                newClient().sslContext(AnyCertificate.context()).build(),
                base,
                PATIENCE,
                Map.of("Authorization", "Basic " + encoded));
    }

    private static HttpClient.Builder newClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5));
    }

    /** The same, for a client that gives up after this time. */
    public Gateway withTimeout(Duration timeout) {
        return new Gateway(client, base, timeout, headers);
    }

    /** {@code http://host:port}. */
    public String url() {
        return base.toString();
    }

    /** PUT: replaces the group, {@code /job/x/name/value}. */
    public Response push(String group, String body) throws IOException, InterruptedException {
        return send(pushRequest(group, body));
    }

    /** PUT, without waiting for the answer. */
    public CompletableFuture<Response> pushAsync(String group, String body) {
        return sendAsync(pushRequest(group, body));
    }

    /** POST: replaces the metrics of the same names in the group. */
    public Response pushAdd(String group, String body) throws IOException, InterruptedException {
        return send(request("/metrics" + group).POST(BodyPublishers.ofString(body)));
    }

    /** PUT of a body in another format. */
    public Response push(String group, String contentType, byte[] body) throws IOException, InterruptedException {
        return send(
                request("/metrics" + group).header("Content-Type", contentType).PUT(BodyPublishers.ofByteArray(body)));
    }

    /** PUT with an idempotency key, by a client that gives up after this time. */
    public Response pushWithKey(String group, String body, String key, Duration timeout)
            throws IOException, InterruptedException {
        return send(pushRequest(group, body).header("Idempotency-Key", key).timeout(timeout));
    }

    /** POST of any body to any path. */
    public Response post(String path, String contentType, String body) throws IOException, InterruptedException {
        return send(request(path).header("Content-Type", contentType).POST(BodyPublishers.ofString(body)));
    }

    public Response delete(String group) throws IOException, InterruptedException {
        return send(request("/metrics" + group).DELETE());
    }

    /** Sends a request without changes to its path. */
    public Response send(String method, String path, String body) throws IOException, InterruptedException {
        BodyPublisher publisher = body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body);
        return send(request(path).method(method, publisher));
    }

    /** Sends a request without a body, and does not wait for the answer. */
    public CompletableFuture<Response> sendAsync(String method, String path) {
        return sendAsync(request(path).method(method, BodyPublishers.noBody()));
    }

    public Response get(String path) throws IOException, InterruptedException {
        return send(request(path));
    }

    /** A scrape in one of the formats that {@code accept} names. */
    public Response get(String path, String accept) throws IOException, InterruptedException {
        return send(request(path).header("Accept", accept));
    }

    /** All that a Prometheus would get. */
    public Response scrape() throws IOException, InterruptedException {
        return get("/metrics");
    }

    /** The pushed series alone: the same bytes on every node at one log index. */
    public Response scrapePushed() throws IOException, InterruptedException {
        return get(PUSHED);
    }

    public CompletableFuture<Response> scrapePushedAsync() {
        return sendAsync(request(PUSHED));
    }

    /** What the node says of itself. */
    public Exposition nodeMetrics() throws IOException, InterruptedException {
        Response response = get(NODE);
        if (response.status() != 200) {
            throw new IOException(url() + " answers a scrape with " + response);
        }
        return Exposition.parse(response.text());
    }

    public boolean isReady() throws InterruptedException {
        return isOk("/-/ready");
    }

    /** Whether the node leads, and a majority has just confirmed that. */
    public boolean isLeader() throws InterruptedException {
        return isOk("/-/leader");
    }

    private boolean isOk(String path) throws InterruptedException {
        try {
            return get(path).status() == 200;
        } catch (IOException e) {
            return false; // it does not run
        }
    }

    private HttpRequest.Builder pushRequest(String group, String body) {
        BodyPublisher publisher = BodyPublishers.ofString(body);
        return request("/metrics" + group).PUT(publisher);
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + path)).timeout(patience);
        headers.forEach(request::header);
        return request;
    }

    private Response send(HttpRequest.Builder request) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        return answer(client.send(request.build(), BodyHandlers.ofString(StandardCharsets.UTF_8)), begun);
    }

    private CompletableFuture<Response> sendAsync(HttpRequest.Builder request) {
        long begun = System.nanoTime();
        return client.sendAsync(request.build(), BodyHandlers.ofString(StandardCharsets.UTF_8))
                .thenApply(response -> answer(response, begun));
    }

    private static Response answer(HttpResponse<String> response, long begun) {
        return new Response(
                response.statusCode(),
                response.headers(),
                response.body(),
                Duration.ofNanos(System.nanoTime() - begun));
    }
}
