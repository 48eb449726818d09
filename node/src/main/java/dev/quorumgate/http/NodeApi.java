package dev.quorumgate.http;

import static dev.quorumgate.http.auth.RouteGuard.ADMIN;
import static dev.quorumgate.http.auth.RouteGuard.CLUSTER_STATUS;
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
import dev.quorumgate.http.push.UnauthorizedPushes;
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
import dev.quorumgate.http.server.LocalPermissions;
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
import io.javalin.http.Handler;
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
    private static final List<String> GROUPING_KEY_PATHS = List.of("/job/*", "/job@base64/*");

    private final NodeServices node;
    private final NodeConfig.Web web;
    private final WebConfigFile webConfig;
    private final ServerLimits limits;
    private final PushSettings settings;
    private final LinearizableReads reads;
    private final LocalPermissions permissions;
    private final RequestAuthenticator authenticator;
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
                new ResponseLimiter(
                        ServerLimits.API_READS_MAX,
                        ServerLimits.API_READS_WAITING_MAX,
                        ResponseLimiter.DEFAULT_LAG_MAX,
                        "query API responses"));
        this.permissions = new LocalPermissions(node.reader(), node.readiness(), node.cluster());
        this.membership = new MembershipHeaders(node.nodeName(), node.cluster());
        this.authenticator =
                new RequestAuthenticator(webConfig::state, node.reader(), node.readiness(), node.metrics());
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
                address, new OtlpReceiver(node.pushes()), authenticator, membership, webConfig, web, limits, http);
    }

    /** Starts a server for the push routes that is reachable only from within this process. */
    public InProcessServer servePushesInProcess() throws GeneralSecurityException {
        return new InProcessServer(this::registerWriteApi, web, webConfig, limits);
    }

    /** Registers the API with Javalin. */
    public void register(JavalinConfig config) {
        registerWriteApi(config);
        registerApiV1Routes(config.routes);
        registerApiV2Routes(config.routes);
        registerQuitRoutes(config.routes);
        registerScrapeRoutes(config.routes);
        registerHealthRoutes(config.routes);
        registerWebUiRoutes(config.routes);
    }

    private void registerWriteApi(JavalinConfig config) {
        Cors cors = new Cors(web.corsOrigins(), config.router, webConfig::state);
        AuthHandler auth = new AuthHandler(authenticator, web, limits.bodies(), new UnauthorizedPushes(node.pushes()));
        registerRequestFilters(config, cors, auth);
        registerErrorHandlers(config, cors, auth);
        registerPushRoutes(config.routes);
        registerOtlpRoutes(config.routes);
    }

    private void registerRequestFilters(JavalinConfig config, Cors cors, AuthHandler auth) {
        CsrfCheck csrf = new CsrfCheck(web);

        config.jetty.modifyServer(
                server -> server.insertHandler(new PushQueueHandler(limits, auth::authenticateBeforeRouting)));
        if (!web.trustedProxies().isEmpty()) {
            config.jetty.modifyHttpConfiguration(http -> http.addCustomizer(new TrustedProxies(web.trustedProxies())));
        }
        config.events.serverStopped(authenticator::close);
        config.events.handlerAdded(cors::onRouteAdded);

        config.routes.before(RequestFailureHandler::storeContext);
        config.routes.before(RequestBodies::closeIfLengthIsAmbiguous);
        config.routes.before(cors::handlePreflight);
        config.routes.before(cors::addHeaders);
        config.routes.before(auth);
        config.routes.before(membership::enforceExpectedMembership);
        config.routes.before(PushQueueHandler::rejectDeleteIfQueueFull);
        config.routes.beforeMatched(ctx -> RouteGuard.enforce(ctx, permissions, csrf, cors));
        config.routes.afterMatched(ctx -> HandlerLabel.countRequest(ctx, node.metrics()));
        config.routes.after(PushQueueHandler::closeTicket);
        config.routes.after(limits.bodies()::discardIfRejected);
    }

    private static void registerErrorHandlers(JavalinConfig config, Cors cors, AuthHandler auth) {
        UnmatchedRequests unmatched = new UnmatchedRequests();
        config.events.handlerAdded(unmatched::registerRoute);

        config.routes.exception(RequestException.class, auth::sendRejection);
        config.routes.exception(
                InvalidParameterException.class, (e, ctx) -> ErrorResponses.send(RequestException.of(e), ctx));
        config.routes.exception(MethodNotAllowedResponse.class, unmatched::handleMethodNotAllowed);
        config.routes.exception(EndpointNotFound.class, (e, ctx) -> unmatched.handleNotFound(ctx));
        config.routes.exception(Exception.class, (e, ctx) -> {
            RequestFailureHandler.handle(e, ctx);
            cors.addHeaders(ctx); // a failure clears the headers
        });
        config.router.javaLangErrorHandler(RequestFailureHandler::handle);
    }

    private void registerPushRoutes(RoutesConfig routes) {
        PushHandler push = new PushHandler(node.pushes(), limits.bodies(), node.metrics());
        DeleteHandler delete = new DeleteHandler(settings.nameRules(), node.deletions());

        for (String keyPath : GROUPING_KEY_PATHS) {
            routes.put("/metrics" + keyPath, push::put, HandlerLabel.of("push"), SAME_SITE_IF_AUTHENTICATED, CORS);
            routes.post("/metrics" + keyPath, push::post, HandlerLabel.of("push"), SAME_SITE_IF_AUTHENTICATED, CORS);
            routes.delete("/metrics" + keyPath, delete::deleteGroup, HandlerLabel.of("delete"), SAME_SITE);
        }
        PingHandler ping = new PingHandler(node.pushes(), limits.bodies());
        routes.get("/ping/*", ping, HandlerLabel.of("ping"), SAME_SITE);
        routes.post("/ping/*", ping, HandlerLabel.of("ping"), SAME_SITE);
        routes.put("/ping/*", ping, HandlerLabel.of("ping"), SAME_SITE);
        if (web.adminApiEnabled()) {
            routes.put("/api/v1/admin/wipe", delete::wipe, HandlerLabel.of("wipe"), SAME_SITE);
        }
    }

    private void registerOtlpRoutes(RoutesConfig routes) {
        OtlpRoutes otlp = new OtlpRoutes(new OtlpReceiver(node.pushes()), limits.bodies());
        for (String base : OtlpResponse.BASE_PATHS) {
            routes.post(base + "metrics", otlp::handleMetricsExport, HandlerLabel.of("otlp"), SAME_SITE, CORS);
            routes.post(base + "traces", OtlpRoutes.unsupportedSignalHandler("traces"), HandlerLabel.of("otlp/traces"));
            routes.post(base + "logs", OtlpRoutes.unsupportedSignalHandler("logs"), HandlerLabel.of("otlp/logs"));
        }
    }

    private void registerApiV1Routes(RoutesConfig routes) {
        ApiV1Routes api = new ApiV1Routes(reads, node.info(), web.corsOrigins());

        routes.get("/api/v1/metrics", api::serveMetrics, HandlerLabel.of("api/v1/metrics"));
        Handler status = ctx -> {
            membership.addIdentityHeaders(ctx);
            api.serveStatus(ctx);
        };
        routes.get("/api/v1/status", status, HandlerLabel.of("api/v1/status"), ADMIN);
        routes.options("/api/v1/status", api::handlePreflight, HandlerLabel.of("api/v1/options"), ADMIN);
        routes.options("/api/v1/*", api::handlePreflight, HandlerLabel.of("api/v1/options"));
    }

    /** Registers the {@code /api/v2} routes. A test checks that they match {@code openapi.json}. */
    private void registerApiV2Routes(RoutesConfig routes) {
        MultiPushHandler push = new MultiPushHandler(node.pushes(), limits.bodies(), reads);
        GroupRoutesV2 groups = new GroupRoutesV2(reads, node.deletions(), settings.nameRules());
        SeriesRoutesV2 series = new SeriesRoutesV2(reads, node.deletions(), settings.nameRules());
        JobRoutesV2 jobs = new JobRoutesV2(
                reads, node.evaluators(), node.cluster().pollMembers(), node.deletions(), node.reader(), permissions);
        TrashRoutesV2 trash = new TrashRoutesV2(reads, node.deletions());
        NodeRoutesV2 nodeRoutes = new NodeRoutesV2(
                node.nodeName(),
                node.info(),
                node.cluster().initialMembers(),
                node.cluster().status(),
                node.readiness(),
                node.reader());

        routes.post("/api/v2/push", push, HandlerLabel.of("api/v2/push"), SAME_SITE, CORS);
        routes.get("/api/v2/groups", groups::listGroups, HandlerLabel.of("api/v2/groups"));
        routes.delete("/api/v2/groups", groups::deleteMatchingGroups, HandlerLabel.of("api/v2/groups"), SAME_SITE);
        for (String keyPath : GROUPING_KEY_PATHS) {
            routes.get("/api/v2/groups" + keyPath, groups::serveGroup, HandlerLabel.of("api/v2/group"));
            routes.delete("/api/v2/groups" + keyPath, groups::deleteGroup, HandlerLabel.of("api/v2/group"), SAME_SITE);
            routes.delete(
                    "/api/v2/series" + keyPath, series::deleteSeries, HandlerLabel.of("api/v2/series"), SAME_SITE);
        }
        routes.get("/api/v2/jobs", jobs::listJobs, HandlerLabel.of("api/v2/jobs"));
        routes.post("/api/v2/jobs/retire", jobs::retire, HandlerLabel.of("api/v2/retire"), SAME_SITE);
        routes.post("/api/v2/jobs/pause", jobs::pause, HandlerLabel.of("api/v2/pause"), SAME_SITE);
        routes.post("/api/v2/jobs/resume", jobs::resume, HandlerLabel.of("api/v2/resume"), SAME_SITE);
        routes.get("/api/v2/refused-pushes", jobs::listRefusedPushes, HandlerLabel.of("api/v2/refused-pushes"));
        routes.get("/api/v2/trash", trash::listDeletions, HandlerLabel.of("api/v2/trash"));
        routes.post("/api/v2/trash/restore", trash::restore, HandlerLabel.of("api/v2/restore"), SAME_SITE);
        routes.get(
                "/api/v2/cluster", nodeRoutes::serveClusterStatus, HandlerLabel.of("api/v2/cluster"), CLUSTER_STATUS);
        routes.get("/api/v2/status", nodeRoutes::serveNodeStatus, HandlerLabel.of("api/v2/status"), ADMIN);
        routes.get(
                "/api/v2/openapi.json", new OpenApi(web.routePrefix() + "/api/v2"), HandlerLabel.of("api/v2/openapi"));
    }

    private void registerQuitRoutes(RoutesConfig routes) {
        QuitRoutes quit = new QuitRoutes(web.lifecycleEnabled(), node.quit());

        routes.put("/-/quit", quit::handleQuit, HandlerLabel.of("quit"), ADMIN, SAME_SITE);
        routes.post("/-/quit", quit::handleQuit, HandlerLabel.of("quit"), ADMIN, SAME_SITE);
        if (web.routePrefix().isEmpty()) {
            routes.get("/-/quit", quit::sendMethodNotAllowed, HandlerLabel.of("quit"), ADMIN);
        } else {
            // As in the Pushgateway, the GET route ignores the route prefix.
            routes.get(
                    NormalizedRequest.OUTSIDE_PREFIX + "/-/quit", quit::sendMethodNotAllowed, HandlerLabel.of("quit"));
        }
    }

    private void registerScrapeRoutes(RoutesConfig routes) {
        ScrapeHandler scrape = new ScrapeHandler(
                node.reader(),
                permissions,
                node.metrics(),
                node.nodeName(),
                web,
                node.maxStaleness(),
                limits.scrapes(),
                node.readMemory());

        // A scrape path may equal a web UI path. Without the leading slash, Javalin accepts it as a separate route.
        for (String path : web.scrapePaths()) {
            routes.get(NormalizedRequest.escapeForRouting(path).substring(1), scrape);
        }
    }

    private void registerHealthRoutes(RoutesConfig routes) {
        HealthRoutes health = new HealthRoutes(node.readiness(), node.reader(), node.leadershipCheck(), membership);

        routes.get("/-/healthy", health::handleHealthCheck, HandlerLabel.of("healthy"));
        routes.get("/-/ready", health::handleReadinessCheck, HandlerLabel.of("ready"));
        routes.get("/-/leader", health::handleLeaderCheck, HandlerLabel.of("leader"));
    }

    private void registerWebUiRoutes(RoutesConfig routes) {
        PageDataLoader loader = new PageDataLoader(
                node.nodeName(), node.reader(), node.evaluators(), node.readiness(), node.cluster(), web);
        PageRoutes pages = new PageRoutes(loader, reads, node.info(), node.cluster(), web, settings.nameRules());

        routes.get("/", pages::serveHomePage, HandlerLabel.of("status"));
        routes.get("/job", pages::serveJobPage, HandlerLabel.of("job"));
        routes.get("/groups", pages::serveGroupsPage, HandlerLabel.of("groups"));
        routes.get("/group", pages::serveGroupPage, HandlerLabel.of("group"));
        routes.get("/group.txt", pages::serveGroupAsText, HandlerLabel.of("group"));
        routes.get("/refused", pages::serveRefusedPushesPage, HandlerLabel.of("refused"));
        routes.get("/trash", pages::serveTrashPage, HandlerLabel.of("trash"));
        routes.get("/rules", pages::serveRulesPage, HandlerLabel.of("rules"));
        routes.get("/credentials", pages::serveCredentialsPage, HandlerLabel.of("credentials"));
        routes.get("/login", PageRoutes::logIn, HandlerLabel.of("login"));
        routes.get("/docs", pages::serveManualPage, HandlerLabel.of("docs"));
        routes.get("/cluster", pages::serveClusterPage, HandlerLabel.of("cluster"), CLUSTER_STATUS);
        routes.get("/status", pages::serveStatusPage, HandlerLabel.of("status"), ADMIN);
        routes.get("/quorumgate-run", PageAsset.loadWrapper(), HandlerLabel.of("static"));
        PageAsset.loadAll().forEach((name, asset) -> routes.get("/static/" + name, asset, HandlerLabel.of("static")));
    }
}
