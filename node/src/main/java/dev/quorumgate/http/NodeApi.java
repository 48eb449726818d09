package dev.quorumgate.http;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.common.concurrent.PauseWatch;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.http.auth.AccessControl;
import dev.quorumgate.http.auth.AuthHandler;
import dev.quorumgate.http.auth.CsrfCheck;
import dev.quorumgate.http.pages.PageRoutes;
import dev.quorumgate.http.pages.PageViews;
import dev.quorumgate.http.push.CommandAppender;
import dev.quorumgate.http.push.DeleteHandler;
import dev.quorumgate.http.push.GroupingKeyPath;
import dev.quorumgate.http.push.PushHandler;
import dev.quorumgate.http.push.PushMonitor;
import dev.quorumgate.http.push.PushReader;
import dev.quorumgate.http.query.ApiV1Routes;
import dev.quorumgate.http.query.ApiV2Routes;
import dev.quorumgate.http.query.GroupRoutesV2;
import dev.quorumgate.http.query.JobRoutesV2;
import dev.quorumgate.http.query.LinearizableReads;
import dev.quorumgate.http.query.MultiPushHandler;
import dev.quorumgate.http.query.NodeRoutesV2;
import dev.quorumgate.http.query.TrashRoutesV2;
import dev.quorumgate.http.query.WipeHandler;
import dev.quorumgate.http.scrape.ScrapeHandler;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.server.MemoryBudget;
import dev.quorumgate.http.server.ReadMemory;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.http.server.Router;
import dev.quorumgate.http.server.SendingSlots;
import dev.quorumgate.http.server.Turns;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushRules;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.rules.StoreLimits;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * All HTTP routes of a node, and what they need.
 *
 * @param nodeName of this node, for responses
 * @param confirmsLeadership asks a majority whether this node leads
 * @param refusals records refused pushes
 * @param quit stops the node soon; may be called again
 */
public record NodeApi(
        String nodeName,
        CommandLog log,
        GroupsReader reader,
        Supplier<CompletableFuture<Boolean>> confirmsLeadership,
        Readiness readiness,
        NodeMetrics metrics,
        RefusalLog refusals,
        NodeInfo info,
        ClusterInfo cluster,
        NodeConfig.Push push,
        NodeConfig.Limits limits,
        NodeConfig.Scrape scrape,
        ReadMemory readMemory,
        Runnable quit) {
    /** These show or stop the node itself. */
    private static final List<String> ADMIN_PATHS =
            List.of(QuitRoutes.PATH, "/status", "/cluster", "/api/v1/status", "/api/v2/status", "/api/v2/cluster");

    /** Memory for bodies that are parsed, as a part of the heap. */
    private static final int PARSED_PART = 4;

    /** Memory for bodies that have not arrived completely, as a part of the heap. */
    private static final int ARRIVING_PART = 16;

    /**
     * Begins to listen, on all addresses or on the socket that systemd passes.
     *
     * @param webConfig is followed from now on
     * @throws IOException if it cannot; the message says what to do
     */
    public HttpServer serve(NodeConfig.Web web, WebConfigFile webConfig) throws IOException {
        Router router = router(web);
        return HttpServer.start(router, new AuthHandler(webConfig::state, web, router), web, webConfig);
    }

    private Router router(NodeConfig.Web web) {
        long heap = Runtime.getRuntime().maxMemory();
        return router(
                web,
                new RequestBodies(push.bodyBytesMax(), heap / ARRIVING_PART, RequestBodies.Pace.DEFAULT),
                new MemoryBudget(heap / PARSED_PART),
                new SendingSlots(HttpServer.SCRAPES_MAX, SendingSlots.SLOW_AFTER, "scrapes"),
                new CommandAppender(log, PauseWatch.ofThisProcess(), CommandAppender.HELD));
    }

    Router router(
            NodeConfig.Web web,
            RequestBodies bodies,
            MemoryBudget memory,
            SendingSlots scrapes,
            CommandAppender appender) {
        CsrfCheck csrf = new CsrfCheck(web);
        AccessControl access = new AccessControl(reader);
        PushReader pushes = new PushReader(access, bodies, memory, push.bodyBytesMax(), names(), pushRules());
        PushMonitor monitor = new PushMonitor(metrics, refusals, nodeName);
        LinearizableReads reads = new LinearizableReads(
                reader,
                readMemory,
                new SendingSlots(HttpServer.API_READS_MAX, SendingSlots.SLOW_AFTER, "answers of the query API"));

        Map<String, Resource> fixed = new HashMap<>();
        HealthRoutes health = new HealthRoutes(readiness, reader, confirmsLeadership);
        fixed.put("/-/healthy", Resource.readable("healthy", health::healthy));
        fixed.put("/-/ready", Resource.readable("ready", health::ready));
        fixed.put("/-/leader", Resource.readable("leader", health::leader));
        fixed.put(
                web.telemetryPath(),
                Resource.readable(
                        "", new ScrapeHandler(reader, metrics, nodeName, scrape.maxStaleness(), scrapes, readMemory)));
        if (web.adminApi()) {
            fixed.put(WipeHandler.PATH, new WipeHandler(appender).resource(csrf));
        }
        QuitRoutes quitting = new QuitRoutes(web.lifecycle(), quit, csrf);
        fixed.put(QuitRoutes.PATH, quitting.belowPrefix(!web.routePrefix().isEmpty()));
        fixed.putAll(new ApiV1Routes(reads, info).resources());
        ApiV2Routes v2 = new ApiV2Routes(
                new GroupRoutesV2(reads, appender, names(), web.adminApi()),
                new JobRoutesV2(reads, cluster.survey()),
                new TrashRoutesV2(reads, appender, pushRules()),
                new NodeRoutesV2(nodeName, info, cluster.initial(), cluster.status(), readiness, reader),
                new MultiPushHandler(pushes, reads, appender, monitor),
                csrf,
                web.routePrefix());
        fixed.putAll(v2.resources());
        // What an operator has configured at one of their paths stays there.
        new PageRoutes(
                        new PageViews(nodeName, reader, readiness, cluster, web),
                        new Turns(HttpServer.PAGES_MAX, HttpServer.PAGES_WAITING_MAX, "pages"),
                        reads,
                        info,
                        cluster,
                        web,
                        names())
                .resources()
                .forEach(fixed::putIfAbsent);

        ADMIN_PATHS.stream()
                .filter(path -> !path.equals(web.telemetryPath()))
                .forEach(path ->
                        fixed.computeIfPresent(path, (same, resource) -> access.requireForAll(Right.ADMIN, resource)));
        Resource group = new Resource(
                "DELETE, OPTIONS, POST, PUT",
                Map.of(
                        "PUT",
                        new Resource.Endpoint(
                                "push",
                                csrf.checkIfAuthenticated(
                                        new PushHandler(Command.Scope.GROUP, pushes, appender, monitor))),
                        "POST",
                        new Resource.Endpoint(
                                "push",
                                csrf.checkIfAuthenticated(
                                        new PushHandler(Command.Scope.NAMED_FAMILIES, pushes, appender, monitor))),
                        "DELETE",
                        new Resource.Endpoint("delete", csrf.check(new DeleteHandler(names(), appender)))));
        return new Router(
                web.routePrefix(),
                fixed,
                Map.of(QuitRoutes.PATH, quitting.outsidePrefix()),
                List.of(new Resource.Area(GroupingKeyPath::matches, group), v2.group(), ApiV1Routes.anything()),
                metrics,
                bodies);
    }

    /** Which names metrics and labels may have. */
    public NameRules names() {
        return push.utf8Names() ? NameRules.UTF8 : NameRules.LEGACY;
    }

    /** What pushes are checked against, for the state machine. */
    public PushRules pushRules() {
        return new PushRules(
                push.checked(),
                new PushLimits(
                        limits.seriesPerPush(), limits.labels(), limits.labelNameBytes(), limits.labelValueBytes()),
                new StoreLimits(limits.groups(), limits.series()));
    }
}
