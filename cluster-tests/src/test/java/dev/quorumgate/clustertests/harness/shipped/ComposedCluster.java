package dev.quorumgate.clustertests.harness.shipped;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the services of {@code docker/compose.yaml} as local processes, configured as in that file. Each service has its
 * own network namespace, and resolves the others by service name. The load balancers and Prometheus are Debian's
 * builds. All use a {@link ComposeProject}, which a test may edit.
 */
public final class ComposedCluster {
    private static final Path DOCKER_DIRECTORY = ComposeFile.path().resolveSibling("");
    /** The host name of a machine in the same network that has none of the volumes. */
    private static final String OTHER_HOST = "other";
    /** The host name for nginx, which is not a service in the Compose file. */
    private static final String NGINX = "nginx";

    private static final String BALANCER = "balancer";
    /** The placeholder for the node name in environment variable values. */
    public static final String NODE = "NODE";

    private static final String NODE_ID = "--cluster.node-id=";
    /**
     * The alert rules path, relative to the Prometheus configuration directory, as in {@code docker/prometheus.yml}.
     */
    private static final String ALERTS = "monitoring/alerts.yml";

    private static final String ETC_PROMETHEUS = "/etc/prometheus/";

    private static final String INITIAL_MEMBERS = "QUORUMGATE_CLUSTER_INITIAL_MEMBERS";
    private static final String ADMIN_PORTS = "QUORUMGATE_ENDPOINTS";

    private final TestRun run;
    private final NamespaceNetwork network;
    private final ComposeProject project;
    private final Map<String, String> extraEnvironment;
    private final TestCluster cluster;

    private ComposedCluster(
            TestRun run,
            NamespaceNetwork network,
            ComposeProject project,
            Program program,
            Map<String, String> extraEnvironment) {
        this.run = run;
        this.network = network;
        this.project = project;
        this.extraEnvironment = Map.copyOf(extraEnvironment);
        this.cluster = TestCluster.of(
                run.cluster().network(network),
                nodeServices()
                        .map(service -> createNode(
                                service,
                                nodeNameOf(service),
                                run.directory(nodeNameOf(service)),
                                program,
                                service.environment(),
                                List.of()))
                        .toList());
    }

    /** Starts the nodes, and waits until they are ready. Skips the test if network namespaces are unavailable. */
    public static ComposedCluster start(TestRun run) throws IOException, InterruptedException {
        ComposedCluster compose = create(run, Program.QUORUMGATE, Map.of());
        compose.startNodes();
        return compose;
    }

    /**
     * Creates the nodes without starting them. Skips the test if network namespaces are unavailable.
     *
     * @param extraEnvironment environment variables for each node, which extend or override the Compose file;
     *     {@link #NODE} in a value is replaced by the node name
     */
    public static ComposedCluster create(TestRun run, Program program, Map<String, String> extraEnvironment)
            throws IOException, InterruptedException {
        return create(run, ComposeProject.copyOf(run, DOCKER_DIRECTORY), program, extraEnvironment);
    }

    /** Creates the nodes of the given project without starting them. */
    public static ComposedCluster create(
            TestRun run, ComposeProject project, Program program, Map<String, String> extraEnvironment)
            throws IOException, InterruptedException {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        for (String service : project.services().keySet()) {
            network.addNode(service);
        }
        network.addNode(NGINX);
        network.addNode(OTHER_HOST);
        network.publishNames();
        return new ComposedCluster(run, network, project, program, extraEnvironment);
    }

    /** Starts the nodes and the service that they depend on, and waits until they are ready. */
    public void startNodes() throws IOException, InterruptedException {
        project.runCertificatesService();
        cluster.startAll();
        cluster.awaitAllReady();
    }

    /**
     * Does to the nodes what {@code docker compose up} does after their image or definition has changed: it stops all
     * old containers before it starts the first new one.
     */
    public void recreateNodes() throws IOException, InterruptedException {
        cluster.runningNodes().forEach(node -> node.process().terminate());
        for (ClusterNode node : cluster.allNodes()) {
            node.process().awaitExit();
            createUpgradedNode(node, Program.QUORUMGATE);
        }
        startNodes();
    }

    public ComposeProject project() {
        return project;
    }

    /** Runs a CLI command in the container of a running node, as {@code docker compose exec} does. */
    public Shell.Result exec(String... arguments) throws IOException, InterruptedException {
        return Shell.run(execCommand(arguments));
    }

    /** Like {@link #exec}, but returns the output, and throws if the exit code is not 0. */
    public String execChecked(String... arguments) throws IOException, InterruptedException {
        return Shell.runChecked(execCommand(arguments));
    }

    private List<String> execCommand(String... arguments) throws IOException, InterruptedException {
        ComposeFile.Service service = serviceOf(cluster.runningNodes().get(0));
        List<String> command = new ArrayList<>(network.commandPrefix(service.name()));
        command.addAll(project.envCommand(service, service.environment()));
        command.add("QUORUMGATE_TIMEOUT=" + Cli.TIMEOUT);
        command.addAll(cluster.cli().buildCommand(arguments));
        return command;
    }

    /** Runs a program on another machine in the services' network. */
    public Shell.Result runOnOtherHost(List<String> program) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(network.commandPrefix(OTHER_HOST));
        command.addAll(program);
        return Shell.run(command);
    }

    private Stream<ComposeFile.Service> nodeServices() {
        return project.services().values().stream()
                .filter(service -> service.command().contains("serve"));
    }

    private static String nodeNameOf(ComposeFile.Service service) {
        return service.command().stream()
                .filter(each -> each.startsWith(NODE_ID))
                .map(each -> each.substring(NODE_ID.length()))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Creates the node for a service, without starting it.
     *
     * @param processName the name of the process and its log
     * @param flags flags to append to the command line from the Compose file
     */
    private ClusterNode createNode(
            ComposeFile.Service service,
            String processName,
            Path storage,
            Program program,
            Map<String, String> environment,
            List<String> flags) {
        NodeAddress address = network.address(service.name());
        List<String> command = new ArrayList<>(network.commandPrefix(service.name()));
        command.addAll(project.envCommand(service, environment));
        extraEnvironment.forEach(
                (variable, value) -> command.add(variable + "=" + value.replace(NODE, nodeNameOf(service))));
        // The Docker image sets this variable.
        command.add("QUORUMGATE_STORAGE_PATH=" + storage);
        command.addAll(project.localize(service, service.entrypoint()));
        command.addAll(program.command(run.tempDirectory(processName)));
        command.addAll(service.command().subList(1, service.command().size())); // skip the subcommand
        command.addAll(flags);
        NodeProcess process = run.newProcess(processName, command);
        return new ClusterNode(nodeNameOf(service), process, address, new Gateway(address.httpUri()), storage);
    }

    /** Replaces a stopped node with a node that runs another version on the same data. Does not start the new node. */
    public ClusterNode createUpgradedNode(ClusterNode old, Program version) {
        ComposeFile.Service service = serviceOf(old);
        return swapNode(
                old,
                createNode(service, nextProcessName(old), old.storage(), version, service.environment(), List.of()));
    }

    /**
     * Replaces a stopped node with an empty node that will wait to be added to the cluster. Does not start the new
     * node.
     */
    public ClusterNode createReplacement(ClusterNode old) {
        ComposeFile.Service service = serviceOf(old);
        Map<String, String> environment = new LinkedHashMap<>(service.environment());
        environment.remove(INITIAL_MEMBERS);
        String processName = nextProcessName(old);
        List<String> flags = List.of(
                "--cluster.join=" + environment.get(ADMIN_PORTS),
                "--cluster.advertise-address=" + service.name() + ":9191",
                "--cluster.listen-address=:9191",
                "--admin.listen-address=:9192");
        return swapNode(
                old,
                createNode(service, processName, run.directory(processName), Program.QUORUMGATE, environment, flags));
    }

    /** Formats a node as an argument for {@code member replace}, such as {@code n1=quorumgate-1:9191:9192}. */
    public String formatMember(ClusterNode node) {
        return node.name() + "=" + serviceOf(node).name() + ":9191:9192";
    }

    /** Returns the member list in the syntax of {@code --cluster.initial-members}. */
    public String members() {
        return cluster.allNodes().stream().map(this::formatMember).collect(Collectors.joining(","));
    }

    /** Returns the host name at which Prometheus and the other nodes reach a node. */
    public String host(ClusterNode node) {
        return serviceOf(node).name();
    }

    /**
     * Partitions a node from all other nodes, in both directions. The load balancer and Prometheus can still reach the
     * node.
     */
    public void isolate(ClusterNode node) throws IOException, InterruptedException {
        for (ClusterNode other : cluster.nodesExcept(node)) {
            network.cutLink(host(node), host(other));
            network.cutLink(host(other), host(node));
        }
    }

    /** Removes the network partitions that {@link #isolate} created. */
    public void heal() throws IOException, InterruptedException {
        network.heal();
    }

    private ClusterNode swapNode(ClusterNode old, ClusterNode newNode) {
        cluster.replaceNode(old, newNode);
        return newNode;
    }

    private ComposeFile.Service serviceOf(ClusterNode node) {
        return nodeServices()
                .filter(service -> nodeNameOf(service).equals(node.name()))
                .findFirst()
                .orElseThrow();
    }

    private String nextProcessName(ClusterNode node) {
        int number = 2;
        while (run.hasProcess(node.name() + "-" + number)) {
            number++;
        }
        return node.name() + "-" + number;
    }

    public TestCluster cluster() {
        return cluster;
    }

    /** Starts HAProxy with {@code docker/haproxy.cfg}, and returns a client for it. */
    public Gateway startHaProxy() throws IOException {
        launchHaProxy();
        return awaitBalancer(BALANCER);
    }

    /** Starts HAProxy without waiting for it. */
    public NodeProcess launchHaProxy() throws IOException {
        ComposeFile.Service service = project.service(BALANCER);
        List<String> command = new ArrayList<>(project.envCommand(service, service.environment()));
        command.addAll(project.localize(service, service.command()));
        return launchBalancer(BALANCER, "haproxy", command);
    }

    /** Starts nginx with {@code docker/nginx.conf}, and returns a client for it. */
    public Gateway startNginx() throws IOException {
        String options = "daemon off; pid " + run.directory("nginx").resolve("pid") + ";";
        launchBalancer(
                NGINX,
                "nginx",
                List.of("nginx", "-c", DOCKER_DIRECTORY + "/nginx.conf", "-g", options, "-e", "stderr"));
        return awaitBalancer(NGINX);
    }

    private NodeProcess launchBalancer(String machine, String program, List<String> arguments) throws IOException {
        // Debian installs both balancers here, which is not on every user's PATH.
        assumeTrue(
                Files.isExecutable(Path.of("/usr/sbin", program)), "skipped: the program '" + program + "' is missing");
        List<String> command = new ArrayList<>(network.commandPrefix(machine));
        command.addAll(List.of("env", "PATH=/usr/sbin:" + System.getenv("PATH")));
        command.addAll(arguments);
        NodeProcess process = run.newProcess(program, command);
        process.start();
        return process;
    }

    private Gateway awaitBalancer(String machine) {
        Gateway balancer = new Gateway(network.address(machine).httpUri());
        Await.until(machine + " passes requests on", balancer::isReady);
        return balancer;
    }

    /**
     * Starts Prometheus with the files that the Compose service mounts, but with 5 s scrape and evaluation intervals.
     * The interval also limits the scrape duration, and a scrape during a leader election needs that much time.
     */
    public Prometheus startPrometheus() throws IOException, InterruptedException {
        return startPrometheus("5s", AlertRules.load());
    }

    /** Starts Prometheus with the given alert rules, and the given scrape and evaluation interval. */
    public Prometheus startPrometheus(String interval, AlertRules alerts) throws IOException, InterruptedException {
        Path etc = run.directory("prometheus");
        ComposeFile.Service service = project.service("prometheus");
        for (String volume : service.volumes()) {
            String[] parts = volume.split(":", 3);
            if (parts[1].startsWith(ETC_PROMETHEUS)) {
                Path target = etc.resolve(parts[1].substring(ETC_PROMETHEUS.length()));
                Directories.create(target.resolveSibling(""));
                Files.createSymbolicLink(target, project.path(parts[0]));
            }
        }
        Path configuration = etc.resolve("prometheus.yml");
        String shipped = Files.readString(configuration);
        Files.writeString(
                configuration, shipped.replaceAll("(scrape|evaluation)_interval: \\w+", "$1_interval: " + interval));
        Files.writeString(etc.resolve(ALERTS), alerts.text());
        return Prometheus.start(
                run,
                "prometheus",
                network.commandPrefix("prometheus"),
                configuration,
                network.address("prometheus").host() + ":9090",
                service.command().stream()
                        .filter(flag -> flag.startsWith("--enable-feature="))
                        .toList());
    }
}
