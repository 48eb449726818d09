package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.model.HeapPlan;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.PushSettings;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.http.NodeApi;
import dev.quorumgate.http.NodeServices;
import dev.quorumgate.http.server.InProcessServer;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.view.Groups;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM load and compile the code of a push while the node is idle, and not during its first burst. It sends pushes and pings to a
 * second web server, which has no port and a {@link ScratchLog}. So they appear in no data, metric or log of the node.
 */
public final class WarmUp {
    private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

    /** The launcher sets this property together with the thresholds of the compiler. */
    private static final String PROPERTY = "quorumgate.warmUp";

    /** Enough for these thresholds, both with new groups and with existing ones. */
    static final int GROUPS = 100;

    private static final String BODY = """
    # HELP duration_seconds Time of the last run.
    # TYPE duration_seconds gauge
    duration_seconds 12.375
    # HELP last_success_seconds End of the last good run.
    # TYPE last_success_seconds gauge
    last_success_seconds 1700000000
    # TYPE records_total counter
    records_total{result="ok",table="a"} 1200
    records_total{result="failed",table="a"} 3
    """;

    private WarmUp() {}

    /** Runs in the background, if the launcher asks for it. */
    public static void start(NodeServices node) {
        if (Boolean.getBoolean(PROPERTY)) {
            Thread thread = new Thread(
                    () -> {
                        try {
                            run(node);
                        } catch (Exception e) {
                            logger.warn("the warm-up failed, so the first burst of pushes will be slower", e);
                        }
                    },
                    "warm-up");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Returns what the pushes have stored. */
    static Groups run(NodeServices node) throws Exception {
        ScratchLog log = new ScratchLog();
        HeapPlan plan = HeapPlan.ofThisProcess();
        PushSettings settings = node.pushes().settings();
        PushService pushes = new PushService(
                settings, log, new CommandAppender(log), MemoryBudget.forParsing(plan), Optional.empty());
        NodeServices scratch = node.withPushes(pushes, log, new NodeMetrics(BuildInfo.load(), Optional.empty()));
        ServerLimits limits = ServerLimits.of(plan, settings.bodyBytesMax(), false);
        try (WebConfigFile none = WebConfigFile.open(Optional.empty());
                InProcessServer server =
                        new NodeApi(scratch, NodeConfig.Web.on(List.of()), none, limits).servePushesInProcess()) {
            for (int group = 0; group < GROUPS; group++) {
                String key = "/job/warm-up/instance/host-" + group;
                server.send(request("PUT /metrics" + key, BODY));
                server.send(request("PUT /metrics" + key, BODY));
                server.send(request("GET /ping" + key + "/0", ""));
            }
        }
        return log.latest();
    }

    private static String request(String line, String body) {
        return line + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: " + body.length()
                + "\r\n\r\n" + body;
    }
}
