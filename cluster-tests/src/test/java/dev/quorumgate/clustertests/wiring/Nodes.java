package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Response;
import java.io.IOException;

/** Requests to a node that are expected to succeed. */
final class Nodes {
    private Nodes() {}

    static void push(ClusterNode node, String group, String body) throws IOException, InterruptedException {
        requireOk(node.gateway().push(group, body));
    }

    /** Returns the pushed metrics. Checks the status, because an error response would lack any metric. */
    static String scrape(ClusterNode node) throws IOException, InterruptedException {
        return requireOk(node.gateway().scrapePushed());
    }

    static String requireOk(Response response) {
        assertThat(response.status()).as("%s", response).isEqualTo(200);
        return response.text();
    }

    /** Waits until the node logs that it has raised an alarm of this kind. */
    static void awaitAlarm(ClusterNode node, Alarm.Kind kind) {
        node.log().awaitMessage("alarm=" + kind);
    }
}
