package dev.quorumgate.clustertests.harness.shipped;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts HAProxy and nginx on free local ports, with the shipped configuration files. */
public final class Balancers {
    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
    private static final Path NGINX = Path.of("/usr/sbin/nginx");

    private Balancers() {}

    /** A running HAProxy process, with clients for its frontend and its metrics endpoint. */
    public record Balancer(Gateway gateway, Gateway metrics, long pid) {}

    public static Balancer startHaProxy(
            TestRun run, String name, List<String> nodes, String prefix, List<String> variables) throws Exception {
        assumeTrue(Files.isExecutable(HAPROXY), "skipped: the program 'haproxy' is missing");
        String address = "127.0.0.1:" + FreePorts.allocate();
        String metrics = "127.0.0.1:" + FreePorts.allocate();
        List<String> command = new ArrayList<>(List.of("env", "BALANCER=" + address, "BALANCER_METRICS=" + metrics));
        command.addAll(variables);
        if (!prefix.isEmpty()) {
            command.add("ROUTE_PREFIX=" + prefix);
        }
        for (int i = 0; i < nodes.size(); i++) {
            command.add("QUORUMGATE_" + (i + 1) + "=" + nodes.get(i));
        }
        command.addAll(List.of(
                HAPROXY.toString(),
                "-db",
                "-f",
                Build.root().resolve("docker/haproxy.cfg").toString()));
        NodeProcess process = run.newProcess(name, command);
        process.start();
        Gateway balancer = new Gateway(URI.create("http://" + address + prefix));
        return new Balancer(balancer, new Gateway(URI.create("http://" + metrics)), process.pid());
    }

    /** Starts nginx with one worker, and with the open file limit that is typical for a service. */
    public static Gateway startNginx(TestRun run, String name, List<String> nodes, UnaryOperator<String> edit)
            throws Exception {
        assumeTrue(Files.isExecutable(NGINX), "skipped: the program 'nginx' is missing");
        Path directory = run.directory(name);
        String address = "127.0.0.1:" + FreePorts.allocate();
        // The default directories are writable only for root.
        String tempPaths = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path \"" + directory.resolve(kind) + "\";")
                .collect(Collectors.joining());
        String config = edit.apply(Files.readString(Build.root().resolve("docker/nginx.conf")))
                .replace("worker_processes auto", "worker_processes 1")
                .replace("listen 9091", "listen " + address)
                .replace("listen 4317", "listen 127.0.0.1:" + FreePorts.allocate())
                .replaceAll("quorumgate-\\d:4317", "127.0.0.1:" + FreePorts.allocate())
                .replace("http {", "http {" + tempPaths);
        for (int i = 0; i < nodes.size(); i++) {
            config = config.replace("quorumgate-" + (i + 1) + ":9091", nodes.get(i));
        }
        Path file = Files.writeString(directory.resolve("nginx.conf"), config);
        String options = "daemon off; pid \"" + directory.resolve("pid") + "\";";
        List<String> command = new ArrayList<>(List.of("prlimit", "--nofile=1024:", NGINX.toString()));
        command.addAll(List.of("-c", file.toString(), "-g", options, "-e", "stderr"));
        run.newProcess(name, command).start();
        return new Gateway(URI.create("http://" + address));
    }
}
