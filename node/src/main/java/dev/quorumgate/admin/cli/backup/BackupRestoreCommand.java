package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.cluster.recovery.BackupRestorer;
import dev.quorumgate.cluster.recovery.RefusedForSafetyException;
import dev.quorumgate.config.LocalService;
import dev.quorumgate.config.Machine;
import dev.quorumgate.gateway.rules.RulesWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup restore}: creates a data directory from a backup. */
@Command(
        name = "restore",
        description = {
            "Restore a backup into the data directory of a member of a new cluster. Needs no running node.",
            "Run it on each member's machine with the same file and the same member list, then start all members."
                    + " For the data directory of the systemd service, the service's settings are the defaults."
                    + " Without a member list, the result is a single node."
        })
public final class BackupRestoreCommand extends CliCommand {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("");

    @Option(
            names = "--storage.path",
            paramLabel = "DIR",
            description = "The data directory. It must be new or empty. Default: that of the service.")
    private Optional<Path> storage = Optional.empty();

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "The name of this member. Default: that of the service, or n1.")
    private Optional<String> node = Optional.empty();

    @Option(names = "--members", paramLabel = "LIST", description = MembersOption.DESCRIPTION)
    private Optional<String> memberList = Optional.empty();

    @Option(
            names = "--without-rules",
            description = "Omit the rules of the backup, so that no group expires. The access section and the settings"
                    + " for aggregation stay.")
    private boolean isWithoutRules;

    @Option(names = "--dry-run", description = "Check the backup and the directory, but restore nothing.")
    private boolean isDryRun;

    @Override
    protected ExitCode run() throws IOException {
        BackupReport.requireFile(file);
        RestoreTarget target = RestoreTarget.of(
                storage,
                node,
                memberList,
                LocalService.of(System.getenv(), Machine.LOCAL).map(LocalService::readMemberSettings),
                this::usageError);
        try {
            BackupRestorer fullRestorer = target.members().isPresent()
                    ? BackupRestorer.forClusterMember(
                            file,
                            target.storage(),
                            target.node(),
                            target.members().get())
                    : BackupRestorer.forStandaloneNode(
                            file, target.storage(), MembersOption.loopbackMember(target.node(), this::usageError));
            BackupRestorer restorer = isWithoutRules
                    ? fullRestorer.withRules(RulesWriter.keepOnlyProtections(fullRestorer.rules()))
                    : fullRestorer;
            restorer.requireEmptyTarget();
            if (!isDryRun) {
                target.createServiceDirectory();
                restorer.run();
            }
            StartCommand startCommand = target.startCommand(restorer::buildServeCommand, !isWithoutRules);
            printReport(BackupReport.of(file, restorer.backupMetadata())
                    .addField("storage_path", Cell.of(target.storage().toString()))
                    .addField("new_node", Cell.of(target.node()))
                    .addField("new_members", Cell.of(restorer.members().toCanonicalString()))
                    .addField("new_cluster_id", Cell.of(restorer.clusterId().toString()))
                    .addField("start_command", Cell.of(startCommand.text())));
            startCommand.notes().forEach(this::printMessage);
            BackupReport.futureTimeWarning(restorer.backupMetadata()).ifPresent(this::printMessage);
            BackupReport.missingUsersWarning(restorer, target.securityFlags()).ifPresent(this::printMessage);
        } catch (RefusedForSafetyException e) {
            throw new CliException(ExitCode.REFUSED, String.valueOf(e.getMessage()));
        }
        target.requiredServiceChanges()
                .forEach(change ->
                        printMessage("warning: before the start, change the settings of the service: " + change));
        printMessage(isDryRun ? "nothing was created: this is a dry run" : "created '" + target.storage() + "'");
        return ExitCode.DONE;
    }
}
