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
 * Makes the JVM load and compile the push path while the node is idle, rather than during the first burst of pushes.
 * Sends pushes and pings to an in-process web server backed by an {@link InMemoryCommandLog}, so they do not appear in
 * the node's data, metrics or logs.
 */
public final class WarmUp {
    private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

    /** The system property that disables the warm-up if set to {@code false}. */
    private static final String ENABLED_PROPERTY = "quorumgate.warmUp";

    /** Enough groups to reach the JIT thresholds of the launcher's profiles, for both new and existing groups. */
    static final int GROUPS = 100;

    /** Warming up more groups before readiness would delay startup by more than it would speed up the first burst. */
    private static final int GROUPS_BEFORE_READY = 25;

    /** Limits the readiness delay, because a CPU-starved node should serve slowly rather than not at all. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    private final NodeServices node;
    private final JavaRuntime java;
    private final Thread thread = new Thread(this::runIfEnabled, "warm-up");
    private final CountDownLatch firstGroups = new CountDownLatch(GROUPS_BEFORE_READY);

    /**
     * The command sequence number at which the warm-up stops. By then, real pushes have warmed up the JVM and need the
     * CPU.
     */
    private volatile long stopSequence = Long.MAX_VALUE;

    public WarmUp(NodeServices node, JavaRuntime java) {
        this.node = node;
        this.java = java;
        thread.setDaemon(true);
    }

    /**
     * Starts the warm-up early if the JVM has an AOT cache, because startup then mostly waits for the other members.
     */
    public void onNodeStarting() {
        if (java.usesCache()) {
            thread.start();
        }
    }

    /**
     * Waits until enough of the warm-up has run for the node to report readiness. Without an AOT cache that would take
     * too long, so the warm-up only starts here and runs in the background.
     */
    public void prepareForReadiness() throws InterruptedException {
        if (!java.usesCache()) {
            thread.start();
        } else if (!firstGroups.await(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
            logger.info("the warm-up is slow, and continues in the background");
        }
        stopSequence = node.reader().latestView().position().sequence() + 3 * GROUPS;
    }

    private void runIfEnabled() {
        try {
            if (Boolean.parseBoolean(System.getProperty(
                    ENABLED_PROPERTY, Boolean.toString(!java.profile().isEmpty())))) {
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

    /** Sends the warm-up requests, and returns the resulting in-memory state view. */
    StateView run() throws Exception {
        InMemoryCommandLog log = new InMemoryCommandLog();
        HeapBudgets budgets = HeapBudgets.ofThisProcess();
        PushSettings settings = node.pushes().settings();
        PushService pushes = new PushService(
                settings, log, new CommandAppender(log), MemoryBudget.forParsing(budgets), Optional.empty());
        NodeServices warmUpServices =
                node.withPushService(pushes, log, new NodeMetrics(BuildInfo.load(), Optional.empty()));
        ServerLimits limits = ServerLimits.of(budgets, settings.bodyBytesMax(), false);
        try (WebConfigFile emptyWebConfig = WebConfigFile.open(Optional.empty());
                InProcessServer server = new NodeApi(
                                warmUpServices, NodeConfig.Web.withDefaults(List.of()), emptyWebConfig, limits)
                        .servePushesInProcess()) {
            SampleRequests requests = new SampleRequests("Connection: close\r\n");
            for (int group = 0;
                    group < GROUPS && node.reader().latestView().position().sequence() < stopSequence;
                    group++) {
                server.send(requests.buildTextPush("PUT", group, 1));
                server.send(requests.buildTextPush("PUT", group, 2));
                server.send(requests.buildPing(group));
                firstGroups.countDown();
            }
        }
        return log.latestView();
    }
}
