package dev.quorumgate.gateway.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Goal: a push or import on the admin port cannot exhaust a small heap. */
class OperatorPushMemoryTest {
    private static final RequestLine ADMIN_PORT = RequestLine.ofGrpc("Push");

    @Test
    void rejectsBodyThatMayNeedMoreMemoryThanOneRequestGets() throws IOException {
        try (TestServer server = TestServer.builder().bodyMemory(1 << 20).start()) {
            assertThat(push(server, ADMIN_PORT, 100_000))
                    .isInstanceOfSatisfying(
                            PushResult.Refused.class,
                            refused -> assertThat(refused.message()).contains("bytes of memory"));
            assertThat(push(server, ADMIN_PORT, 80_000)).isInstanceOf(PushResult.Accepted.class);
            assertThat(push(server, RequestLine.NONE, 100_000))
                    .as("a takeover")
                    .isInstanceOf(PushResult.Accepted.class);
        }
    }

    private static PushResult push(TestServer server, RequestLine request, int bytes) {
        Client client = Client.forOperator(Actor.of(List.of(), "test"), request, Optional.empty());
        Push push = new Push(GroupingKey.of(List.of(new Label("job", "a"))), Command.Scope.GROUP, "");
        RawBody body = RawBody.of(StandardCharsets.UTF_8.encode("# " + "x".repeat(bytes) + "\nm 1\n"));
        return server.services.pushes().push(client, push, body).join();
    }
}
