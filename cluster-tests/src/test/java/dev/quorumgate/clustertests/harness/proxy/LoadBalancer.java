package dev.quorumgate.clustertests.harness.proxy;

import com.sun.net.httpserver.HttpExchange;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * An in-process HTTP load balancer. A request moves to the next node only if the connection fails, and is never sent
 * twice. Each request uses a new connection, because a node may close an idle connection just as it is reused, which
 * would look like a failure.
 */
public final class LoadBalancer {
    private static final long POLL_MILLIS = 100;

    private final LocalServer server;
    private final Backends backends;
    private volatile String lastResponder = "";

    private LoadBalancer(LocalServer server, Backends backends) {
        this.server = server;
        this.backends = backends;
    }

    /** Starts a load balancer that prefers one node, initially the first, and runs until the test ends. */
    public static LoadBalancer start(TestRun run, List<ClusterNode> nodes) throws IOException {
        return start(run, new Backends.Failover(nodes));
    }

    /** Starts a load balancer that checks readiness ten times per second, and uses the ready nodes round-robin. */
    public static LoadBalancer startRoundRobin(TestRun run, List<ClusterNode> nodes)
            throws IOException, InterruptedException {
        Backends.RoundRobin backends = new Backends.RoundRobin(nodes);
        backends.pollReadiness();
        LoadBalancer balancer = start(run, backends);
        Thread poller = new Thread(
                () -> {
                    try {
                        while (true) {
                            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                            backends.pollReadiness();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "balancer-checks");
        poller.start();
        run.addCleanup(() -> {
            poller.interrupt();
            poller.join();
        });
        return balancer;
    }

    private static LoadBalancer start(TestRun run, Backends backends) throws IOException {
        LocalServer server = LocalServer.create();
        LoadBalancer balancer = new LoadBalancer(server, backends);
        server.start(run, "/", balancer::forward);
        return balancer;
    }

    /** Returns the listen address as {@code host:port}. */
    public String address() {
        return server.address();
    }

    /** Returns a client that sends its requests through this load balancer. */
    public Gateway gateway() {
        return new Gateway(URI.create("http://" + address()));
    }

    /** Makes {@code node} the first choice for later requests. Not supported in round-robin mode. */
    public void prefer(ClusterNode node) {
        if (!(backends instanceof Backends.Failover preferred)) {
            throw new IllegalStateException("its nodes take turns");
        }
        preferred.prefer(node);
    }

    /** Returns true if the node receives requests even while other nodes are available. */
    public boolean prefers(ClusterNode node) {
        return backends.prefers(node);
    }

    /** Returns the name of the node that most recently responded with 200. */
    public String lastResponder() {
        return lastResponder;
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] request = ProxiedRequest.serialize(exchange);
            for (ClusterNode node : backends.candidates()) {
                try (Socket socket = connect(node)) {
                    socket.getOutputStream().write(request);
                    ProxiedResponse response =
                            ProxiedResponse.parse(socket.getInputStream().readAllBytes());
                    if (response.status() == 200) {
                        lastResponder = node.name();
                    }
                    response.sendTo(exchange);
                    return;
                } catch (ConnectException e) {
                    backends.recordUnreachable(node);
                }
            }
            exchange.sendResponseHeaders(503, -1);
        } catch (IOException e) {
            exchange.sendResponseHeaders(502, -1);
        }
    }

    private static Socket connect(ClusterNode node) throws IOException {
        Socket socket = new Socket();
        socket.connect(
                new InetSocketAddress(node.address().host(), node.address().httpPort()));
        return socket;
    }
}
