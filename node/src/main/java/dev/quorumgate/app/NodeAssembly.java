package dev.quorumgate.app;

import dev.quorumgate.admin.service.AdminEndpoint;
import dev.quorumgate.admin.service.JavaRuntime;
import dev.quorumgate.app.bootstrap.BootstrapRestore;
import dev.quorumgate.app.bootstrap.ClusterBootstrap;
import dev.quorumgate.app.bootstrap.DataDirectoryCheck;
import dev.quorumgate.app.bootstrap.InitialCatchUp;
import dev.quorumgate.app.bootstrap.MembershipCheckingReader;
import dev.quorumgate.app.bootstrap.PushgatewayTakeover;
import dev.quorumgate.app.bootstrap.TakeoverGate;
import dev.quorumgate.app.lifecycle.Closer;
import dev.quorumgate.app.lifecycle.GracefulDrain;
import dev.quorumgate.app.lifecycle.HeapSizer;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.app.lifecycle.StartupBanner;
import dev.quorumgate.app.lifecycle.Supervisor;
import dev.quorumgate.app.lifecycle.SystemdNotifier;
import dev.quorumgate.app.lifecycle.WarmUp;
import dev.quorumgate.app.logging.Logging;
import dev.quorumgate.app.wiring.BindCheck;
import dev.quorumgate.app.wiring.ExitNotice;
import dev.quorumgate.app.wiring.HeapFlagsCheck;
import dev.quorumgate.app.wiring.HostDiagnosticsCollector;
import dev.quorumgate.app.wiring.LeaderTasks;
import dev.quorumgate.app.wiring.MissingUsersCheck;
import dev.quorumgate.app.wiring.NodeAdmin;
import dev.quorumgate.app.wiring.NodeAlarms;
import dev.quorumgate.app.wiring.NodeBackups;
import dev.quorumgate.app.wiring.NodeHealthState;
import dev.quorumgate.app.wiring.NodeReporter;
import dev.quorumgate.app.wiring.NodeTls;
import dev.quorumgate.app.wiring.ScheduledBackups;
import dev.quorumgate.cluster.alarms.DiskSpaceMonitor;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.BackupSource;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.peer.BootstrapHandshake;
import dev.quorumgate.cluster.peer.JoinLoop;
import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.peer.PeerEndpoint;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.common.grpc.RpcTls;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.jobs.JobProblems;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.push.PushMonitor;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.PushSettings;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.LastBackup;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.gateway.telemetry.RuleMetrics;
import dev.quorumgate.http.NodeApi;
import dev.quorumgate.http.NodeServices;
import dev.quorumgate.http.otlp.OtlpGrpcServer;
import dev.quorumgate.http.scrape.ScrapeCacheWarmer;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeIdentity;
import dev.quorumgate.storage.directory.ServeCommandLine;
import dev.quorumgate.storage.rocks.GroupStore;
import io.grpc.ServerServiceDefinition;
import java.io.Closeable;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The composition root: starts a node's components in order, and stops them in reverse order. Manual wiring is verbose,
 * but makes the order explicit.
 *
 * <p>The HTTP server starts before replication, so that health checks work and requests wait while the Raft log is
 * replayed. It also stops before replication, so that in-flight requests can still use the log.
 */
final class NodeAssembly implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(NodeAssembly.class);

    /**
     * How long to wait for a stopping process to release the data directory. Equals the stop timeout of the packaged
     * systemd unit.
     */
    static final Duration PREDECESSOR_MAX = Duration.ofSeconds(90);

    private static final long READINESS_PAUSE_MILLIS = 500;
    private static final long FRESHNESS_PAUSE_MILLIS_MIN = 500;

    private final NodeConfig config;
    private final Supervisor supervisor;
    private final ShutdownHook termination;
    private final NodeHealthState condition;
    private final PushSettings pushSettings;
    private final HeapBudgets heap = HeapBudgets.ofThisProcess();
    private final MemoryBudget parsing = MemoryBudget.forParsing(heap);
    private final BuildInfo build = BuildInfo.load();
    private final Instant startedAt = Instant.now();
    private final Closer parts = new Closer();

    private final RefusalLog refusals = new RefusalLog();
    private volatile @Nullable DataDirectory data;
    private volatile String webUrl = "";

    /** Drains the node before any component is closed. A no-op until the node first becomes ready. */
    private volatile Runnable drain = () -> {};

    /** The configuration files and node identity that startup has loaded from disk. */
    private record Storage(
            WebConfigFile webConfig,
            Optional<NodeTls> tls,
            DataDirectory.Identity identity,
            NodeIdentity own,
            Optional<PushgatewayTakeover> takeover) {}

    /**
     * The Raft node and its connections to other members. During a Pushgateway takeover, {@code gate} delays requests
     * to {@code reader} and {@code commands}.
     */
    private record Replication(
            RaftNode node,
            RpcChannels channels,
            PeerClient client,
            BootstrapHandshake handshake,
            ClusterBootstrap bootstrap,
            NodeAlarms alarms,
            TakeoverGate gate,
            StateReader reader,
            CommandLog commands) {}

    /** The servers and services that later startup steps need. */
    private record Ports(
            HttpServer http,
            NodeAdmin admin,
            WarmUp warmUp,
            RuleMetrics ruleMetrics,
            Optional<ScheduledBackups> schedule) {}

    /**
     * Creates a node without starting it.
     *
     * @param termination shuts down the process on an HTTP request, or when the disk is nearly full
     */
    NodeAssembly(NodeConfig config, Supervisor supervisor, ShutdownHook termination) {
        this.config = config;
        this.supervisor = supervisor;
        this.termination = termination;
        this.condition = new NodeHealthState(config, heap, Clock.systemUTC());
        this.pushSettings = PushSettings.of(config.push(), config.limits(), config.otlp());
    }

    /**
     * Starts the node and waits until it is ready.
     *
     * @throws IOException if the node cannot start; the message has one line per error, with the remedy
     */
    void start() throws IOException, InterruptedException {
        logger.atInfo()
                .addKeyValue("version", build.version())
                .addKeyValue("java", build.javaVersion())
                .log("starting Quorumgate");
        HeapFlagsCheck.withOtherWarnings(config).forEach(logger::warn);
        HeapFlagsCheck.requireRoom(config.push());

        parts.opened("heap sizer", HeapSizer.start());
        Storage storage = openStorage();
        Replication replication = createReplication(storage);
        Ports ports = openPorts(storage, replication);
        joinCluster(storage, replication, ports);
        startTasks(storage, replication, ports);
        reportReady(storage, replication, ports);
    }

    /**
     * Opens the configuration files and then the data directory, so that a configuration error leaves the directory
     * untouched.
     */
    private Storage openStorage() throws IOException, InterruptedException {
        WebConfigFile webConfig = parts.opened(
                "web configuration", WebConfigFile.open(config.web().configFile()));
        logAddresses(config.cluster());
        Optional<NodeTls> tls = NodeTls.open(config.cluster());
        tls.ifPresent(each -> parts.opened("certificates", each));
        DataDirectory directory = parts.opened(
                "data directory", DataDirectory.openAfterStop(config.storage(), PREDECESSOR_MAX, logger::info));
        data = directory;
        BootstrapRestore.clearInterrupted(config, directory);
        DiskSpaceMonitor.requireRoom(config.storage(), config.storageReserveBytes());
        BootstrapRestore.runIfAlone(config, directory);
        Optional<PushgatewayTakeover> takeover = PushgatewayTakeover.due(config);
        if (takeover.isPresent()) {
            takeover.get().begin();
            supervisor.readiness().setTakingOver(true);
        }
        DataDirectory.Identity identity = DataDirectoryCheck.of(directory, config.cluster());
        directory.rememberStart(new ServeCommandLine(config.shownFlags().given()));
        return new Storage(webConfig, tls, identity, new NodeIdentity(directory, identity), takeover);
    }

    /** Creates the Raft node and starts its monitors. Raft itself starts in {@link #joinCluster}. */
    private Replication createReplication(Storage storage) throws IOException {
        WebConfigFile webConfig = storage.webConfig();
        Optional<NodeTls> tls = storage.tls();
        NodeIdentity own = storage.own();
        RpcChannels channels = parts.opened("channels", new RpcChannels(tls.map(NodeTls::rpc)));
        PeerClient client = new PeerClient(own::clusterId, channels);
        BootstrapHandshake handshake =
                new BootstrapHandshake(own, config.restoreFrom().isPresent());
        ClusterBootstrap bootstrap = new ClusterBootstrap(
                config.cluster(),
                own,
                client,
                handshake,
                new JoinLoop.Software(build.version(), LogFormat.NEWEST, GroupStore.FORMAT_VERSION));
        RaftNode node = parts.opened("replication", raftNode(bootstrap, client, tls.map(NodeTls::members)));
        supervisor.announceBy(new ExitNotice(node, client)::send);
        supervisor.closeAtEnd(node::closeStore);

        NodeAlarms.WatchedFiles files = new NodeAlarms.WatchedFiles(
                () -> tls.flatMap(NodeTls::problem).or(webConfig::problem), () -> tls.map(NodeTls::endForMembers));
        Closer watches = parts.opened("alarms", new Closer());
        NodeAlarms alarms = new NodeAlarms(config, condition, node, client, files, supervisor, termination, watches);

        TakeoverGate gate = new TakeoverGate(this::unreadyBecause);
        StateReader ownReader = new MembershipCheckingReader(node, node.foreignMembership());
        StateReader reader = storage.takeover().isEmpty()
                ? ownReader
                : gate.before(ownReader, config.scrape().timeout());
        CommandLog commands = storage.takeover().isEmpty()
                ? node.commandLog()
                : gate.before(node.commandLog(), config.push().timeout());
        supervisor
                .readiness()
                .askAlso(() -> node.foreignMembership()
                        .refusal()
                        .or(() -> node.participation().asideBecause()));
        return new Replication(node, channels, client, handshake, bootstrap, alarms, gate, reader, commands);
    }

    /**
     * Starts the servers for other members, operators and clients. This precedes bootstrap, because members need each
     * other's admin ports to form a cluster.
     */
    private Ports openPorts(Storage storage, Replication replication) throws IOException {
        WebConfigFile webConfig = storage.webConfig();
        Optional<NodeTls> tls = storage.tls();
        RaftNode node = replication.node();
        NodeAlarms alarms = replication.alarms();
        NodeAdmin admin = parts.opened("node admin", nodeAdmin(storage.own(), replication));
        LastBackup lastBackup = new LastBackup(config.storage(), Clock.systemUTC());
        NodeBackups backups =
                new NodeBackups(admin.self().name(), build.version(), node, Clock.systemUTC(), alarms::damaged);
        alarms.checkSnapshotsBy(backups::isReadable);
        Optional<ScheduledBackups> schedule = backupSchedule(node, backups, lastBackup);
        HostDiagnosticsCollector host = new HostDiagnosticsCollector(config, webConfig, schedule, condition.heapUse());

        NodeMetrics metrics = metrics(storage.identity(), node, alarms, lastBackup);
        metrics.showScheduledBackups(() -> schedule.map(ScheduledBackups::status));
        RuleMetrics ruleMetrics = metrics.showRules(node::latest, node::tableQuota);
        metrics.showCertificates(() -> certificateEnds(tls, webConfig));
        CommandAppender appender = new CommandAppender(replication.commands());
        NodeServices services = services(storage.identity(), node, replication.reader(), appender, metrics, admin);

        PeerEndpoint peers = parts.opened(
                "peer service",
                new PeerEndpoint(storage.own()::clusterId, replication.handshake(), node, admin::reportAt, alarms));
        AdminEndpoint operators = parts.opened(
                "admin service",
                adminEndpoint(
                        admin, replication.channels(), services, node, appender, lastBackup.recording(backups), host));
        RpcServer rpc = parts.opened(
                "admin port",
                startRpcServer(
                        config.cluster().adminListenAddress(),
                        tls.map(NodeTls::rpc),
                        List.of(peers.bindService(), operators.definition())));
        parts.opened("health over gRPC", reportHealth(rpc));

        HttpServer http = serveClients(services, webConfig);
        webUrl = webUrl(http, replication.bootstrap().self());
        WarmUp warmUp = new WarmUp(services, JavaRuntime.ofThisProcess());
        warmUp.whileStarting();
        parts.opened("leadership", node::transferLeadershipAtStop);
        return new Ports(http, admin, warmUp, ruleMetrics, schedule);
    }

    /**
     * Starts Raft, and waits until this node can serve reads. May block until an operator starts or adds other nodes.
     */
    private void joinCluster(Storage storage, Replication replication, Ports ports)
            throws IOException, InterruptedException {
        Optional<PushgatewayTakeover> takeover = storage.takeover();
        RaftNode node = replication.node();
        ClusterBootstrap bootstrap = replication.bootstrap();
        bootstrap.searchCluster(config.restoreFrom().isPresent(), this::showWaitingForOperator);
        bootstrap.awaitForeignMembership(node.foreignMembership(), config.shownFlags(), this::showWaiting);
        bootstrap.begin(
                node,
                clusterId -> {
                    BindCheck.require(
                            "--cluster.listen-address", config.cluster().listenAddress());
                    node.start(clusterId);
                },
                this::showWaitingForOperator);
        InitialCatchUp.await(node, reason -> {
            supervisor.readiness().unready(reason);
            SystemdNotifier.reportStatus(reason);
        });
        replication.handshake().confirmed();
        if (takeover.isPresent()) {
            takeover.get().run(node, node.commandLog(), this::showWaiting);
            supervisor.readiness().setTakingOver(false);
            takeover.get().awaitOthers(ports.admin()::survey, this::showWaitingForOperator);
            replication.gate().open();
        }
    }

    /** Starts the background work that needs the replicated state. */
    private void startTasks(Storage storage, Replication replication, Ports ports) {
        RaftNode node = replication.node();
        MissingUsersCheck.warn(storage.identity().node(), node.latest(), storage.webConfig());
        parts.opened("expiry", LeaderTasks.startExpiry(node, replication.commands(), ports.ruleMetrics()));
        parts.opened(
                "backlog",
                LeaderTasks.startBacklogWatch(node, replication.commands(), condition.admission()::tableQuota));
        parts.opened("first scrape", ScrapeCacheWarmer.start(node.latest(), condition.readMemory()));
        ports.schedule()
                .ifPresent(each -> parts.opened(
                        "scheduled backups", each.start(storage.own().get())));
        if (!config.scrape().maxStaleness().isZero()) {
            parts.opened("freshness", keepConfirming(node, config.scrape().maxStaleness()));
        }
    }

    private void reportReady(Storage storage, Replication replication, Ports ports) throws InterruptedException {
        drain = new GracefulDrain(replication.node(), config.shutdownDelay(), () -> setDrained(true))::take;
        ports.warmUp().beforeReady();
        supervisor.readiness().ready();
        int members = Math.max(1, replication.node().configuration().all().size());
        StartupBanner banner = new StartupBanner(
                config,
                members,
                ports.http().scheme(),
                ports.http().addresses().get(0),
                !storage.webConfig().state().config().passwords().isEmpty(),
                build.version());
        SystemdNotifier.reportStarted(banner.node());
        banner.print(); // last, because standard output may block
    }

    /**
     * Shuts down gracefully. Marks the node as not ready, lets load balancers and leadership move to other nodes, and
     * then rejects new requests and closes the components in reverse order.
     */
    @Override
    public void close() {
        supervisor.readiness().stopping("this node is stopping");
        markStopping();
        drain.run();
        parts.close();
        logger.info("stopped");
    }

    private HttpServer serveClients(NodeServices services, WebConfigFile webConfig) throws IOException {
        ServerLimits limits = ServerLimits.of(
                heap, config.push().bodyBytesMax(), webConfig.state().tls().isPresent());
        NodeApi api = new NodeApi(services, config.web(), webConfig, limits);
        HeapUsage use = condition.heapUse();
        services.metrics().showHeap(use, limits.pushes()::waiting);
        HttpServer http = parts.opened("HTTP", api.serve());
        use.add(HeapBudgets.Part.CONNECTIONS, http::connectionBytes);
        use.add(HeapBudgets.Part.HEADERS, limits.headers()::usedBytes);
        use.add(HeapBudgets.Part.PUSHES, limits.pushes()::usedBytes);
        use.add(HeapBudgets.Part.BODIES, limits.bodies().memory()::usedBytes);
        use.add(HeapBudgets.Part.PARSING, parsing::usedBytes);
        if (config.otlp().grpcAddress().isPresent()) {
            parts.opened(
                    "OTLP over gRPC",
                    serveOtlp(api, http, config.otlp().grpcAddress().get()));
        }
        return http;
    }

    private void markStopping() {
        DataDirectory directory = data;
        try {
            if (directory != null) {
                directory.markStopping();
            }
        } catch (IOException e) {
            logger.debug("cannot mark the data directory as stopping, so a new process will not wait for it", e);
        }
    }

    /**
     * Shuts down like {@link #close}, but without waiting for load balancers. Used when there is no time to drain, such
     * as when the disk is filling up.
     */
    void closeAtOnce() {
        drain = () -> {};
        close();
    }

    private RaftNode raftNode(ClusterBootstrap bootstrap, PeerClient client, Optional<MutualTls> tls) {
        NodeConfig.Cluster cluster = config.cluster();
        String listenHost = cluster.listenAddress().host();
        RaftSettings settings = new RaftSettings(
                bootstrap.self(),
                bootstrap.founders(),
                bootstrap.joinState(),
                bootstrap.beganEmpty(),
                listenHost.isEmpty() ? "0.0.0.0" : listenHost,
                cluster.listenAddress().port(),
                tls,
                config.storage(),
                config.push().commandBytesMax(),
                config.push().timeout(),
                config.scrape().timeout(),
                config.raft().electionTimeout(),
                config.raft().snapshotEntries(),
                config.raft().snapshotLogBytes());
        return new RaftNode(
                settings,
                client,
                Clock.systemUTC(),
                bootstrap.markingRemoval(supervisor),
                condition.admission(),
                unloaded -> condition.readMemory().giveWay(unloaded, List.of()),
                this::unreadyBecause);
    }

    private NodeAdmin nodeAdmin(NodeIdentity own, Replication replication) {
        NodeReporter reporter = new NodeReporter(
                replication.bootstrap()::self,
                build.version(),
                replication.node(),
                supervisor.readiness(),
                replication.alarms(),
                refusals,
                () -> webUrl,
                Clock.systemUTC(),
                startedAt);
        return new NodeAdmin(
                own::clusterId,
                reporter,
                replication.node(),
                replication.client(),
                this::setDrained,
                replication.alarms());
    }

    private Optional<ScheduledBackups> backupSchedule(RaftNode node, NodeBackups backups, LastBackup lastBackup) {
        return config.backups()
                .map(any -> new ScheduledBackups(
                        config,
                        backups,
                        () -> !node.latest().byKey().isEmpty(),
                        lastBackup,
                        Instant::now,
                        System::nanoTime));
    }

    private AdminEndpoint adminEndpoint(
            NodeAdmin admin,
            RpcChannels channels,
            NodeServices services,
            RaftNode node,
            CommandAppender appender,
            BackupSource backups,
            HostDiagnosticsCollector host) {
        return new AdminEndpoint(
                admin,
                node,
                channels,
                services.reader(),
                appender,
                services.pushes(),
                services.deletions(),
                refusals.tally(),
                backups,
                host,
                config.shownFlags().ofNewNodes());
    }

    /** Periodically publishes readiness to the gRPC health service, for clients that do not use {@code /-/ready}. */
    private SingleThreadExecutor reportHealth(RpcServer rpc) {
        SingleThreadExecutor thread = new SingleThreadExecutor("grpc-health");
        thread.every(
                READINESS_PAUSE_MILLIS,
                () -> rpc.tellHealth(
                        RpcServer.READINESS,
                        supervisor.readiness().unreadyBecause().isEmpty()));
        return thread;
    }

    private NodeMetrics metrics(
            DataDirectory.Identity identity, RaftNode node, NodeAlarms alarms, LastBackup lastBackup) {
        NodeMetrics metrics =
                new NodeMetrics(build, config.cluster().isAlone() ? Optional.empty() : Optional.of(identity.node()));
        metrics.showReplication(node::status, node::statistics);
        metrics.showAlarms(condition.board()::all, () -> Optional.of(alarms.disk()));
        metrics.showContacts(node.id(), node::status, alarms.reports());
        metrics.showStore(node::latest);
        metrics.showLimits(node::latest, pushSettings.rules().store());
        metrics.showSenders(
                node::latest,
                () -> Math.min(config.otlp().senderBytes(), node.tableQuota().senderBytes()));
        metrics.showLastBackup(lastBackup);
        metrics.showDroppedLogLines(Logging::droppedLines);
        metrics.showJobs(() -> JobProblems.of(node.latest(), Instant.now()));
        return metrics;
    }

    private static Map<String, Instant> certificateEnds(Optional<NodeTls> tls, WebConfigFile webConfig) {
        Map<String, Instant> ends = new TreeMap<>(tls.map(NodeTls::ends).orElse(Map.of()));
        webConfig.state().tls().ifPresent(web -> ends.put("clients", web.path().expiry()));
        return ends;
    }

    private NodeServices services(
            DataDirectory.Identity identity,
            RaftNode node,
            StateReader reader,
            CommandAppender appender,
            NodeMetrics metrics,
            NodeAdmin admin) {
        return new NodeServices(
                identity.node(),
                new PushService(
                        pushSettings,
                        reader,
                        appender,
                        parsing,
                        Optional.of(new PushMonitor(metrics, refusals, identity.node()))),
                new DeletionService(
                        appender, pushSettings.rules(), config.web().adminApi(), condition.admission()::trashBytesMax),
                reader,
                node::confirmsLeadership,
                supervisor.readiness(),
                metrics,
                new NodeInfo(
                        build,
                        config.shownFlags().inEffect(config.web(), config.cluster()),
                        config.shownFlags().ofTheOriginal(),
                        startedAt),
                sight(node, admin),
                config.scrape().maxStaleness(),
                condition.readMemory(),
                termination::ask);
    }

    private ClusterInfo sight(RaftNode node, NodeAdmin admin) {
        List<Member> initial = config.cluster().initialMembers().all();
        boolean hasNoClusterFlags = config.cluster().isAlone()
                && Member.isLoopback(config.cluster().self().host());
        return new ClusterInfo(
                admin::clusterId,
                () -> hasNoClusterFlags && node.configuration().all().size() <= 1,
                config.cluster().join().isEmpty()
                        ? new ClusterConfiguration(-1, initial, List.of())
                        : new ClusterConfiguration(-1, List.of(), initial),
                node::status,
                node::statistics,
                admin::report,
                condition.admission()::refusesPushes,
                admin::survey);
    }

    /** Returns the URL at which the other members' web UIs link to this node. */
    private String webUrl(HttpServer http, Member self) {
        ListenAddress bound = http.addresses().get(0);
        ListenAddress address = bound.isAnywhere() ? new ListenAddress(self.host(), bound.port()) : bound;
        return config.web()
                .externalUrl()
                .orElse(http.scheme() + "://" + address + config.web().routePrefix());
    }

    /**
     * Drains or undrains this node, and returns whether it was drained before. Draining moves leadership and requests
     * to other nodes.
     */
    private boolean setDrained(boolean drained) {
        boolean before = supervisor.readiness().setDrained(drained);
        condition.askMembers();
        return before;
    }

    private String unreadyBecause() {
        return supervisor.readiness().unreadyBecause().orElse("this node is starting");
    }

    private void showWaiting(String waiting) {
        logger.info(waiting);
        supervisor.readiness().unready(waiting);
    }

    /**
     * Reports that startup is waiting for the operator to start or add a node. Also notifies systemd, because
     * {@code systemctl start} must return first.
     */
    private void showWaitingForOperator(String waiting) {
        showWaiting(waiting);
        SystemdNotifier.reportStarted(waiting);
    }

    /**
     * Returns the maximum request size on the admin port. The limit allows for pushes that exceed this node's body
     * limit but that another node accepts.
     */
    private int messageBytesMax() {
        int commandBytesMax = config.push().commandBytesMax();
        int bodyBytesMax = Math.max(2 * commandBytesMax, config.push().bodyBytesMax());
        return Math.max(bodyBytesMax, RaftSettings.entryBytesMax(commandBytesMax)) + (1 << 20);
    }

    private RpcServer startRpcServer(
            ListenAddress address, Optional<RpcTls> tls, List<ServerServiceDefinition> services) throws IOException {
        try {
            return RpcServer.start(address.toSocketAddress(), tls, messageBytesMax(), services);
        } catch (IOException | RuntimeException e) {
            throw BindCheck.refusal("--admin.listen-address", address, e);
        }
    }

    private static OtlpGrpcServer serveOtlp(NodeApi api, HttpServer http, ListenAddress address) throws IOException {
        try {
            return api.serveOtlp(address, http);
        } catch (IOException | RuntimeException e) {
            throw BindCheck.refusal("--otlp.grpc-listen-address", address, e);
        }
    }

    /** Starts periodic linearizable reads, so that the staleness of the local state view is known if quorum is lost. */
    private static SingleThreadExecutor keepConfirming(RaftNode node, Duration maxStaleness) {
        SingleThreadExecutor thread = new SingleThreadExecutor("freshness");
        thread.every(
                Math.max(FRESHNESS_PAUSE_MILLIS_MIN, maxStaleness.toMillis() / 10),
                () -> Futures.whenDone(node.linearizable(), (groups, failure) -> {}));
        return thread;
    }

    private static void logAddresses(NodeConfig.Cluster cluster) {
        logger.atInfo()
                .addKeyValue("member", cluster.self())
                .addKeyValue("raft_listen", cluster.listenAddress().resolved())
                .addKeyValue("admin_listen", cluster.adminListenAddress().resolved())
                .log("addresses of this node");
        if (cluster.tls().isPresent()) {
            return;
        }
        for (ListenAddress address : List.of(cluster.listenAddress(), cluster.adminListenAddress())) {
            if (!address.isLoopback()) {
                logger.warn(
                        "{} serves other nodes without TLS: every program that can connect to it can read and write everything;"
                                + " keep it on a private network, or create certificates with 'quorumgate tls' and set --cluster.tls-dir",
                        address);
            }
        }
    }
}
