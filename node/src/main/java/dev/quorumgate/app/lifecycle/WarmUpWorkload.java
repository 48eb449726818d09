package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.PushSettings;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.gateway.scrape.Scrape;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.http.NodeApi;
import dev.quorumgate.http.NodeServices;
import dev.quorumgate.http.server.InProcessServer;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.http.webconfig.InvalidWebConfigException;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.view.StateView;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The requests of the {@link WarmUp}. They go to an in-process web server backed by an {@link InMemoryCommandLog}, so
 * they do not appear in the node's data, metrics or logs. Not thread-safe.
 */
final class WarmUpWorkload implements AutoCloseable {
    static final int GROUPS = 100;
    static final int REQUESTS_PER_ROUND = 16;

    private static final int TEXT_PUSHES_PER_ROUND = REQUESTS_PER_ROUND - 3;

    /** Bounds the memory of the state, and makes pushes create groups as well as replace them. */
    private static final int ROUNDS_PER_STATE = 40;

    /** By this round, a new state has all its groups. */
    private static final int ROUND_OF_SCRAPE = 10;

    private static final List<ExpositionFormat> SCRAPE_FORMATS = List.of(
            ExpositionFormat.negotiate("text/plain"),
            ExpositionFormat.negotiate("application/openmetrics-text;version=1.0.0"));

    private final SampleRequests keepAlive = new SampleRequests("");
    private final SampleRequests closing = new SampleRequests("Connection: close\r\n");
    private final InMemoryCommandLog log = new InMemoryCommandLog();
    private final WebConfigFile emptyWebConfig;
    private final InProcessServer server;
    private int nextRound;

    WarmUpWorkload(NodeServices node) throws GeneralSecurityException, InvalidWebConfigException {
        HeapBudgets budgets = HeapBudgets.ofThisProcess();
        PushSettings settings = node.pushes().settings();
        PushService pushes = new PushService(
                settings, log, new CommandAppender(log), MemoryBudget.forParsing(budgets), Optional.empty());
        NodeServices services = node.withPushService(pushes, log, new NodeMetrics(BuildInfo.load(), Optional.empty()));
        ServerLimits limits = ServerLimits.of(budgets, settings.bodyBytesMax(), false);
        emptyWebConfig = WebConfigFile.open(Optional.empty());
        server = new NodeApi(services, NodeConfig.Web.withDefaults(List.of()), emptyWebConfig, limits)
                .servePushesInProcess();
    }

    /** Sends concurrent requests of each kind, and waits for their responses. Some rounds also render a scrape. */
    void runRound() throws Exception {
        int round = nextRound++;
        if (round % ROUNDS_PER_STATE == 0) {
            log.clear();
        }
        List<String> requests = new ArrayList<>();
        for (int push = 0; push < TEXT_PUSHES_PER_ROUND; push++) {
            int group = (round * TEXT_PUSHES_PER_ROUND + push) % GROUPS;
            requests.add(
                    (push % 2 == 0 ? closing : keepAlive).buildTextPush(push % 4 == 3 ? "POST" : "PUT", group, round));
        }
        requests.add(closing.buildPing(round % GROUPS));
        requests.add(keepAlive.buildProtobufPush(round % GROUPS));
        requests.add(keepAlive.buildOtlpExport(round));
        server.send(requests);
        if (round % ROUNDS_PER_STATE == ROUND_OF_SCRAPE) {
            ExpositionFormat format = SCRAPE_FORMATS.get(round / ROUNDS_PER_STATE % SCRAPE_FORMATS.size());
            new Scrape(view(), List.of(), format, new ScrapeCache(0))
                    .write(Compression.GZIP, OutputStream.nullOutputStream());
        }
    }

    StateView view() {
        return log.latestView();
    }

    @Override
    public void close() {
        server.close();
        emptyWebConfig.close();
        log.close();
    }
}
