package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.cluster.recovery.BackupRestorer;
import dev.quorumgate.cluster.recovery.RefusedForSafetyException;
import dev.quorumgate.config.LocalService;
import dev.quorumgate.config.Machine;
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
    private Optional<String> list = Optional.empty();

    @Option(
            names = "--without-rules",
            description = "Omit the rules of the backup, so that the node needs no users and no group expires."
                    + " For a rehearsal.")
    private boolean isWithoutRules;

    @Option(names = "--dry-run", description = "Check the backup and the directory, but restore nothing.")
    private boolean isDryRun;

    @Override
    protected ExitCode run() throws IOException {
        BackupReport.requireFile(file);
        RestoreTarget target = RestoreTarget.of(
                storage,
                node,
                list,
                LocalService.of(System.getenv(), Machine.LOCAL).map(LocalService::readMember),
                this::usage);
        try {
            BackupRestorer complete = target.members().isPresent()
                    ? BackupRestorer.among(
                            file,
                            target.storage(),
                            target.node(),
                            target.members().get())
                    : BackupRestorer.alone(file, target.storage(), MembersOption.alone(target.node(), this::usage));
            BackupRestorer restore = isWithoutRules ? complete.withoutRules() : complete;
            restore.requireFree();
            if (!isDryRun) {
                target.createForService();
                restore.run();
            }
            show(BackupReport.of(file, restore.facts())
                    .fact("storage_path", Cell.of(target.storage().toString()))
                    .fact("new_node", Cell.of(target.node()))
                    .fact("new_members", Cell.of(restore.members().canonical()))
                    .fact("new_cluster_id", Cell.of(restore.clusterId().toString()))
                    .fact("start_command", Cell.of(target.startCommand(restore::startLine))));
            BackupReport.futureTimes(restore.facts()).ifPresent(this::say);
            BackupReport.neededUsers(restore, target.securityFlags())
                    .ifPresent(warning -> say(warning + ". For a rehearsal, restore with --without-rules"));
        } catch (RefusedForSafetyException e) {
            throw new CliException(ExitCode.REFUSED, String.valueOf(e.getMessage()));
        }
        target.serviceChanges()
                .forEach(change -> say("warning: before the start, change the settings of the service: " + change));
        say(isDryRun ? "nothing was created: this is a dry run" : "created '" + target.storage() + "'");
        return ExitCode.DONE;
    }
}
