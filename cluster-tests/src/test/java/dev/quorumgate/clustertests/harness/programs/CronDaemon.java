package dev.quorumgate.clustertests.harness.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs Debian's cron daemon in a mount namespace that hides the host's crontabs and lock file. Needs root. */
public final class CronDaemon {
    private static final String SCRIPT = """
            for folder in /run /var/spool/cron/crontabs /etc/cron.d; do mount -t tmpfs -o mode=755 quorumgate-test $folder; done
            mount --bind /dev/null /etc/crontab
            install -m 644 "$0" /etc/cron.d/test
            exec cron -f
            """;

    private CronDaemon() {}

    /** Skips the test if the daemon cannot run here. */
    public static void assumeAvailable() throws IOException, InterruptedException {
        for (String program : List.of("cron", "unshare", "curl")) {
            assumeTrue(Shell.isOnPath(program), "skipped: the program '" + program + "' is missing");
        }
        assumeTrue(
                Shell.run(List.of("unshare", "--mount", "true")).succeeded(),
                "skipped: no mount namespace can be made here, that needs root");
    }

    /**
     * Starts the daemon, which runs until the test ends. The lines use the {@code /etc/cron.d} format, which includes
     * the user.
     */
    public static NodeProcess start(TestRun run, String lines) throws IOException {
        Path crontab = Files.writeString(run.directory("cron").resolve("crontab"), "MAILTO=\"\"\n" + lines);
        NodeProcess daemon = run.newProcess(
                "cron",
                List.of("unshare", "--mount", "--propagation=private", "sh", "-ec", SCRIPT, crontab.toString()));
        daemon.start();
        return daemon;
    }
}
