package dev.quorumgate.app;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.app.lifecycle.NodeExitCode;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.app.lifecycle.Supervisor;
import dev.quorumgate.app.lifecycle.TrainingClient;
import dev.quorumgate.app.logging.Logging;
import dev.quorumgate.common.tls.CaCertificates;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.config.InvalidConfigException;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.SocketFactory;

/**
 * Runs a cluster under load in one JVM, on loopback, to train the AOT cache. The launcher records the run, so that
 * later startups have the classes of leaders and followers preloaded and their hot methods profiled. The nodes use
 * mutual TLS and access rules. The first node has no authentication, the second uses basic auth, and the third also
 * serves HTTPS.
 */
public final class TrainingRun {
    private static final String HOST = "127.0.0.1";
    private static final int NODES = 3;
    private static final int CLIENTS = 24;

    /**
     * A generous timeout that only detects hangs. On a shared CI runner, a step can take many times the typical 30
     * seconds.
     */
    private static final int STEP_MINUTES_MAX = 20;

    /** The basic auth configuration. The password equals the user name, and is hashed with the lowest bcrypt cost. */
    private static final String USERS =
            "basic_auth_users: {training: $2y$04$W4wfGoQnp2GyZtKwgS9owuejLsW0/Nztv730das4iVHjD9DEqbwqu}\n";

    private static final String AUTH_HEADER = "Authorization: Basic dHJhaW5pbmc6dHJhaW5pbmc=\r\n";

    private static final String RULES = """
            access:
              - {user: (anonymous), may: [push, scrape]}
              - {user: training, match: '{job=~".+"}', may: [push, scrape]}
            """;

    private static final List<String> WEB_CONFIGS = List.of(
            "basic_auth_users: {}\n",
            USERS,
            USERS + "tls_server_config: {cert_file: tls/localhost/tls.crt, key_file: tls/localhost/tls.key}\n");

    private TrainingRun() {}

    /**
     * Runs the training workload. The workload is a number of requests rather than a duration, so that a busy machine
     * trains an equally good cache.
     *
     * @param arguments an empty directory, and the number of rounds per client, or 0 for a single round per node
     */
    public static void main(String[] arguments) {
        try {
            Main.configureNetty();
            run(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
        } catch (IOException
                | GeneralSecurityException
                | InvalidConfigException
                | ExecutionException
                | InterruptedException
                | RuntimeException e) {
            Logging.shutdown();
            System.err.println("the training run failed: " + e);
            Runtime.getRuntime().halt(NodeExitCode.CANNOT_START.number());
        }
        Logging.shutdown();
        Runtime.getRuntime().halt(NodeExitCode.STOPPED.number());
    }

    private static void run(Path directory, int rounds)
            throws IOException, GeneralSecurityException, InvalidConfigException, ExecutionException,
                    InterruptedException {
        SocketFactory https =
                createCertificates(Files.createDirectories(directory).resolve("tls"));
        Files.writeString(directory.resolve("rules.yml"), RULES);
        List<Integer> ports = findFreePorts(3 * NODES);
        List<NodeAssembly> nodes = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            Files.writeString(directory.resolve("web-" + node + ".yml"), WEB_CONFIGS.get(node));
            NodeConfig config = NodeConfigReader.read(buildNodeFlags(node, ports, directory), Map.of());
            Logging.configure(config.log());
            nodes.add(new NodeAssembly(config, new Supervisor(), new ShutdownHook()));
        }
        runInParallel(NODES, node -> nodes.get(node).start());
        runInParallel(rounds == 0 ? NODES : CLIENTS, index -> {
            int node = index % NODES;
            TrainingClient client = new TrainingClient(
                    node == 2 ? https : SocketFactory.getDefault(),
                    ports.get(node),
                    node == 0 ? "" : AUTH_HEADER,
                    index * 1_000_000);
            for (int round = 0; round < Math.max(1, rounds); round++) {
                client.sendRequestMix();
            }
        });
        runInParallel(NODES, node -> nodes.get(node).closeWithoutDrain());
    }

    /** Creates a CA and a node certificate, and returns a client socket factory that trusts the CA. */
    private static SocketFactory createCertificates(Path directory) throws IOException, GeneralSecurityException {
        StringWriter output = new StringWriter();
        PrintWriter printer = new PrintWriter(output);
        if (Cli.run(List.of("tls", "init", "--dir=" + directory), printer, printer) != 0
                || Cli.run(List.of("tls", "node", "localhost", "--dir=" + directory), printer, printer) != 0) {
            throw new IOException(output.toString());
        }
        return CaCertificates.newClientContext(PemFiles.readCertificates(directory.resolve(PemFiles.CA_CERTS)))
                .getSocketFactory();
    }

    /**
     * Returns the flags for the node with the given index.
     *
     * @param ports the HTTP ports of all nodes, followed by the Raft ports and the admin ports
     */
    private static List<String> buildNodeFlags(int node, List<Integer> ports, Path directory) {
        String members = IntStream.range(0, NODES)
                .mapToObj(index ->
                        "n" + index + "=" + HOST + ":" + ports.get(NODES + index) + ":" + ports.get(2 * NODES + index))
                .collect(Collectors.joining(","));
        return List.of(
                "--cluster.node-id=n" + node,
                "--cluster.initial-members=" + members,
                "--web.listen-address=" + HOST + ":" + ports.get(node),
                "--cluster.listen-address=" + HOST + ":" + ports.get(NODES + node),
                "--admin.listen-address=" + HOST + ":" + ports.get(2 * NODES + node),
                "--web.config.file=" + directory.resolve("web-" + node + ".yml"),
                "--cluster.tls-dir=" + directory.resolve("tls/localhost"),
                "--rules.file=" + directory.resolve("rules.yml"),
                "--raft.election-timeout=5s", // with the default, a starved JVM keeps losing its leader
                "--push.timeout=2m", // rejected pushes would train the wrong code
                "--storage.reserve=16MiB",
                "--storage.path=" + directory.resolve("n" + node));
    }

    /**
     * Finds free ports below the ephemeral range, because an outgoing connection could take an ephemeral port before
     * the node binds it.
     */
    private static List<Integer> findFreePorts(int count) {
        int first = ThreadLocalRandom.current().nextInt(20_000, 30_000);
        return IntStream.range(first, 32_768)
                .filter(TrainingRun::isPortFree)
                .limit(count)
                .boxed()
                .toList();
    }

    private static boolean isPortFree(int port) {
        try {
            new ListenAddress("127.0.0.1", port).checkBindable();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    private interface Task {
        void run(int index) throws IOException, InterruptedException;
    }

    /**
     * Runs {@code count} tasks in parallel. Throws at the first failure, because the other nodes would wait forever for
     * a node that cannot start.
     */
    private static void runInParallel(int count, Task task)
            throws ExecutionException, InterruptedException, IOException {
        CompletionService<Integer> tasks = new ExecutorCompletionService<>(Executors.newCachedThreadPool());
        var running = IntStream.range(0, count)
                .mapToObj(index -> tasks.submit(() -> {
                    task.run(index);
                    return index;
                }))
                .toList();
        for (int remaining = running.size(); remaining > 0; remaining--) {
            var finished = tasks.poll(STEP_MINUTES_MAX, TimeUnit.MINUTES);
            if (finished == null) {
                throw new IOException("no node or client has finished for " + STEP_MINUTES_MAX + " minutes");
            }
            finished.get();
        }
    }
}
