package dev.quorumgate.app.lifecycle;

import dev.quorumgate.admin.service.JavaRuntime;
import dev.quorumgate.cluster.model.HeapBudgets;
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
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM load and compile the code of a push while the node is idle, and not during its first burst. It sends pushes and pings to a
 * second web server, which has no port and a {@link InMemoryCommandLog}. So they appear in no data, metric or log of the node.
 */
public final class WarmUp {
    private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

    /** The value {@code false} turns the warm-up off. */
    private static final String PROPERTY = "quorumgate.warmUp";

    /** Enough for the thresholds of the launcher's profiles, both with new groups and with existing ones. */
    static final int GROUPS = 100;

    /** More would delay the start by more than they shorten a burst at the moment of readiness. */
    private static final int GROUPS_BEFORE_READY = 25;

    /** A starved node is better ready and slow. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    private final NodeServices node;
    private final JavaRuntime java;
    private final Thread thread = new Thread(this::runIfWanted, "warm-up");
    private final CountDownLatch firstGroups = new CountDownLatch(GROUPS_BEFORE_READY);

    /** Once the node has applied this command, real pushes have done the rest of the work, and need the processor. */
    private volatile long lastSequence = Long.MAX_VALUE;

    public WarmUp(NodeServices node, JavaRuntime java) {
        this.node = node;
        this.java = java;
        thread.setDaemon(true);
    }

    /** Begins if the JVM has a trained cache, because the node then mostly waits for the other members. */
    public void whileStarting() {
        if (java.usesCache()) {
            thread.start();
        }
    }

    /** Returns when the node may report that it is ready. Without a cache, the warm-up takes too long for that, and begins only now. */
    public void beforeReady() throws InterruptedException {
        if (!java.usesCache()) {
            thread.start();
        } else if (!firstGroups.await(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
            logger.info("the warm-up is slow, and continues in the background");
        }
        lastSequence = node.reader().latest().position().sequence() + 3 * GROUPS;
    }

    private void runIfWanted() {
        try {
            if (Boolean.parseBoolean(System.getProperty(
                    PROPERTY, Boolean.toString(!java.profile().isEmpty())))) {
                run();
            }
        } catch (Exception e) {
            logger.warn("the warm-up failed, so the first burst of pushes will be slower", e);
        } finally {
            while (firstGroups.getCount() > 0) {
                firstGroups.countDown();
            }
        }
    }

    /** Returns what the pushes have stored. */
    StateView run() throws Exception {
        InMemoryCommandLog log = new InMemoryCommandLog();
        HeapBudgets plan = HeapBudgets.ofThisProcess();
        PushSettings settings = node.pushes().settings();
        PushService pushes = new PushService(
                settings, log, new CommandAppender(log), MemoryBudget.forParsing(plan), Optional.empty());
        NodeServices scratch = node.withPushes(pushes, log, new NodeMetrics(BuildInfo.load(), Optional.empty()));
        ServerLimits limits = ServerLimits.of(plan, settings.bodyBytesMax(), false);
        try (WebConfigFile none = WebConfigFile.open(Optional.empty());
                InProcessServer server =
                        new NodeApi(scratch, NodeConfig.Web.on(List.of()), none, limits).servePushesInProcess()) {
            SampleRequests requests = new SampleRequests("Connection: close\r\n");
            for (int group = 0;
                    group < GROUPS && node.reader().latest().position().sequence() < lastSequence;
                    group++) {
                server.send(requests.push("PUT", group, 1));
                server.send(requests.push("PUT", group, 2));
                server.send(requests.ping(group));
                firstGroups.countDown();
            }
        }
        return log.latest();
    }
}
