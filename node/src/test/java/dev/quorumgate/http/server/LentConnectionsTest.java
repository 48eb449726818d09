package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LentConnectionsTest {
    @Test
    void aReturnedConnectionLetsAFullServerAcceptAgain() throws IOException {
        try (HttpServer server = withTwoConnections();
                Socket last = new Socket();
                Socket next = new Socket()) {
            ServerConnector connector =
                    (ServerConnector) server.javalin().jettyServer().server().getConnectors()[0];
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), connector.getLocalPort());
            assertThat(server.lendConnection()).isTrue();
            last.connect(address);
            await().until(() -> !connector.isAccepting());
            next.connect(address);

            server.returnConnection();

            await().until(() -> server.connections() == 2);
            assertThat(connector.isAccepting()).isFalse();
        }
    }

    private static HttpServer withTwoConnections() throws IOException {
        ServerLimits usual = ServerLimits.of(HeapBudgets.ofThisProcess(), 1 << 20, false);
        var two = new ServerLimits.Connections(2, 2, ServerLimits.Connections.TLS_BYTES, ServerLimits.IDLE_TIMEOUT);
        return HttpServer.start(
                config -> {},
                NodeConfig.Web.on(List.of(new ListenAddress("localhost", 0))),
                WebConfigFile.open(Optional.empty()),
                new ServerLimits(usual.pushes(), usual.headers(), usual.bodies(), usual.scrapes(), two));
    }
}
