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
class SharedConnectionLimitTest {
    @Test
    void fullServerAcceptsAgainAfterConnectionSlotIsReleased() throws IOException {
        try (HttpServer server = startWithTwoConnectionLimit();
                Socket last = new Socket();
                Socket next = new Socket()) {
            ServerConnector connector =
                    (ServerConnector) server.javalin().jettyServer().server().getConnectors()[0];
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), connector.getLocalPort());
            assertThat(server.tryReserveGrpcConnection()).isTrue();
            last.connect(address);
            await().until(() -> !connector.isAccepting());
            next.connect(address);

            server.releaseGrpcConnection();

            await().until(() -> server.connectionCount() == 2);
            assertThat(connector.isAccepting()).isFalse();
        }
    }

    private static HttpServer startWithTwoConnectionLimit() throws IOException {
        ServerLimits defaults = ServerLimits.of(HeapBudgets.ofThisProcess(), 1 << 20, false);
        var connectionLimits =
                new ServerLimits.Connections(2, 2, ServerLimits.Connections.TLS_BYTES, ServerLimits.IDLE_TIMEOUT);
        return HttpServer.start(
                config -> {},
                NodeConfig.Web.withDefaults(List.of(new ListenAddress("localhost", 0))),
                WebConfigFile.open(Optional.empty()),
                new ServerLimits(
                        defaults.pushes(),
                        defaults.headers(),
                        defaults.bodies(),
                        defaults.scrapes(),
                        connectionLimits));
    }
}
