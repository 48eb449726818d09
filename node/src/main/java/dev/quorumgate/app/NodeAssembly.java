package dev.quorumgate.app;

import dev.quorumgate.admin.service.AdminEndpoint;
import dev.quorumgate.admin.service.JavaRuntime;
import dev.quorumgate.app.bootstrap.BootstrapRestore;
import dev.quorumgate.app.bootstrap.ClusterBootstrap;
import dev.quorumgate.app.bootstrap.DataDirectoryCheck;
import dev.quorumgate.app.bootstrap.InitialCatchUp;
import dev.quorumgate.app.bootstrap.InitialRules;
import dev.quorumgate.app.bootstrap.PushgatewayTakeover;
import dev.quorumgate.app.bootstrap.StartupGate;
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
import dev.quorumgate.app.wiring.ChallengeSettler;
import dev.quorumgate.app.wiring.ExitNotice;
import dev.quorumgate.app.wiring.GuardedReader;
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
import dev.quorumgate.app.wiring.PortRestriction;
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
import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.peer.PeerEndpoint;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.common.grpc.RpcTls;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.push.PushMonitor;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.PushSettings;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.gateway.rules.RulesFileSync;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.LastBackup;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.OutdatedLogins;
import dev.quorumgate.gateway.telemetry.RecentRefusals;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.gateway.telemetry.RuleMetrics;
import dev.quorumgate.http.NodeApi;
import dev.quorumgate.http.NodeServices;
import dev.quorumgate.http.otlp.OtlpGrpcServer;
import dev.quorumgate.http.scrape.ScrapeCacheWarmer;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeIdentity;
import dev.quorumgate.storage.directory.ServeCommandLine;
import io.grpc.ServerServiceDefinition;
import java.io.Closeable;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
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
    static final Duration DIRECTORY_LOCK_TIMEOUT = Duration.ofSeconds(90);

    private static final long READINESS_PERIOD_MILLIS = 500;
    private static final long FRESHNESS_PERIOD_MILLIS_MIN = 500;

    private final NodeConfig config;
    private final Supervisor supervisor;
    private final ShutdownHook shutdownHook;
    private final NodeHealthState healthState;

    /** The time that a quorum agrees with, for everything that is stored. */
    private final Clock quorumClock;

    private final PushSettings pushSettings;
    private final JobEvaluators evaluators;
    private final HeapBudgets heap = HeapBudgets.ofThisProcess();
    private final MemoryBudget parseBudget = MemoryBudget.forParsing(heap);
    private final BuildInfo build = BuildInfo.load();
    private final Instant startedAt = Instant.now();
    private final Closer components = new Closer();

    private final RefusalLog refusals = new RefusalLog();
    private final Optional<RulesFile> rulesFile;
    private volatile @Nullable DataDirectory dataDirectory;
    private volatile String webUrl = "";

    /** Drains the node before any component is closed. A no-op until the node first becomes ready. */
    private volatile Runnable drain = () -> {};

    /** The configuration files and node identity that startup has loaded from disk. */
    private record Storage(
            WebConfigFile webConfig,
            Optional<NodeTls> tls,
            DataDirectory.Identity identity,
            NodeIdentity nodeIdentity,
            Optional<PushgatewayTakeover> takeover,
            boolean awaitsRules,
            boolean needsBackup) {}

    /**
     * The Raft node and its connections to other members. At a first start, {@code gate} may delay requests
     * to {@code reader} and {@code commands}.
     */
    private record Replication(
            RaftNode node,
            RpcChannels channels,
            PeerClient client,
            BootstrapHandshake handshake,
            ClusterBootstrap bootstrap,
            NodeAlarms alarms,
            Optional<RulesFileSync> rulesSync,
            StartupGate gate,
            PortRestriction portRestriction,
            StateReader reader,
            CommandLog commands) {}

    /** The servers and services that later startup steps need. */
    private record Servers(
            HttpServer http,
            NodeAdmin admin,
            AdminEndpoint adminEndpoint,
            WarmUp warmUp,
            RuleMetrics ruleMetrics,
            Optional<ScheduledBackups> schedule) {}

    /**
     * Creates a node without starting it.
     *
     * @param shutdownHook shuts down the process on an HTTP request, or when the disk is nearly full
     */
    NodeAssembly(NodeConfig config, Supervisor supervisor, ShutdownHook shutdownHook) {
        this.config = config;
        this.supervisor = supervisor;
        this.shutdownHook = shutdownHook;
        this.healthState = new NodeHealthState(config, heap, Clock.systemUTC());
        this.quorumClock = healthState.quorumClock().withZone(ZoneOffset.UTC);
        parseBudget.limitBorrowing(healthState.heapUsage()::freeBytes);
        this.pushSettings = PushSettings.of(config.push(), config.limits(), config.otlp());
        this.evaluators = new JobEvaluators(healthState.readMemoryBudget().jobCache(), heap);
        HeapUsage usage = healthState.heapUsage();
        this.rulesFile = config.rulesFile()
                .map(path -> new RulesFile(path, () -> usage.rulesBudget("this node"), usage::storedRules));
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
        HeapFlagsCheck.allConfigWarnings(config).forEach(logger::warn);
        HeapFlagsCheck.requireEntryBufferFits(config.push());

        components.register("heap sizer", HeapSizer.start());
        Storage storage = openStorage();
        Replication replication = createReplication(storage);
        Servers servers = startServers(storage, replication);
        joinCluster(storage, replication, servers);
        startBackgroundTasks(storage, replication, servers);
        reportReady(storage, replication, servers);
    }

    /**
     * Opens the configuration files and then the data directory, so that a configuration error leaves the directory
     * untouched.
     */
    private Storage openStorage() throws IOException, InterruptedException {
        WebConfigFile webConfig = components.register(
                "web configuration", WebConfigFile.open(config.web().configFile()));
        logAddresses(config.cluster());
        Optional<NodeTls> tls = NodeTls.open(config.cluster());
        tls.ifPresent(each -> components.register("certificates", each));
        DataDirectory directory = components.register(
                "data directory",
                DataDirectory.openAfterShutdown(config.storage(), DIRECTORY_LOCK_TIMEOUT, logger::info));
        dataDirectory = directory;
        BootstrapRestore.cleanUpInterruptedRestore(config, directory);
        DiskSpaceMonitor.requireFreeSpace(config.storage(), config.storageReserveBytes());
        boolean awaitsRules = InitialRules.prepare(rulesFile, directory);
        rulesFile.ifPresent(file -> components
                .register("rules file", new SingleThreadExecutor("rules-file"))
                .schedulePeriodically(RulesFileSync.PERIOD_MILLIS, () -> file.poll(System.nanoTime())));
        BootstrapRestore.runIfSingleNode(config, directory);
        Optional<PushgatewayTakeover> takeover = PushgatewayTakeover.findPending(config);
        if (takeover.isPresent()) {
            takeover.get().markPending();
            supervisor.readiness().setTakingOver(true);
        }
        DataDirectory.Identity identity = DataDirectoryCheck.loadOrCreateIdentity(directory, config.cluster());
        directory.recordCommandLine(new ServeCommandLine(config.displayFlags().explicitFlags()));
        boolean needsBackup = BootstrapRestore.isRequired(config, directory);
        return new Storage(
                webConfig, tls, identity, new NodeIdentity(directory, identity), takeover, awaitsRules, needsBackup);
    }

    /** Creates the Raft node and starts its monitors. Raft itself starts in {@link #joinCluster}. */
    private Replication createReplication(Storage storage) throws IOException {
        WebConfigFile webConfig = storage.webConfig();
        Optional<NodeTls> tls = storage.tls();
        NodeIdentity nodeIdentity = storage.nodeIdentity();
        RpcChannels channels = components.register("channels", new RpcChannels(tls.map(NodeTls::rpcTls)));
        PeerClient client = new PeerClient(nodeIdentity::clusterId, channels);
        BootstrapHandshake handshake = new BootstrapHandshake(nodeIdentity, storage.needsBackup());
        ClusterBootstrap bootstrap =
                new ClusterBootstrap(config.cluster(), nodeIdentity, client, handshake, build.version());
        PortRestriction restriction = new PortRestriction(config.cluster(), webConfig, rulesFile, this::notReadyReason);
        RaftNode node = components.register(
                "replication",
                createRaftNode(bootstrap, client, tls.map(NodeTls::memberTls), new LocalCallers(restriction)));
        restriction.setNode(node);
        supervisor.setFaultListener(new ExitNotice(node, client)::send);
        supervisor.setExitCleanup(node::closeStore);

        Optional<RulesFileSync> rulesSync = rulesFile.map(file -> new RulesFileSync(file, node.id(), System::nanoTime));
        NodeAlarms.MonitoredFiles files = new NodeAlarms.MonitoredFiles(
                () -> tls.flatMap(NodeTls::certificateProblem)
                        .or(webConfig::reloadError)
                        .map(problem -> "correct this before the node restarts: " + problem)
                        .or(() -> rulesSync.flatMap(RulesFileSync::findProblem)),
                () -> tls.map(NodeTls::memberCertificateExpiry));
        Closer monitors = components.register("alarms", new Closer());
        NodeAlarms alarms =
                new NodeAlarms(config, healthState, node, client, files, supervisor, shutdownHook, monitors);

        StartupGate gate = new StartupGate(this::notReadyReason);
        GuardedReader guardedReader = new GuardedReader(node);
        boolean isGated = storage.takeover().isPresent() || storage.awaitsRules();
        Supplier<StateView> provisionalView = () -> rulesFile
                .filter(any -> storage.awaitsRules())
                .map(InitialRules::provisionalView)
                .orElseGet(node::latestView);
        StateReader reader = isGated
                ? gate.wrap(guardedReader, provisionalView, config.scrape().timeout())
                : guardedReader;
        CommandLog commands =
                isGated ? gate.wrap(node.commandLog(), config.push().timeout()) : node.commandLog();
        supervisor
                .readiness()
                .setReadinessCheck(() -> guardedReader
                        .rejectionReason()
                        .or(webConfig::lockReason)
                        .or(() -> node.fencingState().fencingReason()));
        return new Replication(
                node, channels, client, handshake, bootstrap, alarms, rulesSync, gate, restriction, reader, commands);
    }

    /**
     * Starts the servers for other members, operators and clients. This precedes bootstrap, because members need each
     * other's admin ports to form a cluster.
     */
    private Servers startServers(Storage storage, Replication replication) throws IOException {
        WebConfigFile webConfig = storage.webConfig();
        Optional<NodeTls> tls = storage.tls();
        RaftNode node = replication.node();
        NodeAlarms alarms = replication.alarms();
        NodeMetrics metrics = new NodeMetrics(
                build,
                config.cluster().isStandalone()
                        ? Optional.empty()
                        : Optional.of(storage.identity().node()));
        NodeAdmin admin = components.register(
                "node admin", createNodeAdmin(storage.nodeIdentity(), replication, metrics.outdatedLogins()));
        LastBackup lastBackup = new LastBackup(config.storage(), Clock.systemUTC());
        NodeBackups backups = new NodeBackups(admin.self().name(), build.version(), node, quorumClock);
        Optional<ScheduledBackups> schedule = createScheduledBackups(node, backups, lastBackup);
        HostDiagnosticsCollector diagnostics =
                new HostDiagnosticsCollector(config, webConfig, schedule, healthState.heapUsage());

        registerMetrics(metrics, storage.identity(), node, admin, alarms, lastBackup);
        metrics.registerMemberHealthMetrics(
                () -> node.isLeader() ? Optional.of(admin.recentReports()) : Optional.empty());
        metrics.registerBackupStatus(() -> schedule.map(ScheduledBackups::status));
        RuleMetrics ruleMetrics = metrics.registerRuleMetrics(node::latestView, node::tableQuota);
        metrics.registerCertificateExpiry(() -> certificateExpiries(tls, webConfig));
        CommandAppender appender = new CommandAppender(replication.commands());
        NodeServices services =
                createServices(storage.identity(), node, replication.reader(), appender, metrics, admin);

        PeerEndpoint peerEndpoint = components.register(
                "peer service",
                new PeerEndpoint(
                        storage.nodeIdentity()::clusterId,
                        replication.handshake(),
                        node,
                        admin::reportWhenApplied,
                        alarms,
                        refusals.challenges()::loginAges));
        components.register("challenges", ChallengeSettler.start(refusals.challenges(), node, replication.client()));
        AdminEndpoint adminEndpoint = components.register(
                "admin service",
                createAdminEndpoint(
                        admin,
                        replication.channels(),
                        services,
                        node,
                        appender,
                        lastBackup.withTimeRecording(backups),
                        diagnostics));
        RpcServer rpc = components.register(
                "admin port",
                startRpcServer(
                        config.cluster().adminListenAddress(),
                        tls.map(NodeTls::rpcTls),
                        new LocalCallers(replication.portRestriction()),
                        List.of(peerEndpoint.bindService(), adminEndpoint.buildServiceDefinition())));
        components.register("health over gRPC", startGrpcHealthUpdates(rpc));

        HttpServer http = serveClients(services, webConfig);
        webUrl = buildWebUrl(http, replication.bootstrap().self());
        WarmUp warmUp = components.register(
                "warm-up", new WarmUp(services, JavaRuntime.ofThisProcess(), http::isServingRequests));
        warmUp.onNodeStarting();
        node.setRecentReports(admin::recentReports);
        components.register("leadership", node::transferLeadershipOnShutdown);
        return new Servers(http, admin, adminEndpoint, warmUp, ruleMetrics, schedule);
    }

    /**
     * Starts Raft, and waits until this node can serve reads. May block until an operator starts or adds other nodes.
     */
    private void joinCluster(Storage storage, Replication replication, Servers servers)
            throws IOException, InterruptedException {
        Optional<PushgatewayTakeover> takeover = storage.takeover();
        RaftNode node = replication.node();
        ClusterBootstrap bootstrap = replication.bootstrap();
        bootstrap.discoverCluster(storage.needsBackup(), this::reportWaitingForOperator);
        bootstrap.awaitForeignMembership(node.foreignMembership(), config.displayFlags(), this::reportWaiting);
        bootstrap.bootstrapOrJoin(
                node,
                clusterId -> {
                    BindCheck.requireBindable(
                            "--cluster.listen-address", config.cluster().listenAddress());
                    node.start(clusterId);
                },
                this::reportWaitingForOperator);
        InitialCatchUp.await(node, reason -> {
            supervisor.readiness().markNotReady(reason);
            SystemdNotifier.reportStatus(reason);
        });
        replication.handshake().recordQuorumConfirmation();
        healthState.awaitQuorumClock();
        if (takeover.isPresent()) {
            takeover.get().run(node, node.commandLog(), this::reportWaiting);
            supervisor.readiness().setTakingOver(false);
            takeover.get().awaitOtherMembers(servers.admin()::collectReports, this::reportWaitingForOperator);
        }
        // Before the rules, because a change to many groups takes several log entries.
        components.register(
                "backlog",
                LeaderTasks.startBacklogResumer(
                        node, node.commandLog(), healthState.pushAdmission()::tableQuota, quorumClock));
        // After the takeover, so that no limit rejects the migrated groups.
        if (replication.rulesSync().isPresent()) {
            RulesFileSync sync = replication.rulesSync().get();
            RulesFileSync.Cluster cluster = new RulesFileSync.Cluster(
                    node,
                    servers.admin()::collectReports,
                    servers.adminEndpoint().newRulesApplier(node, new CommandAppender(node.commandLog())));
            components
                    .register("rules sync", new SingleThreadExecutor("rules-sync"))
                    .schedulePeriodically(RulesFileSync.PERIOD_MILLIS, () -> sync.run(cluster));
            if (storage.awaitsRules()) {
                InitialRules.await(sync, storage.nodeIdentity(), this::reportWaitingForOperator);
            }
        }
        replication.portRestriction().markCaughtUp();
        replication.gate().open();
    }

    /** Starts the background work that needs the replicated state. */
    private void startBackgroundTasks(Storage storage, Replication replication, Servers servers) {
        RaftNode node = replication.node();
        MissingUsersCheck.warnAboutLockouts(storage.identity().node(), node.latestView(), storage.webConfig());
        components.register(
                "expiry",
                LeaderTasks.startExpiry(node, replication.commands(), servers.ruleMetrics(), evaluators, quorumClock));
        components.register("first scrape", ScrapeCacheWarmer.start(node.latestView(), healthState.readMemoryBudget()));
        servers.schedule()
                .ifPresent(each -> components.register(
                        "scheduled backups", each.start(storage.nodeIdentity().get())));
        if (!config.scrape().maxStaleness().isZero()) {
            components.register(
                    "freshness", startFreshnessChecks(node, config.scrape().maxStaleness()));
        }
    }

    private void reportReady(Storage storage, Replication replication, Servers servers) throws InterruptedException {
        drain = new GracefulDrain(replication.node(), config.shutdownDelay(), () -> setDrained(true))::run;
        servers.warmUp().prepareForReadiness();
        supervisor.readiness().markReady();
        int memberCount =
                Math.max(1, replication.node().configuration().allMembers().size());
        StartupBanner banner = new StartupBanner(
                config,
                memberCount,
                servers.http().scheme(),
                servers.http().addresses().get(0),
                storage.webConfig().state().config().requiresLogin(),
                build.version());
        SystemdNotifier.reportStarted(banner.describeNode());
        banner.print(); // last, because standard output may block
    }

    /**
     * Shuts down gracefully. Marks the node as not ready, lets load balancers and leadership move to other nodes, and
     * then rejects new requests and closes the components in reverse order.
     */
    @Override
    public void close() {
        supervisor.readiness().markStopping("this node is stopping");
        markStopping();
        drain.run();
        components.close();
        logger.info("stopped");
    }

    private HttpServer serveClients(NodeServices services, WebConfigFile webConfig) throws IOException {
        ServerLimits limits = ServerLimits.of(
                heap, config.push().bodyBytesMax(), webConfig.state().tls().isPresent());
        NodeApi api = new NodeApi(services, config.web(), webConfig, limits);
        HeapUsage heapUsage = healthState.heapUsage();
        services.metrics().registerHeapMetrics(heapUsage, limits.pushes()::waitingCount);
        HttpServer http = components.register("HTTP", api.serve());
        heapUsage.register(HeapBudgets.Component.CONNECTIONS, http::connectionBytes);
        heapUsage.register(HeapBudgets.Component.HEADERS, limits.headers()::usedBytes);
        heapUsage.register(HeapBudgets.Component.PUSHES, limits.pushes()::usedBytes);
        heapUsage.register(HeapBudgets.Component.BODIES, limits.bodies().memory()::usedBytes);
        heapUsage.register(HeapBudgets.Component.PARSING, parseBudget::usedBytes);
        if (config.otlp().grpcAddress().isPresent()) {
            components.register(
                    "OTLP over gRPC",
                    serveOtlp(api, http, config.otlp().grpcAddress().get()));
        }
        return http;
    }

    private void markStopping() {
        DataDirectory directory = dataDirectory;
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
    void closeWithoutDrain() {
        drain = () -> {};
        close();
    }

    private RaftNode createRaftNode(
            ClusterBootstrap bootstrap, PeerClient client, Optional<MutualTls> tls, LocalCallers localCallers) {
        NodeConfig.Cluster cluster = config.cluster();
        String listenHost = cluster.listenAddress().host();
        RaftSettings settings = new RaftSettings(
                bootstrap.self(),
                bootstrap.initialMembers(),
                bootstrap.joinState(),
                bootstrap.wasBootstrappedEmpty(),
                listenHost.isEmpty() ? "0.0.0.0" : listenHost,
                cluster.listenAddress().port(),
                tls,
                localCallers,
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
                quorumClock,
                bootstrap.withRemovalRecording(supervisor),
                healthState.pushAdmission(),
                unloaded -> healthState.readMemoryBudget().releaseMemory(unloaded, List.of()),
                this::notReadyReason);
    }

    private NodeAdmin createNodeAdmin(NodeIdentity nodeIdentity, Replication replication, OutdatedLogins logins) {
        NodeReporter reporter = new NodeReporter(
                replication.bootstrap()::self,
                build.version(),
                replication.node(),
                supervisor.readiness(),
                replication.alarms(),
                refusals,
                logins,
                () -> webUrl,
                rulesFile,
                () -> replication.rulesSync().map(RulesFileSync::findErrors).orElse(List.of()),
                replication.gate()::isOpen,
                Clock.systemUTC(),
                startedAt);
        return new NodeAdmin(
                nodeIdentity::clusterId,
                reporter,
                replication.node(),
                replication.client(),
                this::setDrained,
                replication.alarms());
    }

    private Optional<ScheduledBackups> createScheduledBackups(
            RaftNode node, NodeBackups backups, LastBackup lastBackup) {
        return config.backups()
                .map(unused -> new ScheduledBackups(
                        config,
                        backups,
                        () -> !node.latestView().byKey().isEmpty(),
                        lastBackup,
                        quorumClock::instant,
                        System::nanoTime));
    }

    private AdminEndpoint createAdminEndpoint(
            NodeAdmin admin,
            RpcChannels channels,
            NodeServices services,
            RaftNode node,
            CommandAppender appender,
            BackupSource backups,
            HostDiagnosticsCollector diagnostics) {
        return new AdminEndpoint(
                admin,
                node,
                channels,
                services.reader(),
                appender,
                services.pushes(),
                services.deletions(),
                evaluators,
                refusals.countsByJob(),
                backups,
                diagnostics,
                config.displayFlags().flagsForNewMember());
    }

    /** Periodically publishes readiness to the gRPC health service, for clients that do not use {@code /-/ready}. */
    private SingleThreadExecutor startGrpcHealthUpdates(RpcServer rpc) {
        SingleThreadExecutor thread = new SingleThreadExecutor("grpc-health");
        thread.schedulePeriodically(
                READINESS_PERIOD_MILLIS,
                () -> rpc.setHealthStatus(
                        RpcServer.READINESS,
                        supervisor.readiness().notReadyReason().isEmpty()));
        return thread;
    }

    private void registerMetrics(
            NodeMetrics metrics,
            DataDirectory.Identity identity,
            RaftNode node,
            NodeAdmin admin,
            NodeAlarms alarms,
            LastBackup lastBackup) {

        metrics.registerReplicationMetrics(node::status, node::statistics);
        metrics.registerAlarmMetrics(healthState.alarmRegistry()::activeAlarms, () -> Optional.of(alarms.diskSpace()));
        metrics.registerLeaderlessMetrics(node.id(), node::status, alarms.memberReports());
        metrics.registerStoreMetrics(node::latestView);
        metrics.registerLimitMetrics(node::latestView, pushSettings.rules().storeLimits());
        metrics.registerSenderMetrics(
                node::latestView,
                () -> node.tableQuota()
                        .senderLimits(config.otlp().senderBytes(), 0)
                        .bytesMax());
        metrics.registerLastBackupTime(lastBackup);
        metrics.registerDroppedLogLines(Logging::droppedLines);
        metrics.registerJobMetrics(
                new GuardedReader(node)::latestView,
                evaluators,
                new RecentRefusals(identity.node(), refusals, admin::collectReports));
    }

    private static Map<String, Instant> certificateExpiries(Optional<NodeTls> tls, WebConfigFile webConfig) {
        Map<String, Instant> expiries =
                new TreeMap<>(tls.map(NodeTls::certificateExpiries).orElse(Map.of()));
        webConfig
                .state()
                .tls()
                .ifPresent(web -> expiries.put("clients", web.certificateChain().expiry()));
        return expiries;
    }

    private NodeServices createServices(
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
                        parseBudget,
                        Optional.of(new PushMonitor(metrics, refusals, identity.node()))),
                new DeletionService(
                        appender,
                        evaluators,
                        pushSettings.rules(),
                        config.web().adminApiEnabled(),
                        healthState.pushAdmission()::trashBytesMax,
                        quorumClock),
                evaluators,
                reader,
                node::confirmLeadership,
                supervisor.readiness(),
                metrics,
                new NodeInfo(
                        build,
                        config.displayFlags().effectiveValues(config.web(), config.cluster()),
                        config.displayFlags().pushgatewayFlags(),
                        startedAt),
                createClusterInfo(node, admin),
                config.scrape().maxStaleness(),
                healthState.readMemoryBudget(),
                shutdownHook::requestShutdown);
    }

    private ClusterInfo createClusterInfo(RaftNode node, NodeAdmin admin) {
        List<Member> initial = config.cluster().initialMembers().members();
        boolean hasNoClusterFlags = config.cluster().isStandalone()
                && Member.isLoopback(config.cluster().self().host());
        return new ClusterInfo(
                admin::clusterId,
                () -> hasNoClusterFlags && node.configuration().allMembers().size() <= 1,
                config.cluster().joinAddresses().isEmpty()
                        ? new ClusterConfiguration(-1, initial, List.of())
                        : new ClusterConfiguration(-1, List.of(), initial),
                node::status,
                node::statistics,
                admin::localReport,
                healthState.pushAdmission()::isRejectingPushes,
                admin::collectReports,
                admin::collectOutdatedLogins);
    }

    /** Returns the URL at which the other members' web UIs link to this node. */
    private String buildWebUrl(HttpServer http, Member self) {
        ListenAddress bound = http.addresses().get(0);
        ListenAddress address = bound.isWildcard() ? new ListenAddress(self.host(), bound.port()) : bound;
        return config.web()
                .externalUrl()
                .orElse(http.scheme() + "://" + address + config.web().routePrefix());
    }

    /**
     * Drains or undrains this node, and returns whether it was drained before. Draining moves leadership and requests
     * to other nodes.
     */
    private boolean setDrained(boolean drained) {
        boolean wasDrained = supervisor.readiness().setDrained(drained);
        healthState.pollMembers();
        return wasDrained;
    }

    private String notReadyReason() {
        return supervisor.readiness().notReadyReason().orElse("this node is starting");
    }

    private void reportWaiting(String reason) {
        logger.info(reason);
        supervisor.readiness().markNotReady(reason);
    }

    /**
     * Reports that startup is waiting for the operator to start or add a node. Also notifies systemd, because
     * {@code systemctl start} must return first.
     */
    private void reportWaitingForOperator(String reason) {
        reportWaiting(reason);
        SystemdNotifier.reportStarted(reason);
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
            ListenAddress address,
            Optional<RpcTls> tls,
            LocalCallers localCallers,
            List<ServerServiceDefinition> services)
            throws IOException {
        try {
            return RpcServer.start(address.toSocketAddress(), tls, localCallers, messageBytesMax(), services);
        } catch (IOException | RuntimeException e) {
            throw BindCheck.toBindError("--admin.listen-address", address, e);
        }
    }

    private static OtlpGrpcServer serveOtlp(NodeApi api, HttpServer http, ListenAddress address) throws IOException {
        try {
            return api.serveOtlp(address, http);
        } catch (IOException | RuntimeException e) {
            throw BindCheck.toBindError("--otlp.grpc-listen-address", address, e);
        }
    }

    /** Starts periodic linearizable reads, so that the staleness of the local state view is known if quorum is lost. */
    private static SingleThreadExecutor startFreshnessChecks(RaftNode node, Duration maxStaleness) {
        SingleThreadExecutor thread = new SingleThreadExecutor("freshness");
        thread.schedulePeriodically(
                Math.max(FRESHNESS_PERIOD_MILLIS_MIN, maxStaleness.toMillis() / 10),
                () -> Futures.whenDone(node.readLinearizable(), (view, failure) -> {}));
        return thread;
    }

    private static void logAddresses(NodeConfig.Cluster cluster) {
        logger.atInfo()
                .addKeyValue("member", cluster.self())
                .addKeyValue("raft_listen", cluster.listenAddress().resolve())
                .addKeyValue("admin_listen", cluster.adminListenAddress().resolve())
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
