package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Goal: whatever a node accepts, a real Prometheus can scrape in all three formats.
 *
 * <p>Method: each round sends a few unusual pushes to an empty node, and records its scrapes. Prometheus then scrapes
 * every recording as a target of its own. A single scrape of all pushes would always fall back from OpenMetrics to
 * text.
 */
@ClusterTest
class AcceptedIsScrapableTest {
    private static final int ROUNDS = Integer.getInteger("pushes.rounds", 300);

    private static final List<String> FORMATS = List.of(
            "text/plain;version=0.0.4;escaping=allow-utf-8",
            "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8,*/*;q=0.1",
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;escaping=allow-utf-8");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<HttpResponse<byte[]>> scrapes = new ArrayList<>();

    @Test
    void prometheusScrapesEveryAcceptedPush(TestRun run) throws Exception {
        String url = run.cluster()
                .flags("--push.enable-utf8-names")
                .startSingle("n1")
                .gateway()
                .url();
        Set<String> acceptedFormats = new HashSet<>();
        for (int round = 0; round < ROUNDS; round++) {
            UnusualPushes pushes = new UnusualPushes(round);
            for (String job : List.of("a", "b")) {
                UnusualPushes.Push push = pushes.next(job);
                HttpResponse<byte[]> response = send(HttpRequest.newBuilder(URI.create(url + push.path()))
                        .header("Content-Type", push.contentType())
                        .POST(HttpRequest.BodyPublishers.ofByteArray(push.body())));
                assertThat(response.statusCode()).as("round %d", round).isIn(200, 400);
                if (response.statusCode() == 200) {
                    acceptedFormats.add(push.contentType());
                }
            }
            for (String format : FORMATS) {
                scrapes.add(send(HttpRequest.newBuilder(URI.create(url + "/metrics?collect%5B%5D=pushed"))
                        .header("Accept", format)));
            }
            assertThat(send(HttpRequest.newBuilder(URI.create(url + "/api/v2/groups?match=job%3D~%22a%7Cb%22"))
                                    .DELETE())
                            .statusCode())
                    .isEqualTo(200);
        }

        assertThat(acceptedFormats).hasSize(5);
        assertThat(scrapes.stream().map(AcceptedIsScrapableTest::contentTypeOf).distinct())
                .hasSize(FORMATS.size());
        assertThat(findRejectedScrapes(run)).isEmpty();
    }

    @Test
    void droppedTimestampsAreNotScraped(TestRun run) throws Exception {
        Gateway gateway = run.cluster()
                .flags("--push.drop-timestamps")
                .startSingle("dropping")
                .gateway();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        MetricFamily.Builder family = MetricFamily.newBuilder().setName("m").setType(MetricType.GAUGE);
        family.addMetricBuilder().setTimestampMs(1000).getGaugeBuilder().setValue(7);
        family.build().writeDelimitedTo(body);

        gateway.push("/job/a", FORMATS.get(2), body.toByteArray());

        MetricFamily scraped = MetricFamily.parseDelimitedFrom(new ByteArrayInputStream(
                send(HttpRequest.newBuilder(URI.create(gateway.url() + "/metrics?collect%5B%5D=pushed"))
                                .header("Accept", FORMATS.get(2)))
                        .body()));
        assertThat(scraped.getMetric(0).getGauge().getValue()).isEqualTo(7);
        assertThat(scraped.getMetric(0).hasTimestampMs()).isFalse();
    }

    private List<String> findRejectedScrapes(TestRun run) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1000);
        server.createContext("/", exchange -> {
            HttpResponse<byte[]> scrape = scrapes.get(
                    Integer.parseInt(exchange.getRequestURI().getPath().substring(1)));
            exchange.getResponseHeaders().add("Content-Type", contentTypeOf(scrape));
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(scrape.body());
            exchange.close();
        });
        server.start();
        run.addCleanup(() -> server.stop(0));
        String targets = IntStream.range(0, scrapes.size())
                .mapToObj(i -> "{targets: ['127.0.0.1:%d'], labels: {__metrics_path__: /%d, scrape: '%2$d'}}"
                        .formatted(server.getAddress().getPort(), i))
                .collect(Collectors.joining(", "));
        Path configuration = Files.writeString(
                run.directory("prometheus").resolve("prometheus.yml"),
                "scrape_configs: [{job_name: recorded, honor_labels: true, scrape_interval: 4s, static_configs: ["
                        + targets + "]}]");
        Prometheus prometheus = Prometheus.start(
                run,
                "prometheus",
                List.of(),
                configuration,
                "127.0.0.1:" + FreePorts.allocate(),
                List.of("--enable-feature=native-histograms,exemplar-storage"));
        // A busy machine may make a scrape time out, so a target gets two attempts.
        Await.until(
                "Prometheus has scraped every recording",
                () -> prometheus
                                .query("count_over_time(up[1h]) >= 2 or max_over_time(up[1h]) == 1")
                                .size()
                        == scrapes.size());
        return prometheus.query("max_over_time(up[1h]) == 0").stream()
                .map(series -> Integer.parseInt(series.labels().get("scrape")))
                .map(i -> "round " + i / FORMATS.size() + ": "
                        + GoQuote.quote(new String(scrapes.get(i).body(), StandardCharsets.ISO_8859_1)))
                .toList();
    }

    private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static String contentTypeOf(HttpResponse<?> response) {
        return response.headers().firstValue("Content-Type").orElseThrow();
    }
}
