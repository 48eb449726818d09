package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.cluster.recovery.BackupFile;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup inspect}: describes a backup file and checks that it is intact. */
@Command(
        name = "inspect",
        description = "Show what a backup contains, and check that the file is undamaged. Needs no running node.")
public final class BackupInspectCommand extends CliCommand {
    @Parameters(paramLabel = "FILE|DIR", description = BackupResolver.DESCRIPTION)
    private Path path = Path.of("");

    @Option(names = "--rules", description = "Print only the backup's rules, in the format that 'rules apply' accepts.")
    private boolean printsRules;

    @Override
    protected ExitCode run() throws IOException {
        Path file = BackupResolver.resolve(path, this::printMessage);
        if (printsRules) {
            out().print(BackupFile.readGroups(file, group -> {}).rest().rules().text());
        } else {
            printReport(BackupReport.of(file, BackupResolver.read(file, BackupFile::inspect)));
        }
        return ExitCode.DONE;
    }
}
