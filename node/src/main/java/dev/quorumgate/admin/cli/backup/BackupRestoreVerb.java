package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.Verb;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.cluster.model.Members;
import dev.quorumgate.cluster.recovery.RefusedForSafetyException;
import dev.quorumgate.cluster.recovery.Restore;
import dev.quorumgate.storage.folder.StartLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup restore}: creates a data folder from a backup. */
@Command(
        name = "restore",
        description = {
            "Restore a backup into a data folder, for a member of a new cluster. Needs no running node.",
            "Without --members, the node becomes a cluster of its own. With --members, run the same command "
                    + "on each member's machine, with the"
                    + " same file and the same list, then start all members."
        })
public final class BackupRestoreVerb extends Verb {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("");

    @Option(
            names = "--storage.path",
            paramLabel = "DIR",
            required = true,
            description = "The data folder. It must be new or empty.")
    private Path storage = Path.of("");

    @Option(
            names = "--node",
            paramLabel = "NAME",
            defaultValue = "n1",
            description = "The member that the folder is for. Default: ${DEFAULT-VALUE}.")
    private String node = "";

    @Option(names = "--members", paramLabel = "LIST", description = NewMembers.DESCRIPTION)
    private Optional<String> list = Optional.empty();

    @Option(
            names = "--without-rules",
            description = "Leave out the rules of the backup, so that the node needs no users and no group expires."
                    + " For a rehearsal.")
    private boolean isWithoutRules;

    @Option(names = "--dry-run", description = "Check the backup and the folder, but restore nothing.")
    private boolean isDryRun;

    @Override
    protected ExitCode run() throws IOException {
        BackupReport.requireFile(file);
        Optional<Members> members = list.map(text -> NewMembers.parse(text, node, this::usage));
        try {
            Restore complete = members.isPresent()
                    ? Restore.among(file, storage, node, members.get())
                    : Restore.alone(file, storage, NewMembers.alone(node, this::usage));
            Restore restore = isWithoutRules ? complete.withoutRules() : complete;
            restore.requireFree();
            if (!isDryRun) {
                restore.run();
            }
            show(BackupReport.of(file, restore.facts())
                    .fact("storage_path", Cell.of(storage.toString()))
                    .fact("new_cluster_id", Cell.of(restore.clusterId().toString()))
                    .fact(
                            "start_command",
                            Cell.of(restore.startLine(new StartLine(List.of())).toString())));
            BackupReport.futureTimes(restore.facts()).ifPresent(this::say);
            BackupReport.neededUsers(restore)
                    .ifPresent(warning -> say(warning + ". For a rehearsal, restore with --without-rules"));
        } catch (RefusedForSafetyException e) {
            throw new CliException(ExitCode.REFUSED, String.valueOf(e.getMessage()));
        }
        say(isDryRun ? "nothing was created: this is a dry run" : "made '" + storage + "'");
        return ExitCode.DONE;
    }
}
