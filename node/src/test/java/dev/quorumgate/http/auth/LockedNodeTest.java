package dev.quorumgate.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: a typo in the first user does not leave the node open. */
class LockedNodeTest {
    private static final String USER = ": {alice: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}";

    @Test
    void rejectsEverythingButHealthChecksUntilTheTypoIsFixed(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), "{}");
        try (TestServer server = TestServer.builder().webConfig(file).start()) {
            assertThat(server.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);

            Files.writeString(file, "basic_auth_user" + USER);
            await().until(() -> server.get("/metrics").status() == 503);

            assertThat(List.of(server.put("/metrics/job/a", "m 2\n"), server.delete("/metrics/job/a"), server.get("/")))
                    .allSatisfy(reply -> {
                        assertThat(reply.status()).isEqualTo(503);
                        assertThat(reply.text()).contains("--web.config.file").doesNotContain("web.yml");
                    });
            assertThat(server.log.commands()).hasSize(1);
            assertThat(server.get("/-/healthy?scope=process").status()).isEqualTo(200);

            Files.writeString(file, "basic_auth_users" + USER);
            await().until(() -> server.get("/metrics").status() == 401);
        }
    }
}
