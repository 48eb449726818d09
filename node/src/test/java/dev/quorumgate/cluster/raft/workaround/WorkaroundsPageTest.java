package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/internals/ratis-workarounds.md} matches the code, because Ratis upgrades rely on that page.
 */
class WorkaroundsPageTest {
    private static final Path PAGE = Path.of("../docs/internals/ratis-workarounds.md");
    private static final Path CLASSES = Path.of("src/main/java/dev/quorumgate/cluster/raft/workaround");
    private static final Pattern TEST_REFERENCE = Pattern.compile("`(\\w+Test)(?:\\.(\\w+))?`");

    @Test
    void documentsEveryWorkaroundClass() throws IOException {
        String page = Files.readString(PAGE);

        assertThat(sourcesIn(CLASSES).map(WorkaroundsPageTest::className).filter(name -> !name.equals("package-info")))
                .isNotEmpty()
                .allMatch(name -> page.contains("\n| `" + name + "` |"), "has a row in " + PAGE);
    }

    @Test
    void everyReferencedTestExists() throws IOException {
        List<Path> tests = Stream.concat(
                        sourcesIn(Path.of("src/test/java")), sourcesIn(Path.of("../cluster-tests/src/test/java")))
                .toList();

        for (Matcher reference = TEST_REFERENCE.matcher(Files.readString(PAGE)); reference.find(); ) {
            Optional<Path> source = tests.stream()
                    .filter(file -> className(file).equals(reference.group(1)))
                    .findAny();
            assertThat(source).as(reference.group()).isPresent();
            if (reference.group(2) != null) {
                assertThat(Files.readString(source.orElseThrow()))
                        .as(reference.group())
                        .contains("void " + reference.group(2) + "(");
            }
        }
    }

    @Test
    void documentedRatisVersionMatchesPom() throws IOException {
        Matcher version =
                Pattern.compile("<ratis.version>(.+)</ratis.version>").matcher(Files.readString(Path.of("../pom.xml")));

        assertThat(version.find()).isTrue();
        assertThat(PAGE).content().contains("**Ratis " + version.group(1) + "**");
    }

    private static Stream<Path> sourcesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
        }
    }

    private static String className(Path source) {
        return source.getFileName().toString().replace(".java", "");
    }
}
