package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.cluster.recovery.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code backup verify}: checks that a node could start from a backup file. */
@Command(
        name = "verify",
        description =
                "Check that a backup can be restored, by loading it as a node does at startup. Needs no running node.")
public final class BackupVerifyCommand extends CliCommand {
    @Parameters(paramLabel = "FILE|DIR", description = BackupResolver.DESCRIPTION)
    private Path path = Path.of("");

    @Override
    protected ExitCode run() throws IOException {
        Path file = BackupResolver.resolve(path, this::printMessage);
        if (Files.isDirectory(path)) {
            BackupResolver.requireNoNewerUnreadable(path, file);
        }
        printReport(BackupReport.of(file, BackupResolver.read(file, BackupFile::verify))
                .addField("intact", Cell.of(true, "yes")));
        return ExitCode.DONE;
    }
}
