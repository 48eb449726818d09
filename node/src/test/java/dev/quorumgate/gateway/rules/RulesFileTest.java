package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RulesFileTest {
    private static final String FIRST_HALF = "rules: [{match: '{}', aggregate: true}]\n";
    private static final String WHOLE = FIRST_HALF + "access: [{user: ann, may: admin}]\n";

    private final Path path;
    private final RulesFile file;
    private long nowNanos;

    RulesFileTest(@TempDir Path directory) {
        path = directory.resolve("rules.yml");
        file = new RulesFile(path);
    }

    @Test
    void ignoresContentThatIsStillChanging() throws IOException {
        writeAndPoll("rules: []", 3);
        writeAndPoll(FIRST_HALF, 2);
        writeAndPoll(WHOLE, 2);
        assertThat(file.content().map(RulesFile.Content::text)).contains("rules: []");

        writeAndPoll(WHOLE, 1);

        assertThat(file.content().map(RulesFile.Content::text)).contains(WHOLE);
    }

    @Test
    void lineEndingsAndByteOrderMarkDoNotMakeFilesDiffer() throws IOException {
        writeAndPoll("\uFEFF" + WHOLE.replace("\n", "\r\n"), 3);

        assertThat(file.content().map(RulesFile.Content::hash)).contains(RulesFile.hash(WHOLE));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"'' | rules.yml:1:1: the file is empty", "rules: [{max_groups: 1}] | rules.yml:1:"})
    void invalidFileHasNoContent(String text, String problem) throws IOException {
        writeAndPoll(WHOLE, 3);
        writeAndPoll(text, 3);

        assertThat(file.content()).isEmpty();
        assertThat(file.problem().orElseThrow()).contains(problem);
    }

    @Test
    void directoryCountsItsVisibleYamlFilesInNameOrder() throws IOException {
        Path directory = path.resolveSibling("teams");
        Files.createDirectories(directory.resolve("..data"));
        RulesFile teams = new RulesFile(directory);
        assertThatThrownBy(teams::requireValid).hasMessageContaining("has no *.yml or *.yaml files");
        Files.writeString(directory.resolve("b.yaml"), "\uFEFFrules: [{match: '{}', grace: 2h}]\r\n");
        Files.writeString(directory.resolve("a.yml"), "rules: [{match: '{}', grace: 1h}] # no line feed");
        for (String ignored : List.of(".#a.yml", "a.yml~", "README.md", "..data/c.yml")) {
            Files.writeString(directory.resolve(ignored), "invalid");
        }

        teams.requireValid();

        assertThat(teams.lastValidRules().lines().rules()).hasToString("[a.yml:1, b.yaml:1]");
        Files.createSymbolicLink(directory.resolve("c.yml"), Path.of("gone"));
        assertThatThrownBy(teams::requireValid).hasMessageContaining("c.yml' does not exist");
    }

    /** The link to an open file reaches it after its deletion, as a bind mount does. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void noticesReplacedSourceOfMountedFile() throws IOException {
        Path source = Files.writeString(path, WHOLE).toRealPath();
        try (InputStream open = Files.newInputStream(source);
                Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            Path mount = descriptors
                    .filter(link -> isLinkTo(link, source))
                    .findFirst()
                    .orElseThrow();
            RulesFile mounted = new RulesFile(mount);
            mounted.poll(0);
            assertThat(mounted.detachedFile()).isEmpty();

            Files.delete(source);
            mounted.poll(RulesFile.SETTLE_TIME.toNanos());

            assertThat(mounted.detachedFile()).contains(mount);
            assertThat(mounted.content().map(RulesFile.Content::text)).contains(WHOLE);
            assertThat(open).isNotEmpty();
        }
    }

    private static boolean isLinkTo(Path link, Path target) {
        try {
            return Files.readSymbolicLink(link).equals(target);
        } catch (IOException e) {
            return false; // closed meanwhile
        }
    }

    private void writeAndPoll(String text, int seconds) throws IOException {
        Files.writeString(path, text);
        for (int i = 0; i < seconds; i++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            file.poll(nowNanos);
        }
    }
}
