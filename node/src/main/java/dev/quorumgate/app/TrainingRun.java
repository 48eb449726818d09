package dev.quorumgate.app;

import dev.quorumgate.app.lifecycle.NodeExitCode;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.app.lifecycle.Supervisor;
import dev.quorumgate.app.logging.Logging;
import dev.quorumgate.config.InvalidConfigException;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a cluster under load in one JVM, on loopback. The launcher records this run in its class archive. Later starts then find the classes of
 * leaders and followers loaded.
 */
public final class TrainingRun {
    private static final String HOST = "127.0.0.1";
    private static final int NODES = 3;
    private static final int CLIENTS = 6;
    private static final int GROUPS = 200;
    private static final int PUSHES_PER_SCRAPE = 100;
    private static final int STEP_SECONDS_MAX = 90;
    private static final byte[] BODY = """
            # HELP duration_seconds Time of the last run.
            # TYPE duration_seconds gauge
            duration_seconds 12.375
            # TYPE records_total counter
            records_total{result="ok",table="a"} 1200
            records_total{result="failed",table="a"} 3
            # TYPE step_seconds histogram
            step_seconds_bucket{le="0.5"} 1
            step_seconds_bucket{le="+Inf"} 2
            step_seconds_sum 1.5
            step_seconds_count 2
            """.getBytes(StandardCharsets.UTF_8);

    private TrainingRun() {}

    /** Arguments: an empty folder, and the seconds of load. */
    public static void main(String[] arguments) {
        try {
            run(Path.of(arguments[0]), Long.parseLong(arguments[1]));
        } catch (IOException
                | InvalidConfigException
                | ExecutionException
                | InterruptedException
                | RuntimeException e) {
            System.err.println("the training run failed: " + e);
            Runtime.getRuntime().halt(NodeExitCode.CANNOT_START.number());
        }
        Runtime.getRuntime().halt(NodeExitCode.STOPPED.number());
    }

    private static void run(Path folder, long seconds)
            throws IOException, InvalidConfigException, ExecutionException, InterruptedException {
        List<Integer> ports = freePorts(3 * NODES);
        List<NodeAssembly> nodes = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            NodeConfig config = NodeConfigReader.read(flags(node, ports, folder), Map.of());
            Logging.configure(config.log());
            nodes.add(new NodeAssembly(config, new Supervisor(), new ShutdownHook()));
        }
        inParallel(NODES, node -> nodes.get(node).start());
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        inParallel(CLIENTS, client -> load("http://" + HOST + ":" + ports.get(client % NODES) + "/metrics", end));
        inParallel(NODES, node -> nodes.get(node).closeAtOnce());
    }

    /** @param ports those for HTTP, then those for Raft, then the admin ports */
    private static List<String> flags(int node, List<Integer> ports, Path folder) {
        String members = IntStream.range(0, NODES)
                .mapToObj(each ->
                        "n" + each + "=" + HOST + ":" + ports.get(NODES + each) + ":" + ports.get(2 * NODES + each))
                .collect(Collectors.joining(","));
        return List.of(
                "--cluster.node-id=n" + node,
                "--cluster.initial-members=" + members,
                "--web.listen-address=" + HOST + ":" + ports.get(node),
                "--cluster.listen-address=" + HOST + ":" + ports.get(NODES + node),
                "--admin.listen-address=" + HOST + ":" + ports.get(2 * NODES + node),
                "--storage.reserve=16MiB",
                "--storage.path=" + folder.resolve("n" + node));
    }

    private static void load(String metrics, long endNanos) throws IOException {
        int pushes = 0;
        do {
            HttpURLConnection push = open(metrics + "/job/training/instance/" + pushes % GROUPS);
            push.setRequestMethod(pushes % 2 == 0 ? "PUT" : "POST");
            push.setDoOutput(true);
            push.getOutputStream().write(BODY);
            finish(push);
            if (pushes++ % PUSHES_PER_SCRAPE == 0) {
                HttpURLConnection scrape = open(metrics);
                scrape.setRequestProperty("Accept-Encoding", "gzip");
                finish(scrape);
            }
        } while (System.nanoTime() - endNanos < 0);
    }

    private static HttpURLConnection open(String url) throws IOException {
        return (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    }

    private static void finish(HttpURLConnection request) throws IOException {
        // A busy machine may answer 503, which is no reason to stop.
        try (InputStream response =
                request.getResponseCode() < 500 ? request.getInputStream() : request.getErrorStream()) {
            response.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        while (sockets.size() < count) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return sockets.stream().map(ServerSocket::getLocalPort).toList();
    }

    private interface Task {
        void run(int number) throws IOException, InterruptedException;
    }

    /** Ends at the first failure, since the other nodes would wait forever for one that cannot start. */
    private static void inParallel(int count, Task task) throws ExecutionException, InterruptedException, IOException {
        CompletionService<Integer> tasks = new ExecutorCompletionService<>(Executors.newCachedThreadPool());
        var running = IntStream.range(0, count)
                .mapToObj(number -> tasks.submit(() -> {
                    task.run(number);
                    return number;
                }))
                .toList();
        for (int left = running.size(); left > 0; left--) {
            var ended = tasks.poll(STEP_SECONDS_MAX, TimeUnit.SECONDS);
            if (ended == null) {
                throw new IOException("a step took longer than " + STEP_SECONDS_MAX + " s");
            }
            ended.get();
        }
    }
}
