package dev.quorumgate.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ServeCommandLineTest {
    private static final ServeCommandLine LAST_STARTUP =
            new ServeCommandLine(List.of("--web.listen-address=:9091", "--cluster.join=h2:9192", "--storage.path=/a"));

    @Test
    void editingFlagsPreservesUnrelatedFlags() {
        assertThat(LAST_STARTUP
                        .withoutFlags(Set.of("cluster.join"))
                        .withFlag("storage.path", "/b")
                        .withFlag("cluster.node-id", "n1"))
                .hasToString("quorumgate serve --web.listen-address=:9091 --storage.path=/b --cluster.node-id=n1");
    }

    @Test
    void quotesShellCharacters() {
        assertThat(new ServeCommandLine(List.of("--storage.path=/my data/$HOME's")))
                .hasToString("quorumgate serve '--storage.path=/my data/$HOME'\\''s'");
    }
}
