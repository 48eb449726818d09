package dev.quorumgate.clustertests.harness.shipped;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs {@code quorumgate-run}, which the tests take from the checkout. */
public final class Wrapper {
    public static final Path FILE = Build.root().resolve("docker/package/quorumgate-run");

    private Wrapper() {}

    /**
     * Returns the environment of a host that has the wrapper, the gateway's address, and the programs in a directory.
     */
    public static Map<String, String> environment(String url, Path programs) {
        return Map.of(
                "PATH",
                programs + ":" + FILE.getParent() + ":" + System.getenv("PATH"),
                "TMPDIR",
                programs.toString(),
                "QUORUMGATE_URL",
                url);
    }

    /** Runs a shell command as a job, with the wrapper's arguments before the {@code --}. */
    public static Shell.Result run(String url, String arguments, String command)
            throws IOException, InterruptedException {
        return Shell.run(
                List.of("sh", "-c", "exec \"$0\" " + arguments + " -- sh -c \"$1\"", FILE.toString(), command),
                Map.of("QUORUMGATE_URL", url),
                "");
    }
}
