package dev.quorumgate.admin.cli.importing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.quorumgate.admin.cli.base.CliException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: an import reports an invalid or stalled source promptly.
 *
 * <p>Method: a local server sends the response headers, but never the body.
 */
class PushgatewayClientTest {
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void reportsStatusIfErrorBodyStalls() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(502, 100);
            exchange.getResponseBody().flush();
        });
        server.start();
        try {
            PushgatewayClient client = new PushgatewayClient(
                    SourceAddress.of("http://127.0.0.1:" + server.getAddress().getPort()), Duration.ofSeconds(3));

            assertThatThrownBy(() -> client.get("/api/v1/status"))
                    .isInstanceOf(CliException.class)
                    .hasMessageContaining("returns 502");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void rejectsPortOutOfRange() {
        assertThatThrownBy(() -> SourceAddress.of("http://127.0.0.1:65536"))
                .hasMessage("the port must be at most 65535");
    }
}
