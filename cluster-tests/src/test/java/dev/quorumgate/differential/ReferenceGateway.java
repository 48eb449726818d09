package dev.quorumgate.differential;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prerequisites;
import dev.quorumgate.differential.wire.HttpConnection;
import dev.quorumgate.differential.wire.Reply;
import dev.quorumgate.differential.wire.Request;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A real Pushgateway 1.11 process without persistence. It acknowledges deletions and unchecked pushes before applying
 * them, so {@link #send} waits until they are applied.
 */
final class ReferenceGateway {
    private static final String BARRIER_PATH = "/metrics/job/" + GatewayPair.BARRIER;
    private static final long POLL_MILLIS = 2;
    private static final int FALLBACK_DELAY_POLLS = 25;

    private final GatewayMode mode;
    private final NodeProcess process;
    private final Gateway gateway;
    private final HttpConnection connection;
    private int barrierCount;
    private int restartCount;

    private ReferenceGateway(GatewayMode mode, NodeProcess process, int port) {
        this.mode = mode;
        this.process = process;
        this.gateway = new Gateway(URI.create("http://127.0.0.1:" + port));
        this.connection = new HttpConnection(port);
    }

    /** Starts a Pushgateway that stops when {@code run} closes. Skips the test if version 1.11 is unavailable. */
    static ReferenceGateway start(TestRun run, GatewayMode mode) throws IOException, InterruptedException {
        int port = FreePorts.allocate();
        List<String> command = new ArrayList<>(List.of(
                ClientTools.fetchProgram("pushgateway").toString(),
                // The empty name prevents loading a file that another Pushgateway left here.
                "--persistence.file=",
                "--web.listen-address=127.0.0.1:" + port));
        command.addAll(mode.flags());
        ReferenceGateway pushgateway = new ReferenceGateway(mode, run.newProcess("pushgateway", command), port);
        pushgateway.startProcess();
        String version = pushgateway
                .gateway
                .scrape()
                .text()
                .replaceAll("(?s).*pushgateway_build_info\\{[^}]*,version=\"([^\"]*)\".*", "$1");
        Prerequisites.require(version.startsWith("1.11."), "the fetched Pushgateway is " + version + ", not 1.11");
        return pushgateway;
    }

    Reply send(Request request) throws IOException, InterruptedException {
        if (!process.isRunning()) {
            restartCount++;
            startProcess();
        }
        Reply reply = connection.send(request);
        if (reply.status() == 202) {
            awaitPendingWrites();
        }
        return reply;
    }

    Reply sendWithoutWaiting(Request request) throws IOException {
        return connection.send(request);
    }

    /** Removes all groups, including invalid groups that make every scrape and push fail. */
    void wipe() throws IOException, InterruptedException {
        Reply reply = send(Request.of("PUT", "/api/v1/admin/wipe"));
        if (reply.status() != 202) {
            throw new IOException("the Pushgateway does not wipe: " + reply);
        }
    }

    /** Returns how many times the Pushgateway was restarted because a request had crashed it. */
    int restartCount() {
        return restartCount;
    }

    /**
     * Waits until all acknowledged writes are applied. The Pushgateway applies writes on one thread, in the order of
     * their responses.
     */
    private void awaitPendingWrites() throws IOException, InterruptedException {
        barrierCount++;
        Reply pushed = connection.send(Request.put(BARRIER_PATH, GatewayPair.BARRIER + " " + barrierCount + "\n"));
        if (mode.checksConsistency()) {
            return; // the response to a checked push comes only after the push is processed
        }
        String familyKey = "\"" + GatewayPair.BARRIER + "\":{";
        String value = "\"value\":\"" + barrierCount + "\"";
        for (int tries = 0; tries < 5000; tries++) {
            Reply response = connection.send(Request.of("GET", "/api/v1/metrics"));
            int familyOffset = response.text().indexOf(familyKey);
            if (familyOffset >= 0 && response.text().indexOf(value, familyOffset) >= 0) {
                return;
            }
            if (response.status() == 0) {
                // An inconsistent native histogram crashes the Pushgateway's query handler, so fall back to a fixed
                // delay.
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS * FALLBACK_DELAY_POLLS);
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IOException(
                "the Pushgateway does not show push " + barrierCount + ", which it answered by " + pushed);
    }

    private void startProcess() throws IOException {
        process.start();
        Await.until("the Pushgateway is ready", gateway::isReady);
    }
}
