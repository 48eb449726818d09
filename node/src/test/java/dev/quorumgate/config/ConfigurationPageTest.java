package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks that the flag table in {@code docs/reference/configuration.md} matches the declared flags. After changing a
 * flag, run this test and copy the generated {@code node/target/configuration.md} to {@code docs/reference}.
 */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../docs/reference/configuration.md");
    private static final Path GENERATED = Path.of("target/configuration.md");
    private static final String HEADER = "| Flag | Default | Description |\n| --- | --- | --- |\n";

    @Test
    void documentedFlagTableMatchesDeclaredFlags() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf(HEADER);
        int end = page.indexOf("\n\n", start);

        String generated = page.substring(0, start) + HEADER + renderFlagTable() + page.substring(end);

        Files.writeString(GENERATED, generated);
        assertThat(page)
                .as("copy node/target/configuration.md to docs/reference/")
                .isEqualTo(generated);
    }

    private static String renderFlagTable() {
        return Flag.all().stream()
                .map(flag ->
                        "| `" + flag + "` | " + (flag.defaultValue().isEmpty() ? "" : "`" + flag.defaultValue() + "`")
                                + " | " + flag.help().replace("|", "\\|") + " |")
                .collect(Collectors.joining("\n"));
    }
}
