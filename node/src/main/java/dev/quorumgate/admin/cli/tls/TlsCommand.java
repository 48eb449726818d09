package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.common.text.ShellQuoting;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Option;

/** Base class for the {@code tls} commands that operate on a CA directory. */
abstract class TlsCommand extends CliCommand {
    static final String DAYS_HELP = "Validity period in days. Default: ${DEFAULT-VALUE}.";
    static final int DAYS_MAX = 36_500;

    private static final Path DEFAULT_DIRECTORY = Path.of("tls");

    @Option(names = "--dir", paramLabel = "DIR", description = "CA directory. Default: ./tls.", order = 80)
    private Path directory = DEFAULT_DIRECTORY;

    final Path directory() {
        return directory;
    }

    final Instant computeExpiry(int days) {
        if (days < 1 || days > DAYS_MAX) {
            throw usageError("--days: expected a number from 1 to " + DAYS_MAX + ", got " + days);
        }
        return Instant.now().plus(Duration.ofDays(days));
    }

    /** Formats a {@code tls} command line for the same CA directory, to suggest as the user's next step. */
    final String formatCommandLine(String arguments) {
        return "quorumgate tls " + arguments
                + (directory.equals(DEFAULT_DIRECTORY) ? "" : " --dir=" + ShellQuoting.quote(directory.toString()));
    }
}
