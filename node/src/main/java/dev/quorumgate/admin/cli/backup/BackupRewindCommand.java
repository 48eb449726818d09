package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.cluster.recovery.BackupRewind;
import dev.quorumgate.common.text.Quantities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code backup rewind}: copies a backup and resets its future timestamps, to recover after a leader's clock was ahead.
 */
@Command(
        name = "rewind",
        description = {
            "Copy a backup, resetting future timestamps to the time of the backup. Needs no running node.",
            "Use this if the CLOCK_SKEW alarm reports that cluster time is ahead: correct the clocks,"
                    + " stop the pushes, save a backup, rewind it, and restore the cluster from the new file. Metrics, totals,"
                    + " runs and rules are kept."
        })
public final class BackupRewindCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "The backup. It is not changed.")
    private Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "NEW_FILE", description = "The file to write. It must not exist.")
    private Path target = Path.of("");

    @Override
    protected ExitCode run() throws IOException {
        BackupReport.requireFile(file);
        if (Files.exists(target)) {
            throw new CliException(ExitCode.REFUSED, "'" + target + "' already exists; choose another name");
        }
        BackupRewind rewind = new BackupRewind(file, Instant.now());
        Duration ahead = rewind.clusterTimeAhead();
        if (ahead.isZero()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + file
                            + "' has no future timestamps according to this machine's clock; there is nothing to rewind");
        }
        printReport(BackupReport.of(target, BackupFileCreator.write(target, rewind::writeTo, BackupFile::verify))
                .addField(
                        "rewound_seconds",
                        "rewound by",
                        Cell.of(ahead.toSeconds(), Quantities.formatShortDuration(ahead))));
        return ExitCode.DONE;
    }
}
