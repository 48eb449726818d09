package dev.quorumgate.http.server;

import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.jetty.GracefulConnector;
import dev.quorumgate.http.server.jetty.HeaderLimitingConnectionFactory;
import dev.quorumgate.http.server.jetty.Http2HeaderLimit;
import dev.quorumgate.http.server.jetty.KeepAliveLimit;
import dev.quorumgate.http.server.jetty.SocketActivationConnector;
import dev.quorumgate.http.webconfig.WebConfigFile;
import io.javalin.Javalin;
import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import io.javalin.util.JavalinException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.channels.ServerSocketChannel;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.eclipse.jetty.ee10.servlet.ServletContextHandler;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.LowResourceMonitor;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.GracefulHandler;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The web server. Starts and stops Javalin and its embedded Jetty, and configures connections to behave like the
 * Pushgateway's. The caller registers the routes.
 */
public final class HttpServer implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(HttpServer.class);

    private static final int THREADS_MIN = 8;

    /**
     * The listen backlog, which the operating system caps at its own limit. When the backlog is full, a client must
     * retransmit its SYN a second later.
     */
    private static final int ACCEPT_QUEUE = 65_535;

    /** The size of Jetty's input buffer. Every queued push holds one buffer. */
    private static final int INPUT_BUFFER_BYTES = 4 << 10;

    private final ServerLimits limits;
    private final Javalin javalin;
    private final List<ServerConnector> connectors = new ArrayList<>();
    private final Optional<TlsServer> tls;
    private final GracefulHandler activeRequests = new GracefulHandler();

    /** The number of connections to the gRPC port, which shares this server's heap budget for connections. */
    private final AtomicInteger grpcConnections = new AtomicInteger();

    /**
     * Configures the server without starting it.
     *
     * @param inheritedSocket the socket inherited from systemd, or empty to listen on the configured addresses
     */
    HttpServer(
            Consumer<JavalinConfig> api,
            NodeConfig.Web web,
            WebConfigFile webConfig,
            ServerLimits limits,
            Optional<ServerSocketChannel> inheritedSocket)
            throws GeneralSecurityException {
        this.limits = limits;
        this.tls = webConfig.state().tls().isEmpty() ? Optional.empty() : Optional.of(new TlsServer(webConfig.state()));
        tls.ifPresent(server -> webConfig.onChange(server::reload));
        QueuedThreadPool pool = new QueuedThreadPool(ServerLimits.THREADS_MAX, THREADS_MIN);
        pool.setName("http");
        javalin = Javalin.create(config -> {
            config.startup.showJavalinBanner = false;
            config.startup.showOldJavalinVersionWarning = false;
            config.startup.startupWatcherEnabled = false;
            config.http.compressionStrategy = CompressionStrategy.NONE; // scrapes negotiate their own
            config.http.asyncTimeout = 0; // every future has its own timeout
            config.http.prefer405over404 = true;
            config.router.ignoreTrailingSlashes = false; // the Pushgateway redirects them
            config.jetty.threadPool = pool;
            config.jetty.modifyServletContextHandler(HttpServer::configure);
            config.jetty.modifyHttpConfiguration(HttpServer::configure);
            config.jetty.modifyServer(HttpServer::removeStatistics);
            inheritedSocket.ifPresentOrElse(
                    socket -> config.jetty.addConnector((server, http) -> createConnector(server, http, socket)),
                    () -> web.listenAddresses()
                            .forEach(address -> config.jetty.addConnector(
                                    (server, http) -> createConnector(server, http, address))));
            api.accept(config);
            // Runs after the API setup, so that these handlers wrap the handlers that the API adds.
            config.jetty.modifyServer(server -> configure(server, web.routePrefix()));
        });
    }

    /**
     * Starts a server on all configured addresses, or on the socket inherited from systemd.
     *
     * @param api registers the routes
     * @param webConfig the web configuration, which this method starts watching for changes
     * @throws IOException if an address cannot be bound, or systemd passed no socket; the message includes the remedy
     */
    public static HttpServer start(
            Consumer<JavalinConfig> api, NodeConfig.Web web, WebConfigFile webConfig, ServerLimits limits)
            throws IOException {
        Optional<ServerSocketChannel> inheritedSocket = web.systemdSocket()
                ? Optional.of(SocketActivationConnector.inheritedSocket(System.getenv()))
                : Optional.empty();
        HttpServer server;
        try {
            server = new HttpServer(api, web, webConfig, limits, inheritedSocket);
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "--web.config.file: this version of Java does not support these TLS settings: " + e.getMessage(),
                    e);
        }
        try {
            server.javalin.start();
        } catch (RuntimeException e) {
            server.connectors.forEach(ServerConnector::close);
            throw new IOException(describeBindFailure(e, web), e);
        }
        server.addresses()
                .forEach(address ->
                        logger.atInfo().addKeyValue("address", address).log("Listening on"));
        logger.atInfo()
                .addKeyValue("http2", server.tls.isPresent() && server.tls.get().isHttp2Enabled())
                .log(server.tls.isPresent() ? "TLS is enabled." : "TLS is disabled.");
        webConfig.startWatching();
        return server;
    }

    /** Returns the listen addresses in configuration order, with the ports that were actually bound. */
    public List<ListenAddress> addresses() {
        return connectors.stream()
                .map(connector -> new ListenAddress(
                        connector.getHost() == null ? "" : connector.getHost(), connector.getLocalPort()))
                .toList();
    }

    Javalin javalin() {
        return javalin;
    }

    /** Returns the URL scheme, {@code http} or {@code https}. */
    public String scheme() {
        return tls.isPresent() ? "https" : "http";
    }

    /**
     * Stops accepting connections, waits for in-flight requests, and stops the server. Requests still running after
     * {@link GracefulConnector#STOP_TIMEOUT} are aborted.
     */
    @Override
    public void close() {
        try {
            javalin.stop();
            logger.info("HTTP server stopped");
        } catch (JavalinException e) {
            if (!(e.getCause() instanceof TimeoutException)) {
                throw e;
            }
            logger.warn(
                    "HTTP server stopped; requests that took longer than {} s were aborted",
                    GracefulConnector.STOP_TIMEOUT.toSeconds());
        }
    }

    private ServerConnector createConnector(Server server, HttpConfiguration http, ListenAddress address) {
        ServerConnector connector = registerConnector(
                new GracefulConnector(server, -1, this::canKeepAlive, createConnectionFactories(http)));
        if (!address.host().isEmpty()) {
            connector.setHost(address.host());
        }
        connector.setPort(address.port());
        connector.setAcceptQueueSize(ACCEPT_QUEUE);
        try {
            connector.open(); // bind early, so that a port in use is reported once, with a hint
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return connector;
    }

    private ServerConnector createConnector(
            Server server, HttpConfiguration http, ServerSocketChannel inheritedSocket) {
        try {
            return registerConnector(new SocketActivationConnector(
                    server, inheritedSocket, this::canKeepAlive, createConnectionFactories(http)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean canKeepAlive() {
        return connectionCount()
                < limits.connections().keepAliveMax() - equivalentHttpConnections(grpcConnections.get()) / 4 * 3;
    }

    /**
     * Reserves memory for one gRPC connection from this server's connection budget, and returns whether enough was
     * available. A quarter of the budget always remains for HTTP.
     */
    public synchronized boolean tryReserveGrpcConnection() {
        int grpcSlots = equivalentHttpConnections(grpcConnections.get() + 1);
        boolean fits = grpcSlots <= limits.connections().keepAliveMax()
                && connectionCount() + grpcSlots < limits.connections().max();
        if (fits) {
            updateConnectionLimit(grpcConnections.incrementAndGet());
        }
        return fits;
    }

    /** Releases the memory reserved by a successful {@link #tryReserveGrpcConnection}. */
    public synchronized void releaseGrpcConnection() {
        updateConnectionLimit(grpcConnections.decrementAndGet());
        // Jetty applies a new limit only when a connection opens or closes, so simulate a failed accept.
        connectionLimit().onAccepting(null);
        connectionLimit().onAcceptFailed(null, null);
    }

    private void updateConnectionLimit(int grpcCount) {
        connectionLimit()
                .setMaxNetworkConnectionCount(limits.connections().max() - equivalentHttpConnections(grpcCount));
    }

    private NetworkConnectionLimit connectionLimit() {
        return connectors.get(0).getServer().getBean(NetworkConnectionLimit.class);
    }

    /**
     * Returns how many HTTP connections use as much memory as the given number of gRPC connections. A gRPC connection
     * costs as much as a TLS connection.
     */
    private int equivalentHttpConnections(int grpcCount) {
        return grpcCount
                * ServerLimits.Connections.TLS_BYTES
                / limits.connections().bytesPerConnection();
    }

    /** Returns the estimated memory of all HTTP and gRPC connections. */
    public long connectionBytes() {
        return (long) (connectionCount() + equivalentHttpConnections(grpcConnections.get()))
                * limits.connections().bytesPerConnection();
    }

    public boolean isServingRequests() {
        return activeRequests.getCurrentRequestCount() > 0;
    }

    /** Returns the number of open HTTP connections, including idle ones. */
    public int connectionCount() {
        int count = 0;
        for (ServerConnector connector : connectors) {
            count += connector.getConnectedEndPoints().size();
        }
        return count;
    }

    private ServerConnector registerConnector(ServerConnector connector) {
        connector.setIdleTimeout(limits.connections().idleTimeout().toMillis());
        connectors.add(connector);
        return connector;
    }

    private ConnectionFactory[] createConnectionFactories(HttpConfiguration http) {
        HttpConnectionFactory http1 =
                new HeaderLimitingConnectionFactory(new HttpConfiguration(http), limits.headers());
        return tls.map(each -> each.createConnectionFactories(http1)).orElseGet(() -> new ConnectionFactory[] {http1});
    }

    private static void configure(ServletContextHandler context) {
        context.getSessionHandler().setUsingCookies(false);
        // Jetty would cache the last thousand paths, of up to a megabyte each. No filters are installed.
        context.getServletHandler().setFilterChainsCached(false);
    }

    private static void configure(HttpConfiguration http) {
        http.setUriCompliance(UriCompliance.UNSAFE); // RequestPath has better errors for malformed paths
        http.setRequestHeaderSize(ServerLimits.REQUEST_HEADER_BYTES_MAX);
        http.setHttpCompliance(HttpCompliance.RFC9110.with(
                "like the Pushgateway",
                // An authority in the request line overrides Host: RFC 9112, section 3.2.2.
                HttpCompliance.Violation.MISMATCHED_AUTHORITY,
                // Transfer-Encoding overrides Content-Length: section 6.3.
                HttpCompliance.Violation.TRANSFER_ENCODING_WITH_CONTENT_LENGTH));
        http.setSendServerVersion(false);
        http.setInputBufferSize(INPUT_BUFFER_BYTES);
    }

    /**
     * Removes the statistics handler and the low-resource monitor that Javalin adds. They run for every request and
     * every second, respectively, but nothing reads their results.
     */
    private static void removeStatistics(Server server) {
        server.setHandler((Handler) null);
        server.removeBean(server.getBean(LowResourceMonitor.class));
    }

    private void configure(Server server, String routePrefix) {
        server.setRequestLog(new AccessLog());
        server.setStopTimeout(GracefulConnector.STOP_TIMEOUT.toMillis());
        server.insertHandler(new RequestNormalizer(routePrefix));
        server.insertHandler(new Http2HeaderLimit(limits.headers()));
        server.insertHandler(new KeepAliveLimit(this::canKeepAlive));
        server.insertHandler(activeRequests);
        server.addBean(new NetworkConnectionLimit(limits.connections().max(), server));
        server.setErrorHandler((request, response, callback) -> {
            PlainTextErrorHandler.write(request, response, callback);
            return true;
        });
    }

    /**
     * Checks, before the server starts, that all listen addresses can be bound.
     *
     * @throws IOException if an address cannot be bound; the message includes the remedy
     */
    public static void requireFreeAddresses(NodeConfig.Web web) throws IOException {
        if (web.systemdSocket()) {
            return;
        }
        for (ListenAddress address : web.listenAddresses()) {
            try {
                address.checkBindable();
            } catch (IOException | RuntimeException e) {
                throw new IOException(describeBindFailure(e, web), e);
            }
        }
    }

    /**
     * Returns a hint to use the next port and import the groups, because a busy port often belongs to a Pushgateway.
     */
    private static String suggestNextPort(ListenAddress busyAddress) {
        int nextPort = busyAddress.port() % 65_535 + 1;
        return ", for example with --web.listen-address=" + new ListenAddress(busyAddress.host(), nextPort)
                + ". If a Pushgateway uses it, 'quorumgate import http://localhost:" + busyAddress.port()
                + "' can then copy its groups";
    }

    private static String describeBindFailure(Throwable failure, NodeConfig.Web web) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                String reason = ListenAddress.explainBindError(String.valueOf(cause.getMessage()));
                return "--web.listen-address: cannot listen on " + web.listenAddresses() + ": " + reason
                        + (reason.startsWith(ListenAddress.IN_USE)
                                        && web.listenAddresses().size() == 1
                                ? suggestNextPort(web.listenAddresses().get(0))
                                : "");
            }
        }
        return "--web.listen-address: cannot listen on " + web.listenAddresses() + ": " + failure.getMessage();
    }
}
