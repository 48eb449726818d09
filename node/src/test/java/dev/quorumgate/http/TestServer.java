package dev.quorumgate.http;

import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.admin.service.AdminEndpoint;
import dev.quorumgate.admin.service.FakeCluster;
import dev.quorumgate.admin.service.UnchangingMembership;
import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.common.concurrent.PauseDetector;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.config.AddressRange;
import dev.quorumgate.config.AllowedOrigins;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.push.PushMonitor;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.PushSettings;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.RecentRefusals;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.http.otlp.OtlpGrpcServer;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.server.PushQueue;
import dev.quorumgate.http.server.ReadMemoryBudget;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.ResponseLimiter;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.storage.directory.NodeId;
import io.javalin.Javalin;
import io.javalin.event.HandlerMetaInfo;
import io.javalin.http.Handler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs a node's HTTP server for tests on a free port, backed by a {@link MemoryLog} instead of Raft. */
public final class TestServer implements AutoCloseable {
    public static final String NODE = "n1";
    public static final int BODY_BYTES_MAX = 1 << 20;
    public static final ClusterConfiguration MEMBERS = new ClusterConfiguration(
            -1,
            List.of(
                    new Member(NODE, "host1", 9191, 9192),
                    new Member("n2", "host2", 9191, 9192),
                    new Member("n3", "fd00::3", 9191, 9192)),
            List.of());
    /** The cluster configuration according to the Raft log, in which member n2 has a new address. */
    public static final ClusterConfiguration RAFT_CONFIGURATION = new ClusterConfiguration(
            1, List.of(new Member(NODE, "host1", 9191, 9192), new Member("n2", "moved", 9191, 9192)), List.of());

    public static final Instant STARTED_AT = Instant.parse("2026-05-27T10:00:00.123456789Z");
    static final Map<String, String> FLAGS = Map.of("web.telemetry-path", "/metrics", "log.level", "info");

    public final MemoryLog log = new MemoryLog();
    public final Readiness readiness = new Readiness();
    public volatile Optional<RaftStatus> status =
            Optional.of(new RaftStatus(RaftStatus.Role.FOLLOWER, Optional.of("n2"), 7, 41, 40, -1, RAFT_CONFIGURATION));
    /** The status report of this node. */
    public volatile NodeReport report = SampleReport.of(NODE).build();
    /** The cluster view, with the status reports of all reachable members. */
    public volatile ClusterView view = new ClusterView(SampleReport.MEMBERS, Map.of(), Map.of());
    /** True if the leader reports that the cluster is rejecting pushes. */
    public volatile boolean pushesRefused;

    public volatile boolean isSingleNode;

    volatile Supplier<CompletableFuture<Boolean>> leadership = () -> CompletableFuture.completedFuture(true);

    /** The number of shutdown requests received. */
    final AtomicInteger quitRequests = new AtomicInteger();

    public final NodeServices services;
    private final NodeApi api;
    private final HttpServer server;
    private final WebConfigFile webConfig;

    public final NodeMetrics metrics;

    public final RefusalLog refusals = new RefusalLog();

    public final MemoryBudget memory;

    public final RequestBodies bodies;
    public final PushQueue queue;
    public final MemoryBudget headers = new MemoryBudget(16 << 20, Long.MAX_VALUE);

    public final ReadMemoryBudget readMemory = new ReadMemoryBudget(new HeapBudgets(64 << 20));

    private TestServer(Builder builder) throws IOException {
        if (!builder.isStarting) {
            readiness.markReady();
        }
        BuildInfo build = new BuildInfo("test");
        metrics = new NodeMetrics(build, builder.instance);
        JobEvaluators evaluators = new JobEvaluators(readMemory.jobCache(), HeapBudgets.ofThisProcess());
        metrics.registerJobMetrics(
                log::latestView, evaluators, new RecentRefusals(NODE, refusals, CompletableFuture::new));
        memory = new MemoryBudget(builder.bodyMemory, 2 * builder.bodyMemory);
        CommandAppender appender = new CommandAppender(log, builder.pauseDetector, builder.lateThreshold);
        NodeConfig.Push push = new NodeConfig.Push(
                builder.checked,
                builder.utf8Names,
                builder.dropsTimestamps,
                BODY_BYTES_MAX,
                2 * BODY_BYTES_MAX,
                Duration.ofSeconds(15));
        PushSettings settings = PushSettings.of(push, builder.limits, new NodeConfig.Otlp(Optional.empty(), 16 << 20));
        services = new NodeServices(
                NODE,
                new PushService(settings, log, appender, memory, Optional.of(new PushMonitor(metrics, refusals, NODE))),
                new DeletionService(
                        appender,
                        evaluators,
                        settings.rules(),
                        builder.adminApi,
                        () -> Long.MAX_VALUE,
                        InstantSource.system()),
                evaluators,
                log,
                () -> leadership.get(),
                readiness,
                metrics,
                new NodeInfo(build, new TreeMap<>(FLAGS), new TreeMap<>(FLAGS), STARTED_AT),
                new ClusterInfo(
                        () -> "c-1",
                        () -> isSingleNode,
                        MEMBERS,
                        () -> status,
                        Optional::empty,
                        () -> report,
                        () -> pushesRefused,
                        () -> CompletableFuture.completedFuture(collectClusterView()),
                        () -> CompletableFuture.completedFuture(collectOutdatedLogins())),
                builder.maxStaleness,
                readMemory,
                quitRequests::incrementAndGet);
        queue = builder.queue;
        bodies = new RequestBodies(
                new BodyLimit(BODY_BYTES_MAX, false),
                builder.inboundBodyMemory,
                new RequestBodies.MinDataRate(builder.grace, builder.bytesPerSecond, builder.slowAfter));
        NodeConfig.Web web = new NodeConfig.Web(
                List.of(new ListenAddress(builder.host, 0)),
                false,
                Optional.empty(),
                builder.publicHealth,
                builder.trustedProxies,
                builder.corsOrigins,
                Optional.of(builder.externalUrl).filter(url -> !url.isEmpty()),
                Optional.empty(),
                builder.telemetryPath,
                builder.routePrefix,
                builder.lifecycle,
                builder.adminApi);
        webConfig = WebConfigFile.open(builder.webConfig);
        api = new NodeApi(
                services,
                web,
                webConfig,
                new ServerLimits(
                        queue,
                        headers,
                        bodies,
                        builder.scrapes,
                        new ServerLimits.Connections(
                                10_000, builder.keepAliveConnectionsMax, 12 << 10, builder.idleTimeout)));
        server = api.serve();
    }

    private ClusterView collectOutdatedLogins() {
        return ClusterView.of(
                view.configuration(),
                Stream.concat(
                        view.reports().values().stream(),
                        Stream.of(report.withOutdatedLogins(
                                metrics.outdatedLogins().entries()))));
    }

    /** Returns {@link #view}, with the refused pushes added to this node's report if the report is present. */
    private ClusterView collectClusterView() {
        Map<NodeId, NodeReport> reports = new TreeMap<>(view.reports());
        reports.computeIfPresent(
                report.self().id(), (id, localReport) -> localReport.withRefusedPushes(refusals.entries()));
        return new ClusterView(view.configuration(), reports, view.unreachable());
    }

    /**
     * Timestamps pushes with the system clock, and includes this node's report in the cluster view. Tests of jobs and
     * the trash need both.
     */
    public TestServer useRealTime() {
        log.useClock(Instant::now);
        view = new ClusterView(SampleReport.MEMBERS, Map.of(report.self().id(), report), Map.of());
        return this;
    }

    /** Starts a second HTTP server with the same API and one additional GET route. */
    public HttpServer serveWithExtraRoute(String path, Handler handler) throws IOException {
        return HttpServer.start(
                config -> {
                    api.register(config);
                    config.routes.get(path, handler);
                },
                NodeConfig.Web.withDefaults(List.of(new ListenAddress("localhost", 0))),
                WebConfigFile.open(Optional.empty()),
                ServerLimits.of(HeapBudgets.ofThisProcess(), BODY_BYTES_MAX, false));
    }

    /** Starts the OTLP/gRPC server on a free port. */
    public OtlpGrpcServer serveOtlp() throws IOException {
        return api.serveOtlp(new ListenAddress("localhost", 0), server);
    }

    /** Creates an admin service for this node, which supports only the RPCs for groups and rules. */
    public AdminEndpoint createAdminEndpoint(RpcChannels channels) {
        return new AdminEndpoint(
                new FakeCluster() {
                    @Override
                    public CompletableFuture<ClusterView> collectOutdatedLogins() {
                        return CompletableFuture.completedFuture(TestServer.this.collectOutdatedLogins());
                    }
                },
                new UnchangingMembership(),
                channels,
                log,
                new CommandAppender(log),
                services.pushes(),
                services.deletions(),
                services.evaluators(),
                refusals.countsByJob(),
                (out, allowStale) -> fail("no backups"),
                () -> fail("no diagnostics"),
                List.of());
    }

    /** Returns the HTTP routes that the API registers with Javalin. */
    public List<HandlerMetaInfo> routes() {
        List<HandlerMetaInfo> routes = new ArrayList<>();
        Javalin.create(config -> {
            config.startup.startupWatcherEnabled = false;
            config.events.handlerAdded(routes::add);
            api.register(config);
        });
        return routes.stream()
                .filter(route -> route.getHttpMethod().isHttpMethod())
                .toList();
    }

    /** Uses up the budget for long headers, including its pool for small requests. */
    public void exhaustHeaderMemory() {
        await().until(() -> headers.usedBytes() == 0);
        headers.newLease().acquire(16 << 20);
        for (int i = 0; i < 8; i++) {
            headers.newLease().acquire(256 << 10);
        }
    }

    public int connectionCount() {
        return server.connectionCount();
    }

    /** A builder for a test server with non-default settings. */
    public static final class Builder {
        private boolean checked = true;
        private boolean utf8Names;
        private boolean lifecycle;
        private boolean isStarting;
        private boolean adminApi;
        private NodeConfig.Limits limits = NodeConfig.Limits.UNLIMITED;
        private Duration maxStaleness = Duration.ZERO;
        private String telemetryPath = "/metrics";
        private String routePrefix = "";
        private String externalUrl = "";
        private Optional<Path> webConfig = Optional.empty();
        private boolean publicHealth;
        private boolean dropsTimestamps;
        private List<AddressRange> trustedProxies = List.of();
        private Optional<AllowedOrigins> corsOrigins = Optional.empty();
        private Optional<String> instance = Optional.empty();
        private String host = "localhost";
        private long bodyMemory = 64L << 20;
        private long inboundBodyMemory = bodyMemory / 4;
        private Duration grace = RequestBodies.MinDataRate.DEFAULT.grace();
        private long bytesPerSecond = RequestBodies.MinDataRate.DEFAULT.bytesPerSecond();
        private Duration slowAfter = RequestBodies.MinDataRate.DEFAULT.lagMax();
        private ResponseLimiter scrapes =
                new ResponseLimiter(ServerLimits.SCRAPES_MAX, ResponseLimiter.DEFAULT_LAG_MAX, "scrapes");
        private Duration idleTimeout = ServerLimits.IDLE_TIMEOUT;
        private int keepAliveConnectionsMax = 5000;
        private PushQueue queue = new PushQueue(64 << 20, ServerLimits.PUSHES_WAITING_MAX);
        private PauseDetector pauseDetector = PauseDetector.ofThisProcess();
        private Duration lateThreshold = CommandAppender.DELAY_THRESHOLD;

        public Builder disableConsistencyCheck() {
            checked = false;
            return this;
        }

        public Builder enableUtf8Names() {
            utf8Names = true;
            return this;
        }

        /** Simulates a node that has not yet caught up with its cluster. */
        public Builder starting() {
            isStarting = true;
            return this;
        }

        public Builder enableLifecycleApi() {
            lifecycle = true;
            return this;
        }

        public Builder enableAdminApi() {
            adminApi = true;
            return this;
        }

        public Builder limits(NodeConfig.Limits newLimits) {
            limits = newLimits;
            return this;
        }

        public Builder maxStaleness(Duration duration) {
            maxStaleness = duration;
            return this;
        }

        Builder telemetryPath(String path) {
            telemetryPath = path;
            return this;
        }

        public Builder routePrefix(String prefix) {
            routePrefix = prefix;
            return this;
        }

        /** Sets the external URL, which must not end with a slash. An empty string means no external URL. */
        public Builder externalUrl(String url) {
            externalUrl = url;
            return this;
        }

        /**
         * Sets the web configuration file for TLS, basic auth and similar settings. The file is reloaded on change, as
         * in a real node.
         */
        public Builder webConfig(Path file) {
            webConfig = Optional.of(file);
            return this;
        }

        public Builder keepAliveConnectionsMax(int connections) {
            keepAliveConnectionsMax = connections;
            return this;
        }

        public Builder dropsTimestamps() {
            dropsTimestamps = true;
            return this;
        }

        public Builder trustedProxies(AddressRange... proxies) {
            trustedProxies = List.of(proxies);
            return this;
        }

        public Builder corsOrigin(String pattern) {
            corsOrigins = Optional.of(AllowedOrigins.parse(pattern));
            return this;
        }

        public Builder publicHealthChecks() {
            publicHealth = true;
            return this;
        }

        /** Sets the {@code instance} label, which distinguishes the node metrics of cluster members. */
        public Builder instanceLabel(String name) {
            instance = Optional.of(name);
            return this;
        }

        public Builder host(String address) {
            host = address;
            return this;
        }

        /** Processes one push at a time, and queues up to {@code waitingMax} more pushes. */
        public Builder serialPushQueue(int waitingMax) {
            queue = new PushQueue(1, waitingMax);
            return this;
        }

        /**
         * Sets the memory budget shared by all request bodies, and allows a quarter as much for partially received
         * bodies.
         */
        public Builder bodyMemory(long bytes) {
            bodyMemory = bytes;
            return inboundBodyMemory(bytes / 4);
        }

        /** Sets the memory budget for partially received request bodies. */
        public Builder inboundBodyMemory(long bytes) {
            inboundBodyMemory = bytes;
            return this;
        }

        /** Sets the minimum rate at which a request body must arrive after the grace period. */
        public Builder minBodyRate(Duration gracePeriod, long minBytesPerSecond) {
            grace = gracePeriod;
            bytesPerSecond = minBytesPerSecond;
            return this;
        }

        /** Sets how far a request body may lag behind the minimum rate before it may be rejected to free memory. */
        public Builder slowBodyThreshold(Duration time) {
            slowAfter = time;
            return this;
        }

        /** Sets the maximum number of concurrent scrapes, and the time after which a slow scrape may be aborted. */
        public Builder limitScrapes(int concurrencyMax, Duration maxWait) {
            scrapes = new ResponseLimiter(concurrencyMax, maxWait, "scrapes");
            return this;
        }

        public Builder idleTimeout(Duration timeout) {
            idleTimeout = timeout;
            return this;
        }

        /** Sets the detector that reports whether this process has just resumed from a pause. */
        public Builder pauseDetector(PauseDetector detector) {
            pauseDetector = detector;
            return this;
        }

        /**
         * Sets how long a request must wait for the log before a client disconnect causes the request to be dropped.
         */
        public Builder lateRequestThreshold(Duration time) {
            lateThreshold = time;
            return this;
        }

        public TestServer start() throws IOException {
            return new TestServer(this);
        }
    }

    /** Returns the header for {@code USER:PASSWORD}. */
    public static String authHeader(String credentials) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    public static Builder builder() {
        return new Builder();
    }

    public int port() {
        return server.addresses().get(0).port();
    }

    public RawConnection connect() throws IOException {
        return RawConnection.open(port());
    }

    /** Sends a request over a new connection, adding a {@code Content-Length} header for the body. */
    public Reply request(String method, String target, byte[] body, String... headers) throws IOException {
        List<String> lines = new ArrayList<>(Arrays.asList(headers));
        if (body.length > 0 || method.equals("PUT") || method.equals("POST")) {
            lines.add("Content-Length: " + body.length);
        }
        try (RawConnection connection = connect()) {
            return request(connection, method, target, body, lines);
        }
    }

    /** Sends a PUT request from the loopback address {@code 127.0.0.n}. */
    public Reply putFrom(int n, String target, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        try (RawConnection connection = RawConnection.openFrom(n, port())) {
            return request(connection, "PUT", target, bytes, List.of("Content-Length: " + bytes.length));
        }
    }

    private static Reply request(
            RawConnection connection, String method, String target, byte[] body, List<String> headers)
            throws IOException {
        connection.send(RawConnection.requestHead(method, target, headers.toArray(String[]::new)));
        connection.send(body);
        return method.equals("HEAD") ? connection.receiveHeadResponse() : connection.receive();
    }

    public Reply request(String method, String target, String body, String... headers) throws IOException {
        return request(method, target, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    public Reply get(String target, String... headers) throws IOException {
        return request("GET", target, "", headers);
    }

    public Reply put(String target, String body, String... headers) throws IOException {
        return request("PUT", target, body, headers);
    }

    public Reply post(String target, String body, String... headers) throws IOException {
        return request("POST", target, body, headers);
    }

    public Reply delete(String target, String... headers) throws IOException {
        return request("DELETE", target, "", headers);
    }

    /** Stops only the HTTP server, and leaves the in-memory log open. */
    public void stop() {
        server.close();
    }

    @Override
    public void close() {
        stop();
        webConfig.close();
        log.close();
    }

    /** Replaces the rules, so that anonymous clients can read output, rejected lines and addresses. */
    public TestServer grantAdminToEveryone() {
        return applyRules("access: [{user: '*', may: admin}]");
    }

    public TestServer applyRules(String yaml) {
        log.append(TestRules.set(yaml)).join();
        return this;
    }
}
