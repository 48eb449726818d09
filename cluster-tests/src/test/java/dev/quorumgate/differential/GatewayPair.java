package dev.quorumgate.differential;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.differential.wire.HttpConnection;
import dev.quorumgate.differential.wire.Reply;
import dev.quorumgate.differential.wire.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** A Quorumgate node and a Pushgateway that receive the same requests, one gateway after the other. */
final class GatewayPair implements AutoCloseable {
    private static final AtomicInteger PAIR_COUNT = new AtomicInteger();

    /**
     * The job and metric name of a marker push that shows when the Pushgateway has applied all acknowledged writes. No
     * generated request uses this name.
     */
    static final String BARRIER = "differential_barrier";

    private final GatewayMode mode;
    private final TestRun run;
    private final HttpConnection quorumgate;
    private final ReferenceGateway pushgateway;

    private GatewayPair(GatewayMode mode, TestRun run, int port, ReferenceGateway pushgateway) {
        this.mode = mode;
        this.run = run;
        this.quorumgate = new HttpConnection(port);
        this.pushgateway = pushgateway;
    }

    static GatewayPair start(GatewayMode mode) throws IOException, InterruptedException {
        // Pairs of one mode may run at the same time, each with its own data.
        String name = mode.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + PAIR_COUNT.incrementAndGet();
        TestRun run = new TestRun(Path.of("differential", name));
        try {
            ReferenceGateway pushgateway = ReferenceGateway.start(run, mode);
            ClusterNode node = run.cluster()
                    .nodes(1)
                    .flags(mode.flags().toArray(String[]::new))
                    .start()
                    .leader();
            return new GatewayPair(mode, run, node.address().httpUri().getPort(), pushgateway);
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            run.close();
            throw e;
        }
    }

    GatewayMode mode() {
        return mode;
    }

    int restartCount() {
        return pushgateway.restartCount();
    }

    /** Sends a request to both gateways, and then scrapes both. */
    SequenceStep send(List<Request> previousRequests, Request request) throws IOException, InterruptedException {
        Reply quorumgateReply = quorumgate.send(request);
        Reply pushgatewayReply = pushgateway.send(request);
        return new SequenceStep(
                mode,
                previousRequests,
                request,
                quorumgateReply,
                pushgatewayReply,
                Exposition.of(quorumgate.send(scrapeRequest("/metrics?collect[]=pushed"))),
                Exposition.of(pushgateway.sendWithoutWaiting(scrapeRequest("/metrics"))));
    }

    /** Wipes all groups from both gateways. */
    void reset() throws IOException, InterruptedException {
        pushgateway.wipe();
        Reply wiped = quorumgate.send(Request.of("PUT", "/api/v1/admin/wipe"));
        if (wiped.status() != 202) {
            throw new IOException("a node cannot be emptied: " + wiped);
        }
    }

    @Override
    public void close() {
        run.close();
    }

    private Request scrapeRequest(String target) {
        return Request.of("GET", target, "Accept: text/plain;version=0.0.4;escaping=" + mode.escapingScheme());
    }
}
