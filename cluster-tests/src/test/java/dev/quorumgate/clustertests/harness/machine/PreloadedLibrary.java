package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Compiles a file in {@code src/test/c} into a library for {@code LD_PRELOAD}. Skips the test if there is no C
 * compiler.
 */
final class PreloadedLibrary {
    private PreloadedLibrary() {}

    static Path compile(TestRun run, String name) throws IOException, InterruptedException {
        assumeTrue(Shell.isOnPath("cc"), "skipped: the program 'cc' (Debian: build-essential) is missing");
        Path library = run.directory(name).resolve(name + ".so");
        Path source = Build.root().resolve("cluster-tests/src/test/c/" + name + ".c");
        Shell.runChecked(List.of("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString()));
        // LD_PRELOAD is split at spaces, which the checkout's path may have. The library itself stays in the checkout,
        // because the temporary directory may be mounted noexec.
        Path links = Files.createTempDirectory(name);
        run.addCleanup(() -> Directories.delete(links));
        return Files.createSymbolicLink(links.resolve(name), run.directory(name))
                .resolve(library.getFileName());
    }
}
