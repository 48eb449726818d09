package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.ForceOption;
import dev.quorumgate.admin.cli.base.VoterCheck;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.recovery.ApplyFaults;
import dev.quorumgate.cluster.recovery.BackupRestorer;
import dev.quorumgate.cluster.recovery.Recovery;
import dev.quorumgate.cluster.recovery.RecoveryPlan;
import dev.quorumgate.cluster.recovery.RecoverySources;
import dev.quorumgate.cluster.recovery.RefusedForSafetyException;
import dev.quorumgate.cluster.recovery.RunningVoters;
import dev.quorumgate.common.text.ShellQuoting;
import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.storage.directory.ServeCommandLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code recover apply}: creates a new cluster from the data directories that survived a loss of quorum. */
@Command(
        name = "apply",
        description = {
            "Start a new cluster from the best data directory that 'recover plan' finds.",
            "The old directory is renamed and kept. The command also writes a backup file,"
                    + " from which you can restore additional members. The new cluster has a new id,"
                    + " so lost members cannot rejoin it.",
            "The command fails while a majority of the old members is running."
        })
public final class RecoverApplyCommand extends CliCommand {
    private static final Set<String> ADDRESS_FLAGS = Set.of(
            "cluster.listen-address", "cluster.advertise-address", "admin.listen-address", "admin.advertise-address");

    @Parameters(
            paramLabel = "DIR",
            arity = "1..*",
            description = "Data directories of stopped nodes from the same cluster.")
    private List<Path> directories = List.of();

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "The member that will use the new directory. Default: the owner of the best directory.")
    private Optional<String> nodeName = Optional.empty();

    @Option(
            names = "--members",
            paramLabel = "LIST",
            description = MembersOption.DESCRIPTION + " Default: only that member.")
    private Optional<String> memberList = Optional.empty();

    @Option(names = "--yes", description = "Confirm. Without this flag, nothing changes.")
    private boolean isConfirmed;

    @Option(
            names = "--skip-failed",
            description = "Skip the Raft log commands that cannot be applied. 'recover plan' lists them.")
    private boolean skipsFailed;

    @Mixin
    private VoterCheck voterCheck = new VoterCheck();

    @Mixin
    private ForceOption force = new ForceOption();

    @Override
    protected ExitCode run() throws IOException {
        try (RecoverySources survivors = RecoverySources.lock(directories)) {
            RecoveryPlan plan = survivors.createPlan();
            return recover(plan, survivors.readLastCommandLine(plan.bestDirectory()));
        } catch (RefusedForSafetyException e) {
            throw new CliException(ExitCode.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    private ExitCode recover(RecoveryPlan plan, ServeCommandLine lastStart) throws IOException {
        String bestNode = plan.bestDirectory().identity().node();
        String node = nodeName.orElse(bestNode);
        if (memberList.isEmpty() && !node.equals(bestNode)) {
            throw usageError("the best directory belongs to '" + bestNode + "'; use --members to set the address of '"
                    + node + "'");
        }
        InitialMembers members = memberList
                .map(text -> MembersOption.parse(text, node, this::usageError))
                .orElseGet(() -> new InitialMembers(List.of(findOldVoter(plan, node))));
        Recovery recovery = new Recovery(plan, BuildInfo.load().version(), Instant.now());
        recovery.requireRecoverable();
        RunningVoters runningVoters = voterCheck.probeVoters(plan);
        requireSafeOrForced(plan, runningVoters);
        ApplyFaults faults = plan.bestDirectory().faults();
        boolean lacksConsent = !faults.isEmpty() && !skipsFailed;
        if (force.isDryRun() || !isConfirmed || lacksConsent) {
            printReport(RecoveryReport.of(plan, runningVoters)
                    .addField("file", Cell.of(recovery.backupFile().toString()))
                    .addField("copy", Cell.of(recovery.archivePath().toString()))
                    .addField("new_members", Cell.of(members.toCanonicalString())));
            printMessage(
                    force.isDryRun()
                            ? "nothing was changed: this is a dry run"
                            : "nothing was changed; to confirm, "
                                    + (lacksConsent
                                            ? "add --yes and --skip-failed, which drops the listed commands"
                                            : "add --yes"));
            return force.isDryRun() ? ExitCode.DONE : ExitCode.REFUSED;
        }
        runningVoters
                .responses()
                .forEach(response -> printMessage(response.voter().name() + " " + response.describe()));
        boolean isSingleNode = memberList.isEmpty()
                && plan.bestDirectory().identity().initialMembers().isEmpty();
        Recovery.Result result = recovery.apply((file, storage) -> isSingleNode
                ? BackupRestorer.forStandaloneNode(
                        file, storage, members.members().get(0))
                : BackupRestorer.forClusterMember(file, storage, node, members).asSoleSurvivor());
        ServeCommandLine startCommand = result.restorer()
                .buildServeCommand(
                        reusableFlags(plan, lastStart, members.findByName(node).orElseThrow()));
        boolean hasOwnFlags = node.equals(bestNode) && !lastStart.flags().isEmpty();
        StartCommand printed = StartCommand.of(startCommand, StartCommand.usesNetwork(members), hasOwnFlags);
        Report report = BackupReport.of(result.backupFile(), result.restorer().backupMetadata())
                .addField("copy", Cell.of(result.archivePath().toString()))
                .addField(
                        "storage_path", Cell.of(result.restorer().storagePath().toString()))
                .addField(
                        "new_cluster_id", Cell.of(result.restorer().clusterId().toString()))
                .addField("start_command", Cell.of(printed.text()));
        addPeerRestoreCommands(report, result.restorer());
        RecoveryReport.addSkippedCommands(report, faults);
        printReport(report);
        printed.notes().forEach(this::printMessage);
        if (!faults.isEmpty()) {
            printMessage("the listed commands were skipped. The same request can stop the new cluster,"
                    + " so stop the client that sent it before you start the nodes");
        }
        BackupReport.missingUsersWarning(result.restorer(), startCommand.flags())
                .ifPresent(this::printMessage);
        startCommand
                .findValue("rules.file")
                .flatMap(file ->
                        findRulesFileProblem(Path.of(file), result.restorer().rules()))
                .ifPresent(
                        problem -> printMessage("warning: " + problem + ". To keep the recovered rules, start without"
                                + " --rules.file, or replace the file with the output of: quorumgate backup inspect --rules "
                                + ShellQuoting.quote(result.backupFile().toString())));
        return ExitCode.DONE;
    }

    /** A survivor can be a majority of the new cluster, so a rules file that the old cluster ignored takes effect. */
    private static Optional<String> findRulesFileProblem(Path path, Rules recovered) {
        String effect =
                "; a sole member's file replaces all stored rules, and the node serves no clients if the file omits a protection";
        if (!path.isAbsolute()) {
            return Optional.of(
                    "'" + path + "' was not checked, because the node's working directory is unknown" + effect);
        }
        RulesFile file = new RulesFile(path);
        try {
            file.requireValid();
        } catch (IOException e) {
            return Optional.of("'" + path + "' is unreadable or invalid, which prevents the start");
        }
        return file.lastValidRules().text().equals(recovered.text())
                ? Optional.empty()
                : Optional.of("'" + path + "' differs from the recovered rules" + effect);
    }

    /**
     * Rejects an unnecessary or unsafe recovery, unless {@code --force} is given. Recovery is a last resort, because
     * the new cluster excludes the members of the old cluster.
     */
    private void requireSafeOrForced(RecoveryPlan plan, RunningVoters runningVoters) throws RefusedForSafetyException {
        String clusterId = plan.bestDirectory().identity().clusterId();
        if (force.clusterId().equals(clusterId)) {
            return;
        }
        if (!force.clusterId().isEmpty()) {
            throw usageError("--force: '" + force.clusterId() + "' is not the id of this cluster");
        }
        String forceHint = "; --force " + clusterId + " creates a new cluster anyway";
        if (plan.hasStartableQuorum()) {
            throw new RefusedForSafetyException(
                    "these directories belong to a majority of the voters; start these nodes again, so that nothing is lost"
                            + forceHint);
        }
        Optional<String> objection = runningVoters.findReasonNotToRecover(plan);
        if (objection.isPresent()) {
            throw new RefusedForSafetyException(objection.get() + forceHint);
        }
        Optional<String> remainingError = plan.bestDirectory().faults().remainingError();
        if (remainingError.isPresent()) {
            throw new RefusedForSafetyException(plan.bestDirectory().faults().describeFirstFault() + ". "
                    + RecoveryReport.describeRemainingError(remainingError.get()) + forceHint);
        }
        if (!plan.bestDirectory().problems().isEmpty()) {
            throw new RefusedForSafetyException("the best directory is incomplete: "
                    + String.join("; ", plan.bestDirectory().problems())
                    + ". Look for another copy of it, or use another member's directory" + forceHint);
        }
    }

    /**
     * Returns the flags of the last startup that still apply. No flags apply to a different member, and the address
     * flags do not apply to a member whose address changes.
     */
    private static ServeCommandLine reusableFlags(RecoveryPlan plan, ServeCommandLine lastStart, Member node) {
        boolean hasSameAddress = plan.configuration().voters().stream()
                .anyMatch(voter -> voter.toString().equals(node.toString()));
        if (!plan.bestDirectory().identity().node().equals(node.name())) {
            return new ServeCommandLine(List.of());
        }
        if (lastStart.flags().isEmpty()) { // older versions do not store the flags
            return lastStart
                    .withFlag("cluster.listen-address", node.raftAddress())
                    .withFlag("admin.listen-address", node.adminAddress());
        }
        return hasSameAddress ? lastStart : lastStart.withoutFlags(ADDRESS_FLAGS);
    }

    /** Returns the named voter, with the addresses that it had in the old cluster. */
    private Member findOldVoter(RecoveryPlan plan, String node) {
        String memberSpec = plan.configuration().voters().stream()
                .filter(voter -> voter.name().equals(node))
                .map(Member::toString)
                .findFirst()
                .orElseThrow(() ->
                        usageError("the directories do not contain the address of '" + node + "'; use --members"));
        return MembersOption.parse(memberSpec, node, this::usageError).members().get(0);
    }

    private static void addPeerRestoreCommands(Report report, BackupRestorer restorer) {
        Report.Section commands =
                report.addSection("restore_commands").addColumn("node").addColumn("command");
        for (Member member : restorer.members().membersExcept(restorer.nodeName())) {
            commands.addRow(
                    Cell.of(member.name()),
                    Cell.of("quorumgate backup restore FILE --storage.path=DIR --node=" + member.name() + " --members="
                            + restorer.members().toCanonicalString()));
        }
    }
}
