package dev.quorumgate.admin.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quorumgate.proto.admin.StatusReply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpCheckTest {
    @ParameterizedTest
    @CsvSource({
        "400 No required SSL certificate was sent, WARNING",
        "400 The plain HTTP request was sent to HTTPS port, ERROR"
    })
    void onlyWarnsWhenNginxRequiresClientCertificate(String title, Findings.Severity level) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(400, 0);
            exchange.getResponseBody().write(("<title>" + title + "</title>").getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        Findings findings = new Findings();
        try {
            new HttpCheck(List.of(), "", new UnreachableMemberFindings(StatusReply.getDefaultInstance()), findings)
                    .run("http://127.0.0.1:" + server.getAddress().getPort(), Duration.ofSeconds(30));
        } finally {
            server.stop(0);
        }

        assertThat(findings.toList()).extracting(Findings.Finding::severity).containsExactly(level);
    }
}
