package dev.quorumgate.http.webconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: an unusable file changes nothing for HTTP and gRPC, which share the state, and is reported until it is repaired. */
@Tag("slow")
class WebConfigFileTest {
    private static final String USERS =
            "basic_auth_users:\n  alice: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge\n";
    private static final String MISSING = "no file";

    @ParameterizedTest
    @ValueSource(
            strings = {
                MISSING,
                "",
                "basic_auth_users:\n",
                "basic_auth_users: [",
                USERS + "unknown: 1",
                USERS + "tls_server_config: {cert_file: lost.crt, key_file: lost.key}"
            })
    void keepsTheLastValidFileAndReportsTheProblem(String text, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("web.yml"), USERS);
        try (WebConfigFile config = WebConfigFile.open(Optional.of(file))) {
            WebConfigFile.State valid = config.state();
            config.follow();

            if (text.equals(MISSING)) {
                Files.delete(file);
            } else {
                Files.writeString(file, text);
            }
            await().until(() -> config.problem().orElse("").contains("web.yml"));
            assertThat(config.state()).isEqualTo(valid);

            Files.writeString(file, USERS);
            await().until(() -> config.problem().isEmpty());
        }
    }
}
