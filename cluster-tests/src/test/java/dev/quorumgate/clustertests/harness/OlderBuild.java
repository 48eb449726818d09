package dev.quorumgate.clustertests.harness;

import dev.quorumgate.clustertests.harness.programs.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code quorumgate serve} from an earlier revision of this repository. */
public final class OlderBuild implements Program {
    /** The only release whose programs must keep working, and from which a cluster can upgrade while it runs. */
    public static final String PREVIOUS_RELEASE = "e97b910a";

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);

    private final Path checkout;

    private OlderBuild(Path checkout) {
        this.checkout = checkout;
    }

    /** Builds the {@link #PREVIOUS_RELEASE}, as {@link #of(String)} does. */
    public static OlderBuild previousRelease() throws IOException, InterruptedException {
        return of(PREVIOUS_RELEASE);
    }

    /**
     * Builds a revision, and caches the result across test runs. If the build is impossible, the test is skipped, or
     * fails in CI.
     */
    public static OlderBuild of(String revision) throws IOException, InterruptedException {
        return of(revision, Build.root(), Build.target().resolve("older"), System.getenv());
    }

    static synchronized OlderBuild of(String revision, Path repository, Path builds, Map<String, String> environment)
            throws IOException, InterruptedException {
        Prerequisites.require(
                Shell.isOnPath("git") && Shell.isOnPath("mvn"),
                "revision " + revision + " needs the programs 'git' and 'mvn'",
                environment);
        String root = repository.toString();
        Shell.Result commit =
                Shell.run(List.of("git", "-C", root, "rev-parse", "--verify", "--quiet", revision + "^{commit}"));
        Prerequisites.require(
                commit.succeeded(), "the history of '" + root + "' has no revision " + revision, environment);
        Path checkout = builds.resolve(commit.output().strip());
        if (!Files.exists(checkout)) {
            Path unfinished = checkout.resolveSibling("unfinished");
            Shell.Result built = build(root, revision, unfinished);
            Prerequisites.require(
                    built.succeeded(),
                    "revision " + revision + " cannot be built here: " + built.output(),
                    environment);
            Files.move(unfinished, checkout);
        }
        return new OlderBuild(checkout);
    }

    /**
     * Exports and packages a revision, with Maven profiles that skip the checks. Maven 3 only warns if the revision
     * lacks a profile.
     */
    private static Shell.Result build(String root, String revision, Path directory)
            throws IOException, InterruptedException {
        Directories.delete(directory);
        Directories.create(directory);
        String line = "set -o pipefail; git -C \"$1\" archive \"$2\" | tar -x -C \"$3\""
                + " && mvn -B -q -f \"$3/pom.xml\" -Pquick,run"
                + " -Dmaven.test.skip=true -Dspotless.skip -pl proto,node package";
        return Shell.run(List.of("bash", "-c", line, "build", root, revision, directory.toString()), BUILD_TIMEOUT);
    }

    /** Returns the directory that contains the revision's files. */
    public Path checkout() {
        return checkout;
    }

    /** Returns the class path of the revision's packaged node and its libraries. */
    public String classPath() {
        return Build.nodeClassPath(checkout.resolve("node/target"));
    }

    @Override
    public List<String> command(Path tempDir) {
        List<String> command = new ArrayList<>(JavaCommand.of(tempDir, List.of(), classPath()));
        command.addAll(List.of(QuorumgateProgram.MAIN_CLASS, "serve"));
        return command;
    }
}
