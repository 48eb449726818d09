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

/** An HTTP client for a node or load balancer. Never retries. Thread-safe. */
public final class Gateway {
    /** Longer than any timeout of a node, so that the node times out first. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    private static final String PUSHED_METRICS_PATH = "/metrics?collect%5B%5D=pushed";
    private static final String NODE_METRICS_PATH = "/metrics?collect%5B%5D=node";

    private static final HttpClient CLIENT = newClient().build();

    private final HttpClient client;
    private final URI base;
    private final Duration requestTimeout;
    private final Map<String, String> headers;

    public Gateway(URI base) {
        this(CLIENT, base, DEFAULT_TIMEOUT, Map.of());
    }

    private Gateway(HttpClient client, URI base, Duration requestTimeout, Map<String, String> headers) {
        this.client = client;
        this.base = base;
        this.requestTimeout = requestTimeout;
        this.headers = headers;
    }

    /** Creates a TLS client that trusts any certificate, and uses basic auth with {@code USER:PASSWORD}. */
    public static Gateway withTlsAndAuth(URI base, String credentials) {
        String encoded = Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        return new Gateway(
                newClient().sslContext(TrustAllManager.createSslContext()).build(),
                base,
                DEFAULT_TIMEOUT,
                Map.of("Authorization", "Basic " + encoded));
    }

    private static HttpClient.Builder newClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5));
    }

    /** Returns a copy of this client with the given request timeout. */
    public Gateway withTimeout(Duration timeout) {
        return new Gateway(client, base, timeout, headers);
    }

    /** Returns the base URL, such as {@code http://host:port}. */
    public String url() {
        return base.toString();
    }

    /** Replaces a group with PUT. The group is given as a path, such as {@code /job/x/name/value}. */
    public Response push(String group, String body) throws IOException, InterruptedException {
        return send(newPushRequest(group, body));
    }

    /** Replaces a group with PUT, without waiting for the response. */
    public CompletableFuture<Response> pushAsync(String group, String body) {
        return sendAsync(newPushRequest(group, body));
    }

    /** Pushes with POST, which replaces only the group's metrics with the same names. */
    public Response pushAdd(String group, String body) throws IOException, InterruptedException {
        return send(newRequest("/metrics" + group).POST(BodyPublishers.ofString(body)));
    }

    /** Replaces a group with PUT, using the given content type. */
    public Response push(String group, String contentType, byte[] body) throws IOException, InterruptedException {
        return send(newRequest("/metrics" + group)
                .header("Content-Type", contentType)
                .PUT(BodyPublishers.ofByteArray(body)));
    }

    /** Pushes with PUT, an idempotency key and the given request timeout. */
    public Response pushWithKey(String group, String body, String key, Duration timeout)
            throws IOException, InterruptedException {
        return send(newPushRequest(group, body).header("Idempotency-Key", key).timeout(timeout));
    }

    public Response post(String path, String contentType, String body) throws IOException, InterruptedException {
        return send(newRequest(path).header("Content-Type", contentType).POST(BodyPublishers.ofString(body)));
    }

    public Response delete(String group) throws IOException, InterruptedException {
        return send(newRequest("/metrics" + group).DELETE());
    }

    /** Sends a request with the path exactly as given. */
    public Response send(String method, String path, String body) throws IOException, InterruptedException {
        BodyPublisher publisher = body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body);
        return send(newRequest(path).method(method, publisher));
    }

    /** Sends a request without a body, and does not wait for the response. */
    public CompletableFuture<Response> sendAsync(String method, String path) {
        return sendAsync(newRequest(path).method(method, BodyPublishers.noBody()));
    }

    public Response get(String path) throws IOException, InterruptedException {
        return send(newRequest(path));
    }

    /** Sends a GET request with the given {@code Accept} header. */
    public Response get(String path, String accept) throws IOException, InterruptedException {
        return send(newRequest(path).header("Accept", accept));
    }

    /** Scrapes both the pushed metrics and the node metrics, as Prometheus does. */
    public Response scrape() throws IOException, InterruptedException {
        return get("/metrics");
    }

    /** Scrapes only the pushed metrics. All nodes return identical bytes at the same log index. */
    public Response scrapePushed() throws IOException, InterruptedException {
        return get(PUSHED_METRICS_PATH);
    }

    public CompletableFuture<Response> scrapePushedAsync() {
        return sendAsync(newRequest(PUSHED_METRICS_PATH));
    }

    /** Scrapes and parses the node's internal metrics. */
    public Exposition nodeMetrics() throws IOException, InterruptedException {
        Response response = get(NODE_METRICS_PATH);
        if (response.status() != 200) {
            throw new IOException(url() + " answers a scrape with " + response);
        }
        return Exposition.parse(response.text());
    }

    public boolean isReady() throws InterruptedException {
        return isStatusOk("/-/ready");
    }

    /** Returns true if a quorum has just confirmed that the node is the leader. */
    public boolean isLeader() throws InterruptedException {
        return isStatusOk("/-/leader");
    }

    private boolean isStatusOk(String path) throws InterruptedException {
        try {
            return get(path).status() == 200;
        } catch (IOException e) {
            return false; // the node is down
        }
    }

    private HttpRequest.Builder newPushRequest(String group, String body) {
        BodyPublisher publisher = BodyPublishers.ofString(body);
        return newRequest("/metrics" + group).PUT(publisher);
    }

    private HttpRequest.Builder newRequest(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + path)).timeout(requestTimeout);
        headers.forEach(request::header);
        return request;
    }

    private Response send(HttpRequest.Builder request) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        return toResponse(client.send(request.build(), BodyHandlers.ofString(StandardCharsets.UTF_8)), startNanos);
    }

    private CompletableFuture<Response> sendAsync(HttpRequest.Builder request) {
        long startNanos = System.nanoTime();
        return client.sendAsync(request.build(), BodyHandlers.ofString(StandardCharsets.UTF_8))
                .thenApply(response -> toResponse(response, startNanos));
    }

    private static Response toResponse(HttpResponse<String> response, long startNanos) {
        return new Response(
                response.statusCode(),
                response.headers(),
                response.body(),
                Duration.ofNanos(System.nanoTime() - startNanos));
    }
}
