package dev.quorumgate.http;

import static dev.quorumgate.http.auth.RouteGuard.ADMIN;
import static dev.quorumgate.http.auth.RouteGuard.CORS;
import static dev.quorumgate.http.auth.RouteGuard.SAME_SITE;
import static dev.quorumgate.http.auth.RouteGuard.SAME_SITE_IF_AUTHENTICATED;

import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.push.PushSettings;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.auth.AuthHandler;
import dev.quorumgate.http.auth.Cors;
import dev.quorumgate.http.auth.CsrfCheck;
import dev.quorumgate.http.auth.MembershipHeaders;
import dev.quorumgate.http.auth.RequestAuthenticator;
import dev.quorumgate.http.auth.RouteGuard;
import dev.quorumgate.http.otlp.OtlpGrpcServer;
import dev.quorumgate.http.otlp.OtlpReceiver;
import dev.quorumgate.http.otlp.OtlpRoutes;
import dev.quorumgate.http.pages.PageAsset;
import dev.quorumgate.http.pages.PageDataLoader;
import dev.quorumgate.http.pages.PageRoutes;
import dev.quorumgate.http.push.DeleteHandler;
import dev.quorumgate.http.push.MultiPushHandler;
import dev.quorumgate.http.push.PingHandler;
import dev.quorumgate.http.push.PushHandler;
import dev.quorumgate.http.query.ApiV1Routes;
import dev.quorumgate.http.query.GroupRoutesV2;
import dev.quorumgate.http.query.JobRoutesV2;
import dev.quorumgate.http.query.NodeRoutesV2;
import dev.quorumgate.http.query.OpenApi;
import dev.quorumgate.http.query.SeriesRoutesV2;
import dev.quorumgate.http.query.TrashRoutesV2;
import dev.quorumgate.http.scrape.ScrapeHandler;
import dev.quorumgate.http.server.ErrorResponses;
import dev.quorumgate.http.server.HandlerLabel;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.server.InProcessServer;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.NormalizedRequest;
import dev.quorumgate.http.server.OtlpResponse;
import dev.quorumgate.http.server.PushQueueHandler;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.RequestFailureHandler;
import dev.quorumgate.http.server.ResponseLimiter;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.http.server.TrustedProxies;
import dev.quorumgate.http.server.UnmatchedRequests;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.config.JavalinConfig;
import io.javalin.config.RoutesConfig;
import io.javalin.http.MethodNotAllowedResponse;
import io.javalin.router.EndpointNotFound;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;

/**
 * The HTTP API of a node: every Javalin route, handler and exception mapper.
 *
 * <p>Paths here omit the route prefix, and each GET route also serves HEAD; see {@link NormalizedRequest}. Each route
 * declares its {@link RouteGuard}s, and the {@link HandlerLabel} under which its requests are counted. If two routes
 * match, the first one wins.
 */
public final class NodeApi {
    /**
     * The path suffixes of the routes that address a group. {@code GroupingKeyPath} parses the remainder, which may
     * have any number of labels, and invalid UTF-8.
     */
    private static final List<String> GROUPING_KEYS = List.of("/job/*", "/job@base64/*");

    private final NodeServices node;
    private final NodeConfig.Web web;
    private final WebConfigFile webConfig;
    private final ServerLimits limits;
    private final PushSettings settings;
    private final LinearizableReads reads;
    private final RequestAuthenticator admission;
    private final MembershipHeaders membership;

    /**
     * Creates the API without starting a server.
     *
     * @param webConfig the web configuration file, which is watched for changes once the server has started
     */
    public NodeApi(NodeServices node, NodeConfig.Web web, WebConfigFile webConfig, ServerLimits limits) {
        this.node = node;
        this.web = web;
        this.webConfig = webConfig;
        this.limits = limits;
        this.settings = node.pushes().settings();
        this.reads = new LinearizableReads(
                node.reader(),
                node.readMemory(),
                new ResponseLimiter(ServerLimits.API_READS_MAX, ResponseLimiter.SLOW_AFTER, "query API responses"));
        this.membership = new MembershipHeaders(node.nodeName(), node.cluster());
        this.admission = new RequestAuthenticator(webConfig::state, node.metrics());
    }

    /**
     * Starts the HTTP server, on all configured addresses or on the socket that systemd passes.
     *
     * @throws IOException if the server cannot listen; the message suggests a remedy
     */
    public HttpServer serve() throws IOException {
        return HttpServer.start(this::register, web, webConfig, limits);
    }

    /**
     * Starts the OTLP gRPC server. Close it before the HTTP server, whose password verifier it shares.
     *
     * @throws IOException if the server cannot listen
     */
    public OtlpGrpcServer serveOtlp(ListenAddress address, HttpServer http) throws IOException {
        return new OtlpGrpcServer(
                address, new OtlpReceiver(node.pushes()), admission, membership, webConfig, web, limits, http);
    }

    /** Starts a server for the push routes that is reachable only from within this process. */
    public InProcessServer servePushesInProcess() throws GeneralSecurityException {
        return new InProcessServer(this::registerPushes, web, webConfig, limits);
    }

    /** Registers the API with Javalin. */
    public void register(JavalinConfig config) {
        registerPushes(config);
        apiV1(config.routes);
        apiV2(config.routes);
        quit(config.routes);
        scrapes(config.routes);
        health(config.routes);
        pages(config.routes);
    }

    private void registerPushes(JavalinConfig config) {
        Cors cors = new Cors(web.corsOrigins(), config.router, webConfig::state);
        aroundEachRequest(config, cors);
        errors(config, cors);
        pushes(config.routes);
        otlp(config.routes);
    }

    private void aroundEachRequest(JavalinConfig config, Cors cors) {
        CsrfCheck csrf = new CsrfCheck(web);
        AuthHandler auth = new AuthHandler(admission, web, limits.bodies());
        config.jetty.modifyServer(server -> server.insertHandler(new PushQueueHandler(limits, auth::decideEarly)));
        if (!web.trustedProxies().isEmpty()) {
            config.jetty.modifyHttpConfiguration(http -> http.addCustomizer(new TrustedProxies(web.trustedProxies())));
        }
        config.events.serverStopped(admission::close);
        config.events.handlerAdded(cors::add);

        config.routes.before(RequestFailureHandler::rememberContext);
        config.routes.before(RequestBodies::closeIfLengthIsAmbiguous);
        config.routes.before(cors::answerPreflight);
        config.routes.before(cors::addHeaders);
        config.routes.before(auth);
        config.routes.before(membership::refuseIfSingle);
        config.routes.before(PushQueueHandler::refuseDeletionWithoutTurn);
        config.routes.beforeMatched(ctx -> RouteGuard.check(ctx, node.reader(), csrf, cors));
        config.routes.afterMatched(ctx -> HandlerLabel.count(ctx, node.metrics()));
        config.routes.after(PushQueueHandler::closeTicket);
        config.routes.after(limits.bodies()::discardIfRefused);
    }

    private static void errors(JavalinConfig config, Cors cors) {
        UnmatchedRequests unmatched = new UnmatchedRequests();
        config.events.handlerAdded(unmatched::add);

        config.routes.exception(RequestException.class, ErrorResponses::send);
        config.routes.exception(
                InvalidParameterException.class, (e, ctx) -> ErrorResponses.send(RequestException.of(e), ctx));
        config.routes.exception(MethodNotAllowedResponse.class, unmatched::methodNotAllowed);
        config.routes.exception(EndpointNotFound.class, (e, ctx) -> unmatched.notFound(ctx));
        config.routes.exception(Exception.class, (e, ctx) -> {
            RequestFailureHandler.end(e, ctx);
            cors.addHeaders(ctx); // a failure clears the headers
        });
        config.router.javaLangErrorHandler(RequestFailureHandler::end);
    }

    private void pushes(RoutesConfig routes) {
        PushHandler push = new PushHandler(node.pushes(), limits.bodies(), node.metrics());
        DeleteHandler delete = new DeleteHandler(settings.names(), node.deletions());

        for (String key : GROUPING_KEYS) {
            routes.put("/metrics" + key, push::put, HandlerLabel.as("push"), SAME_SITE_IF_AUTHENTICATED, CORS);
            routes.post("/metrics" + key, push::post, HandlerLabel.as("push"), SAME_SITE_IF_AUTHENTICATED, CORS);
            routes.delete("/metrics" + key, delete::delete, HandlerLabel.as("delete"), SAME_SITE);
        }
        PingHandler ping = new PingHandler(node.pushes(), limits.bodies());
        for (String key : GROUPING_KEYS) {
            routes.get("/ping" + key, ping, HandlerLabel.as("ping"), SAME_SITE);
            routes.post("/ping" + key, ping, HandlerLabel.as("ping"), SAME_SITE);
            routes.put("/ping" + key, ping, HandlerLabel.as("ping"), SAME_SITE);
        }
        if (web.adminApi()) {
            routes.put("/api/v1/admin/wipe", delete::wipe, HandlerLabel.as("wipe"), SAME_SITE);
        }
    }

    private void otlp(RoutesConfig routes) {
        OtlpRoutes otlp = new OtlpRoutes(new OtlpReceiver(node.pushes()), limits.bodies());
        for (String base : OtlpResponse.BASES) {
            routes.post(base + "metrics", otlp::metrics, HandlerLabel.as("otlp"), SAME_SITE, CORS);
            routes.post(base + "traces", OtlpRoutes.refusing("traces"), HandlerLabel.as("otlp/traces"));
            routes.post(base + "logs", OtlpRoutes.refusing("logs"), HandlerLabel.as("otlp/logs"));
        }
    }

    private void apiV1(RoutesConfig routes) {
        ApiV1Routes api = new ApiV1Routes(reads, node.info());

        routes.get("/api/v1/metrics", api::metrics, HandlerLabel.as("api/v1/metrics"));
        routes.get("/api/v1/status", api::status, HandlerLabel.as("api/v1/status"), ADMIN);
        routes.options("/api/v1/status", api::options, HandlerLabel.as("api/v1/options"), ADMIN);
        routes.options("/api/v1/*", api::options, HandlerLabel.as("api/v1/options"));
    }

    /** Registers the {@code /api/v2} routes. A test checks that they match {@code openapi.json}. */
    private void apiV2(RoutesConfig routes) {
        MultiPushHandler push = new MultiPushHandler(node.pushes(), limits.bodies(), reads);
        GroupRoutesV2 groups = new GroupRoutesV2(reads, node.deletions(), settings.names());
        SeriesRoutesV2 series = new SeriesRoutesV2(reads, node.deletions(), settings.names());
        JobRoutesV2 jobs = new JobRoutesV2(reads, node.cluster().survey(), node.deletions(), node.reader());
        TrashRoutesV2 trash = new TrashRoutesV2(reads, node.deletions());
        NodeRoutesV2 self = new NodeRoutesV2(
                node.nodeName(),
                node.info(),
                node.cluster().initial(),
                node.cluster().status(),
                node.readiness(),
                node.reader());

        routes.post("/api/v2/push", push, HandlerLabel.as("api/v2/push"), SAME_SITE, CORS);
        routes.get("/api/v2/groups", groups::list, HandlerLabel.as("api/v2/groups"));
        routes.delete("/api/v2/groups", groups::deleteMatching, HandlerLabel.as("api/v2/groups"), SAME_SITE);
        for (String key : GROUPING_KEYS) {
            routes.get("/api/v2/groups" + key, groups::one, HandlerLabel.as("api/v2/group"));
            routes.delete("/api/v2/groups" + key, groups::deleteOne, HandlerLabel.as("api/v2/group"), SAME_SITE);
            routes.delete("/api/v2/series" + key, series::delete, HandlerLabel.as("api/v2/series"), SAME_SITE);
        }
        routes.get("/api/v2/jobs", jobs::jobs, HandlerLabel.as("api/v2/jobs"));
        routes.post("/api/v2/jobs/retire", jobs::retire, HandlerLabel.as("api/v2/retire"), SAME_SITE);
        routes.get("/api/v2/refused-pushes", jobs::refusedPushes, HandlerLabel.as("api/v2/refused-pushes"));
        routes.get("/api/v2/trash", trash::list, HandlerLabel.as("api/v2/trash"));
        routes.post("/api/v2/trash/restore", trash::restore, HandlerLabel.as("api/v2/restore"), SAME_SITE);
        routes.get("/api/v2/cluster", self::cluster, HandlerLabel.as("api/v2/cluster"), ADMIN);
        routes.get("/api/v2/status", self::status, HandlerLabel.as("api/v2/status"), ADMIN);
        routes.get(
                "/api/v2/openapi.json", new OpenApi(web.routePrefix() + "/api/v2"), HandlerLabel.as("api/v2/openapi"));
    }

    private void quit(RoutesConfig routes) {
        QuitRoutes quit = new QuitRoutes(web.lifecycle(), node.quit());

        routes.put("/-/quit", quit::stop, HandlerLabel.as("quit"), ADMIN, SAME_SITE);
        routes.post("/-/quit", quit::stop, HandlerLabel.as("quit"), ADMIN, SAME_SITE);
        if (web.routePrefix().isEmpty()) {
            routes.get("/-/quit", quit::hint, HandlerLabel.as("quit"), ADMIN);
        } else {
            // As in the Pushgateway, the GET route ignores the route prefix.
            routes.get(NormalizedRequest.OUTSIDE_PREFIX + "/-/quit", quit::hint, HandlerLabel.as("quit"));
        }
    }

    private void scrapes(RoutesConfig routes) {
        ScrapeHandler scrape = new ScrapeHandler(
                node.reader(),
                node.metrics(),
                node.nodeName(),
                web,
                node.maxStaleness(),
                limits.scrapes(),
                node.readMemory());

        // A scrape path may equal a web UI path. Without the leading slash, Javalin accepts it as a separate route.
        for (String path : web.scrapePaths()) {
            routes.get(NormalizedRequest.routable(path).substring(1), scrape);
        }
    }

    private void health(RoutesConfig routes) {
        HealthRoutes health = new HealthRoutes(node.readiness(), node.reader(), node.confirmsLeadership(), membership);

        routes.get("/-/healthy", health::healthy, HandlerLabel.as("healthy"));
        routes.get("/-/ready", health::ready, HandlerLabel.as("ready"));
        routes.get("/-/leader", health::leader, HandlerLabel.as("leader"));
    }

    private void pages(RoutesConfig routes) {
        PageDataLoader views =
                new PageDataLoader(node.nodeName(), node.reader(), node.readiness(), node.cluster(), web);
        PageRoutes pages = new PageRoutes(views, reads, node.info(), node.cluster(), web, settings.names());

        routes.get("/", pages::first, HandlerLabel.as("status"));
        routes.get("/job", pages::job, HandlerLabel.as("job"));
        routes.get("/groups", pages::groups, HandlerLabel.as("groups"));
        routes.get("/group", pages::group, HandlerLabel.as("group"));
        routes.get("/group.txt", pages::text, HandlerLabel.as("group"));
        routes.get("/refused", pages::refused, HandlerLabel.as("refused"));
        routes.get("/trash", pages::trash, HandlerLabel.as("trash"));
        routes.get("/rules", pages::rules, HandlerLabel.as("rules"));
        routes.get("/docs", pages::manual, HandlerLabel.as("docs"));
        routes.get("/cluster", pages::cluster, HandlerLabel.as("cluster"), ADMIN);
        routes.get("/status", pages::status, HandlerLabel.as("status"), ADMIN);
        PageAsset.all().forEach((name, asset) -> routes.get("/static/" + name, asset, HandlerLabel.as("static")));
    }
}
