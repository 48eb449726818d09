package dev.quorumgate.clustertests.harness.proxy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An in-process HTTP server on the loopback interface, with one thread per in-flight request. */
final class LocalServer {
    private final HttpServer server;

    private LocalServer(HttpServer server) {
        this.server = server;
    }

    /** Binds a free port. The server responds only after {@link #start} is called. */
    static LocalServer create() throws IOException {
        return new LocalServer(
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.allocate()), 0));
    }

    /** Serves requests under {@code path} until the test ends. */
    void start(TestRun run, String path, HttpHandler handler) {
        ExecutorService threads = Executors.newCachedThreadPool();
        server.setExecutor(threads);
        server.createContext(path, handler);
        server.start();
        run.addCleanup(() -> {
            server.stop(0);
            threads.shutdownNow();
        });
    }

    /** Returns the listen address as {@code host:port}. */
    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }
}
