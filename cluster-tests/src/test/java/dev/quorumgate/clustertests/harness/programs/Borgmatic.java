package dev.quorumgate.clustertests.harness.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs the real borgmatic, which backs up one file with borg and reports the run through its Healthchecks hook. */
public final class Borgmatic {
    /** Uses the configuration sections that borgmatic requires before 1.8, and still accepts in later versions. */
    private static final String CONFIGURATION = """
            location:
              source_directories: ['%s']
              repositories: ['%s']
            hooks:
              healthchecks: {ping_url: '%s'}
            """;

    private final Path directory;

    private Borgmatic(Path directory) {
        this.directory = directory;
    }

    /** Skips the test if borgmatic or borg is missing. */
    public static void assumeAvailable() {
        assumeTrue(Shell.isOnPath("borgmatic"), "skipped: the program 'borgmatic' is missing");
        assumeTrue(Shell.isOnPath("borg"), "skipped: the program 'borg' (Debian: borgbackup) is missing");
    }

    /** Creates a borgmatic configuration and an empty repository. */
    public static Borgmatic create(TestRun run, String pingUrl) throws IOException, InterruptedException {
        Borgmatic borgmatic = new Borgmatic(run.directory("borgmatic"));
        Path source = Files.writeString(borgmatic.directory.resolve("letter.txt"), "Dear reader\n");
        Files.writeString(borgmatic.configFile(), CONFIGURATION.formatted(source, borgmatic.repository(), pingUrl));
        Shell.Result init = borgmatic.run(
                "borg", "init", "--encryption=none", borgmatic.repository().toString());
        if (!init.succeeded()) {
            throw new IOException("borg init failed: " + init.output());
        }
        return borgmatic;
    }

    public Path repository() {
        return directory.resolve("repository");
    }

    /** Runs one backup without checking the exit code. */
    public Shell.Result backUp() throws IOException, InterruptedException {
        return run("borgmatic", "--config", configFile().toString(), "--syslog-verbosity", "-1", "create");
    }

    private Path configFile() {
        return directory.resolve("config.yaml");
    }

    /** Runs borg or borgmatic with a private home directory, where both programs keep caches and keys. */
    private Shell.Result run(String... command) throws IOException, InterruptedException {
        return Shell.run(
                List.of(command), Map.of("HOME", directory.toString(), "BORG_BASE_DIR", directory.toString()), "");
    }
}
