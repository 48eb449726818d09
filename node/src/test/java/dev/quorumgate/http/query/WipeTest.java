package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code PUT /api/v1/admin/wipe}, which works as in the Pushgateway, but responds only after the groups are
 * deleted.
 */
class WipeTest {
    private static final String WIPE = "/api/v1/admin/wipe";
    private static final String PUSHED = "/metrics?collect[]=pushed";

    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = TestServer.builder().enableAdminApi().start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void deletesAllGroupsWithSingleCommandBeforeResponding() throws IOException {
        server.put("/metrics/job/a", "m 1\n");
        server.put("/metrics/job/b", "m 1\n");

        Reply reply = server.put(WIPE, "");

        assertThat(reply.statusLine()).isEqualTo("HTTP/1.1 202 Accepted");
        assertThat(reply.headers().stream().map(Reply.Header::name))
                .containsExactlyInAnyOrder("Date", "Content-Length");
        assertThat(server.log.commands().subList(2, 3)).isEqualTo(List.of(new Command.Wipe()));
        assertThat(server.get(PUSHED).text()).isEmpty();
        assertThat(server.put("/metrics/job/a", "m 2\n").status()).isEqualTo(200);
        assertThat(server.get(PUSHED).text()).contains("m{instance=\"\",job=\"a\"} 2\n");
    }

    /** The audit log lets operators find out later why all groups disappeared. */
    @Test
    void writesAuditLogEntry() throws IOException {
        server.put("/metrics/job/a", "m 1\n");
        try (LogCapture logs = LogCapture.open()) {
            server.put(WIPE, "");

            assertThat(logs.events()).singleElement().satisfies(event -> {
                assertThat(event.getFormattedMessage()).isEqualTo("audit");
                assertThat(event.getKeyValuePairs())
                        .anyMatch(pair -> pair.key.equals("source"))
                        .anyMatch(pair -> pair.key.equals("count") && pair.value.equals(1L));
            });
        }
    }

    @Test
    void returns503WithoutLeader() throws IOException {
        server.log.failAppends(new NotAppendedException("no leader"));

        assertThat(server.put(WIPE, "").status()).isEqualTo(503);
    }

    @Test
    void allowsOnlyPutAndOptions() throws IOException {
        for (String method : List.of("GET", "POST", "DELETE", "PATCH")) {
            Reply reply = server.request(method, WIPE, "");

            assertThat(reply.status()).isEqualTo(405);
            assertThat(reply.header("Allow")).isEqualTo("OPTIONS, PUT");
            assertThat(reply.hasHeader("Access-Control-Allow-Origin")).isFalse();
        }
        assertThat(server.request("OPTIONS", WIPE, "").header("Access-Control-Allow-Origin"))
                .isEqualTo("*");
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void isDisabledByDefault() throws IOException {
        try (TestServer defaultServer = TestServer.builder().start()) {
            for (String method : List.of("PUT", "POST", "GET", "DELETE")) {
                assertThat(defaultServer.request(method, WIPE, "").status()).isEqualTo(404);
            }
            assertThat(defaultServer.log.commands()).isEmpty();
        }
    }
}
