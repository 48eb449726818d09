package dev.quorumgate.clustertests.harness;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** Goal: an upgrade test cannot pass if its older build is unavailable. */
class OlderBuildTest {
    private static final Map<String, String> CI = Map.of("CI", "true");

    @BeforeEach
    void requirePrograms() {
        assumeTrue(Shell.isOnPath("git") && Shell.isOnPath("mvn"), "skipped: the program 'git' or 'mvn' is missing");
    }

    @Test
    void missingRevisionSkipsTestLocallyAndFailsInCi(@TempDir Path directory) {
        assertThatThrownBy(() -> OlderBuild.of("missing", directory, directory, Map.of()))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContaining("no revision missing");
        assertThatThrownBy(() -> OlderBuild.of("missing", directory, directory, CI))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no revision missing");
    }

    /** The second call also verifies that the failed build was not cached. */
    @Tag("long")
    @Test
    void failedBuildSkipsTestLocallyAndFailsInCi(@TempDir Path repository, @TempDir Path builds) throws Exception {
        String commitNothing = "cd \"$1\" && git init && git -c user.name=test -c user.email=test@example.org"
                + " commit --allow-empty --no-gpg-sign --no-verify -m empty";
        Shell.runChecked(List.of("bash", "-c", commitNothing, "commit", repository.toString()));

        assertThatThrownBy(() -> OlderBuild.of("HEAD", repository, builds, Map.of()))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContaining("cannot be built");
        assertThatThrownBy(() -> OlderBuild.of("HEAD", repository, builds, CI))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("cannot be built");
    }
}
