package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.CoalescingExecutor;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.jetty.HeaderLimitingConnectionFactory;
import dev.quorumgate.http.webconfig.WebConfigFile;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.LocalConnector.LocalEndPoint;
import org.eclipse.jetty.server.Server;

/** A web server with no listening port and no access log. Only the current process can send it requests. */
public final class InProcessServer implements AutoCloseable {
    private final Javalin javalin;
    private final LocalConnector connector;

    /**
     * Creates and starts the server.
     *
     * @param web the web settings, which must have no listen addresses
     */
    public InProcessServer(
            Consumer<JavalinConfig> api, NodeConfig.Web web, WebConfigFile webConfig, ServerLimits limits)
            throws GeneralSecurityException {
        Consumer<JavalinConfig> withConnector =
                api.andThen(config -> config.jetty.addConnector((server, http) -> new LocalConnector(
                        server,
                        CoalescingExecutor.of(server.getThreadPool()),
                        null,
                        null,
                        1,
                        new HeaderLimitingConnectionFactory(http, limits.headers()))));
        javalin = new HttpServer(withConnector, web, webConfig, limits, Optional.empty())
                .javalin()
                .start();
        Server server = javalin.jettyServer().server();
        server.setRequestLog(null);
        connector = (LocalConnector) server.getConnectors()[0];
    }

    /** Sends each request over a new connection, all at once, and waits for the responses. */
    public void send(List<String> requests) throws Exception {
        List<LocalEndPoint> connections =
                requests.stream().map(connector::executeRequest).toList();
        for (LocalEndPoint connection : connections) {
            try (connection) {
                connection.getResponse();
            }
        }
    }

    @Override
    public void close() {
        javalin.stop();
    }
}
