package dev.quorumgate.http;

import static org.assertj.core.api.Assertions.fail;

import dev.quorumgate.admin.service.AdminEndpoint;
import dev.quorumgate.admin.service.FakeCluster;
import dev.quorumgate.admin.service.UnchangingMembership;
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
import dev.quorumgate.gateway.jobs.JobProblems;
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
import dev.quorumgate.gateway.telemetry.Readiness;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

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
    public static final ClusterConfiguration ADDRESSES = new ClusterConfiguration(
            1, List.of(new Member(NODE, "host1", 9191, 9192), new Member("n2", "moved", 9191, 9192)), List.of());

    public static final Instant STARTED_AT = Instant.parse("2026-05-27T10:00:00.123456789Z");
    static final Map<String, String> FLAGS = Map.of("web.telemetry-path", "/metrics", "log.level", "info");

    public final MemoryLog log = new MemoryLog();
    public final Readiness readiness = new Readiness();
    public volatile Optional<RaftStatus> status =
            Optional.of(new RaftStatus(RaftStatus.Role.FOLLOWER, Optional.of("n2"), 7, 41, 40, -1, ADDRESSES));
    /** The status report of this node. */
    public volatile NodeReport report = SampleReport.of(NODE).build();
    /** The cluster view, with the status reports of all reachable members. */
    public volatile ClusterView view = new ClusterView(SampleReport.MEMBERS, Map.of(), Map.of());
    /** True if the leader reports that the cluster is rejecting pushes. */
    public volatile boolean pushesRefused;

    public volatile boolean isSingleNode;

    volatile Supplier<CompletableFuture<Boolean>> leadership = () -> CompletableFuture.completedFuture(true);

    /** The number of shutdown requests received. */
    final AtomicInteger quits = new AtomicInteger();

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

    private TestServer(Setup setup) throws IOException {
        readiness.ready();
        BuildInfo build = new BuildInfo("test");
        metrics = new NodeMetrics(build, setup.instance);
        metrics.showJobs(() -> JobProblems.of(log.latest(), Instant.now()));
        memory = new MemoryBudget(setup.bodyMemory, 2 * setup.bodyMemory);
        CommandAppender appender = new CommandAppender(log, setup.pauses, setup.held);
        NodeConfig.Push push = new NodeConfig.Push(
                setup.checked,
                setup.utf8Names,
                setup.dropsTimestamps,
                BODY_BYTES_MAX,
                2 * BODY_BYTES_MAX,
                Duration.ofSeconds(15));
        PushSettings settings = PushSettings.of(push, setup.limits, new NodeConfig.Otlp(Optional.empty(), 16 << 20));
        services = new NodeServices(
                NODE,
                new PushService(settings, log, appender, memory, Optional.of(new PushMonitor(metrics, refusals, NODE))),
                new DeletionService(appender, settings.rules(), setup.adminApi, () -> Long.MAX_VALUE),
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
                        () -> CompletableFuture.completedFuture(survey())),
                setup.maxStaleness,
                readMemory,
                quits::incrementAndGet);
        queue = setup.queue;
        bodies = new RequestBodies(
                new BodyLimit(BODY_BYTES_MAX, false),
                setup.arrivingMemory,
                new RequestBodies.Pace(setup.grace, setup.bytesPerSecond, setup.slowAfter));
        NodeConfig.Web web = new NodeConfig.Web(
                List.of(new ListenAddress(setup.host, 0)),
                false,
                Optional.empty(),
                setup.publicHealth,
                setup.trustedProxies,
                setup.corsOrigins,
                Optional.of(setup.externalUrl).filter(url -> !url.isEmpty()),
                Optional.empty(),
                setup.telemetryPath,
                setup.routePrefix,
                setup.lifecycle,
                setup.adminApi);
        webConfig = WebConfigFile.open(setup.webConfig);
        api = new NodeApi(
                services,
                web,
                webConfig,
                new ServerLimits(
                        queue,
                        headers,
                        bodies,
                        setup.scrapes,
                        new ServerLimits.Connections(10_000, setup.restingMax, 12 << 10, setup.idleTimeout)));
        server = api.serve();
    }

    /** Returns {@link #view}, with the refused pushes added to this node's report if the report is present. */
    private ClusterView survey() {
        Map<NodeId, NodeReport> reports = new TreeMap<>(view.reports());
        reports.computeIfPresent(report.self().id(), (id, own) -> own.withRefusedPushes(refusals.entries()));
        return new ClusterView(view.configuration(), reports, view.silent());
    }

    /**
     * Timestamps pushes with the system clock, and includes this node's report in the cluster view. Tests of jobs and
     * the trash need both.
     */
    public TestServer live() {
        log.useClock(Instant::now);
        view = new ClusterView(SampleReport.MEMBERS, Map.of(report.self().id(), report), Map.of());
        return this;
    }

    /** Starts a second HTTP server with the same API and one additional GET route. */
    public HttpServer serveWith(String path, Handler handler) throws IOException {
        return HttpServer.start(
                config -> {
                    api.register(config);
                    config.routes.get(path, handler);
                },
                NodeConfig.Web.on(List.of(new ListenAddress("localhost", 0))),
                WebConfigFile.open(Optional.empty()),
                ServerLimits.of(HeapBudgets.ofThisProcess(), BODY_BYTES_MAX, false));
    }

    /** Starts the OTLP/gRPC server on a free port. */
    public OtlpGrpcServer serveOtlp() throws IOException {
        return api.serveOtlp(new ListenAddress("localhost", 0), server);
    }

    /** Creates an admin service for this node, which supports only the RPCs for groups and rules. */
    public AdminEndpoint admin(RpcChannels channels) {
        return new AdminEndpoint(
                new FakeCluster(),
                new UnchangingMembership(),
                channels,
                log,
                new CommandAppender(log),
                services.pushes(),
                services.deletions(),
                refusals.tally(),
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

    public int connections() {
        return server.connections();
    }

    /** A builder for a test server with non-default settings. */
    public static final class Setup {
        private boolean checked = true;
        private boolean utf8Names;
        private boolean lifecycle;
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
        private long arrivingMemory = bodyMemory / 4;
        private Duration grace = RequestBodies.Pace.DEFAULT.grace();
        private long bytesPerSecond = RequestBodies.Pace.DEFAULT.bytesPerSecond();
        private Duration slowAfter = RequestBodies.Pace.DEFAULT.slowAfter();
        private ResponseLimiter scrapes =
                new ResponseLimiter(ServerLimits.SCRAPES_MAX, ResponseLimiter.SLOW_AFTER, "scrapes");
        private Duration idleTimeout = ServerLimits.IDLE_TIMEOUT;
        private int restingMax = 5000;
        private PushQueue queue = new PushQueue(64 << 20, ServerLimits.PUSHES_WAITING_MAX);
        private PauseDetector pauses = PauseDetector.ofThisProcess();
        private Duration held = CommandAppender.HELD;

        public Setup unchecked() {
            checked = false;
            return this;
        }

        public Setup utf8Names() {
            utf8Names = true;
            return this;
        }

        public Setup lifecycle() {
            lifecycle = true;
            return this;
        }

        public Setup adminApi() {
            adminApi = true;
            return this;
        }

        public Setup limits(NodeConfig.Limits most) {
            limits = most;
            return this;
        }

        public Setup maxStaleness(Duration duration) {
            maxStaleness = duration;
            return this;
        }

        Setup telemetryPath(String path) {
            telemetryPath = path;
            return this;
        }

        public Setup routePrefix(String prefix) {
            routePrefix = prefix;
            return this;
        }

        /** Sets the external URL, which must not end with a slash. An empty string means no external URL. */
        public Setup externalUrl(String url) {
            externalUrl = url;
            return this;
        }

        /**
         * Sets the web configuration file for TLS, basic auth and similar settings. The file is reloaded on change, as
         * in a real node.
         */
        public Setup webConfig(Path file) {
            webConfig = Optional.of(file);
            return this;
        }

        public Setup restingMax(int connections) {
            restingMax = connections;
            return this;
        }

        public Setup dropsTimestamps() {
            dropsTimestamps = true;
            return this;
        }

        public Setup trustedProxies(AddressRange... proxies) {
            trustedProxies = List.of(proxies);
            return this;
        }

        public Setup corsOrigin(String pattern) {
            corsOrigins = Optional.of(AllowedOrigins.parse(pattern));
            return this;
        }

        public Setup publicHealth() {
            publicHealth = true;
            return this;
        }

        /** Sets the {@code instance} label, which distinguishes the node metrics of cluster members. */
        public Setup instance(String name) {
            instance = Optional.of(name);
            return this;
        }

        public Setup host(String address) {
            host = address;
            return this;
        }

        /** Processes one push at a time, and queues up to {@code waitingMax} more pushes. */
        public Setup oneAtATime(int waitingMax) {
            queue = new PushQueue(1, waitingMax);
            return this;
        }

        /**
         * Sets the memory budget shared by all request bodies, and allows a quarter as much for partially received
         * bodies.
         */
        public Setup bodyMemory(long bytes) {
            bodyMemory = bytes;
            return arrivingMemory(bytes / 4);
        }

        /** Sets the memory budget for partially received request bodies. */
        public Setup arrivingMemory(long bytes) {
            arrivingMemory = bytes;
            return this;
        }

        /** Sets the minimum rate at which a request body must arrive after the grace period. */
        public Setup pace(Duration time, long bytes) {
            grace = time;
            bytesPerSecond = bytes;
            return this;
        }

        /** Sets how far a request body may lag behind the minimum rate before it may be rejected to free memory. */
        public Setup slowAfter(Duration time) {
            slowAfter = time;
            return this;
        }

        /** Sets the maximum number of concurrent scrapes, and the time after which a slow scrape may be aborted. */
        public Setup scrapes(int atOnce, Duration maxWait) {
            scrapes = new ResponseLimiter(atOnce, maxWait, "scrapes");
            return this;
        }

        public Setup idleTimeout(Duration timeout) {
            idleTimeout = timeout;
            return this;
        }

        /** Sets the detector that reports whether this process has just resumed from a pause. */
        public Setup pauses(PauseDetector watch) {
            pauses = watch;
            return this;
        }

        /**
         * Sets how long a request must wait for the log before a client disconnect causes the request to be dropped.
         */
        public Setup held(Duration time) {
            held = time;
            return this;
        }

        public TestServer start() throws IOException {
            return new TestServer(this);
        }
    }

    public static Setup with() {
        return new Setup();
    }

    public int port() {
        return server.addresses().get(0).port();
    }

    public RawConnection connect() throws IOException {
        return RawConnection.open(port());
    }

    /** Sends a request over a new connection, adding a {@code Content-Length} header for the body. */
    public Reply ask(String method, String target, byte[] body, String... headers) throws IOException {
        List<String> lines = new ArrayList<>(Arrays.asList(headers));
        if (body.length > 0 || method.equals("PUT") || method.equals("POST")) {
            lines.add("Content-Length: " + body.length);
        }
        try (RawConnection connection = connect()) {
            return ask(connection, method, target, body, lines);
        }
    }

    /** Sends a PUT request from the loopback address {@code 127.0.0.n}. */
    public Reply putFrom(int n, String target, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        try (RawConnection connection = RawConnection.openFrom(n, port())) {
            return ask(connection, "PUT", target, bytes, List.of("Content-Length: " + bytes.length));
        }
    }

    private static Reply ask(RawConnection connection, String method, String target, byte[] body, List<String> headers)
            throws IOException {
        connection.send(RawConnection.head(method, target, headers.toArray(String[]::new)));
        connection.send(body);
        return method.equals("HEAD") ? connection.receiveHead() : connection.receive();
    }

    public Reply ask(String method, String target, String body, String... headers) throws IOException {
        return ask(method, target, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    public Reply get(String target, String... headers) throws IOException {
        return ask("GET", target, "", headers);
    }

    public Reply put(String target, String body, String... headers) throws IOException {
        return ask("PUT", target, body, headers);
    }

    public Reply post(String target, String body, String... headers) throws IOException {
        return ask("POST", target, body, headers);
    }

    public Reply delete(String target, String... headers) throws IOException {
        return ask("DELETE", target, "", headers);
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

    public TestServer rules(String yaml) {
        log.append(TestRules.set(yaml)).join();
        return this;
    }
}
