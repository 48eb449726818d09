package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

/**
 * Goal: if only some groups declare a metric's type, all its series are exposed with that type, so a script can add or
 * remove a TYPE line.
 */
class DeclaredTypesTest extends SharedServer {
    private static final String TYPED_BODY = "# TYPE m gauge\nm 2\n";
    private static final String PROTOBUF =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";

    @Test
    void acceptsTypedPushOfMetricUntypedInOtherGroups() throws IOException {
        for (String host : new String[] {"h1", "h2"}) {
            assertThat(put(host, "m 1\n").status()).isEqualTo(200);
        }

        assertThat(put("h1", TYPED_BODY).status()).isEqualTo(200);
        assertThat(scrape()).contains("""
                # TYPE m gauge
                m{instance="h2",job="a"} 1
                m{instance="h1",job="a"} 2
                """);

        assertThat(put("h2", TYPED_BODY).status()).isEqualTo(200);
        assertThat(put("h1", "m 3\n").status()).isEqualTo(200);
        assertThat(put("h3", "m 4\n").status()).isEqualTo(200);
        assertThat(scrape())
                .contains("# TYPE m gauge\n", "m{instance=\"h1\",job=\"a\"} 3\n", "m{instance=\"h3\",job=\"a\"} 4\n");
    }

    @Test
    void protobufScrapeAppliesDeclaredTypeToAllSeries() throws IOException {
        put("h1", "m 1\n");
        put("h2", "# TYPE m counter\nm 2\n");

        MetricFamily family = scrapeFamily("m");

        assertThat(family.getType()).isEqualTo(MetricType.COUNTER);
        assertThat(family.getMetricList()).allMatch(Metric::hasCounter).hasSize(2);
        put("h2", TYPED_BODY);
        assertThat(scrapeFamily("m").getMetricList()).allMatch(Metric::hasGauge).hasSize(2);
    }

    @Test
    void metricBecomesUntypedAfterLastTypedGroupIsDeleted() throws IOException {
        put("h1", "m 1\n");
        put("h2", TYPED_BODY);

        server.delete("/metrics/job/a/instance/h2");

        assertThat(scrape()).contains("# TYPE m untyped\nm{instance=\"h1\",job=\"a\"} 1\n");
        assertThat(put("h3", "# TYPE m counter\nm 1\n").status()).isEqualTo(200);
    }

    @Test
    void typeConflictErrorNamesConflictingGroup() throws IOException {
        put("h1", "m 1\n");
        put("h2", TYPED_BODY);

        assertThat(put("h3", "# TYPE m counter\nm 1\n").text())
                .contains("it is pushed as counter, and group {instance=\"h2\",job=\"a\"} holds it as gauge");
        assertThat(put("h3", "# TYPE m histogram\nm_count 1\n").text())
                .contains("is not a")
                .contains("it is pushed as histogram");
    }

    @Test
    void rejectsDuplicateSeriesAcrossGroupsRegardlessOfType() throws IOException {
        server.put("/metrics/job/a", "m{instance=\"h1\"} 1\n");

        Reply reply = put("h1", TYPED_BODY);

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text())
                .contains("was collected before with the same name and label values: group {job=\"a\"}");
    }

    private static Reply put(String host, String body) throws IOException {
        return server.put("/metrics/job/a/instance/" + host, body);
    }

    private static String scrape() throws IOException {
        return server.get("/metrics?collect[]=pushed").text();
    }

    private static MetricFamily scrapeFamily(String name) throws IOException {
        InputStream in = new ByteArrayInputStream(
                server.get("/metrics?collect[]=pushed", "Accept: " + PROTOBUF).body());
        for (MetricFamily family = MetricFamily.parseDelimitedFrom(in);
                family != null;
                family = MetricFamily.parseDelimitedFrom(in)) {
            if (family.getName().equals(name)) {
                return family;
            }
        }
        throw new AssertionError("no family " + name);
    }
}
