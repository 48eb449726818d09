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
import dev.quorumgate.gateway.telemetry.BuildInfo;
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
    private static final Set<String> ADDRESSES = Set.of(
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
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--members",
            paramLabel = "LIST",
            description = MembersOption.DESCRIPTION + " Default: only that member.")
    private Optional<String> list = Optional.empty();

    @Option(names = "--yes", description = "Confirm. Without this flag, nothing changes.")
    private boolean isMeant;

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
        try (RecoverySources survivors = RecoverySources.take(directories)) {
            RecoveryPlan plan = survivors.plan();
            return run(plan, survivors.lastStart(plan.best()));
        } catch (RefusedForSafetyException e) {
            throw new CliException(ExitCode.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    private ExitCode run(RecoveryPlan plan, ServeCommandLine lastStart) throws IOException {
        String best = plan.best().identity().node();
        String node = name.orElse(best);
        if (list.isEmpty() && !node.equals(best)) {
            throw usage(
                    "the best directory belongs to '" + best + "'; use --members to set the address of '" + node + "'");
        }
        InitialMembers members = list.map(text -> MembersOption.parse(text, node, this::usage))
                .orElseGet(() -> new InitialMembers(List.of(self(plan, node))));
        Recovery recovery = new Recovery(plan, BuildInfo.load().version(), Instant.now());
        recovery.requirePossible();
        RunningVoters presence = voterCheck.of(plan);
        requireSense(plan, presence);
        ApplyFaults faults = plan.best().faults();
        boolean lacksConsent = !faults.isEmpty() && !skipsFailed;
        if (force.isDryRun() || !isMeant || lacksConsent) {
            show(RecoveryReport.of(plan, presence)
                    .fact("file", Cell.of(recovery.file().toString()))
                    .fact("copy", Cell.of(recovery.copy().toString()))
                    .fact("new_members", Cell.of(members.canonical())));
            say(
                    force.isDryRun()
                            ? "nothing was changed: this is a dry run"
                            : "nothing was changed; to confirm, "
                                    + (lacksConsent
                                            ? "add --yes and --skip-failed, which drops the listed commands"
                                            : "add --yes"));
            return force.isDryRun() ? ExitCode.DONE : ExitCode.REFUSED;
        }
        presence.responses().forEach(response -> say(response.voter().name() + " " + response.text()));
        boolean alone =
                list.isEmpty() && plan.best().identity().initialMembers().isEmpty();
        Recovery.Done done = recovery.apply((file, storage) -> alone
                ? BackupRestorer.alone(file, storage, members.all().get(0))
                : BackupRestorer.among(file, storage, node, members).ofTheOnlySurvivor());
        ServeCommandLine start = done.restore()
                .startLine(before(plan, lastStart, members.named(node).orElseThrow()));
        Report report = BackupReport.of(done.file(), done.restore().facts())
                .fact("copy", Cell.of(done.copy().toString()))
                .fact("storage_path", Cell.of(done.restore().storage().toString()))
                .fact("new_cluster_id", Cell.of(done.restore().clusterId().toString()))
                .fact("start_command", Cell.of(start.toString()));
        addCommandsForTheOthers(report, done.restore());
        RecoveryReport.addSkipped(report, faults);
        show(report);
        if (!faults.isEmpty()) {
            say("the listed commands were skipped. The same request can stop the new cluster,"
                    + " so stop the client that sent it before you start the nodes");
        }
        BackupReport.neededUsers(done.restore(), start.flags()).ifPresent(this::say);
        return ExitCode.DONE;
    }

    /**
     * Rejects an unnecessary or unsafe recovery, unless {@code --force} is given. Recovery is a last resort, because
     * the new cluster excludes the members of the old cluster.
     */
    private void requireSense(RecoveryPlan plan, RunningVoters presence) throws RefusedForSafetyException {
        String clusterId = plan.best().identity().clusterId();
        if (force.clusterId().equals(clusterId)) {
            return;
        }
        if (!force.clusterId().isEmpty()) {
            throw usage("--force: '" + force.clusterId() + "' is not the id of this cluster");
        }
        String anyway = "; --force " + clusterId + " creates a new cluster anyway";
        if (plan.isMajorityHere()) {
            throw new RefusedForSafetyException(
                    "these directories belong to a majority of the voters; start these nodes again, so that nothing is lost"
                            + anyway);
        }
        Optional<String> objection = presence.objection(plan);
        if (objection.isPresent()) {
            throw new RefusedForSafetyException(objection.get() + anyway);
        }
        Optional<String> remaining = plan.best().faults().remaining();
        if (remaining.isPresent()) {
            throw new RefusedForSafetyException(
                    plan.best().faults().first() + ". " + RecoveryReport.stopsAgain(remaining.get()) + anyway);
        }
        if (!plan.best().damage().isEmpty()) {
            throw new RefusedForSafetyException("the best directory is incomplete: "
                    + String.join("; ", plan.best().damage())
                    + ". Look for another copy of it, or use another member's directory" + anyway);
        }
    }

    /**
     * Returns the flags of the last startup that still apply. No flags apply to a different member, and the address
     * flags do not apply to a member whose address changes.
     */
    private static ServeCommandLine before(RecoveryPlan plan, ServeCommandLine lastStart, Member node) {
        boolean isWhereItWas = plan.configuration().voters().stream()
                .anyMatch(voter -> voter.toString().equals(node.toString()));
        if (!plan.best().identity().node().equals(node.name())) {
            return new ServeCommandLine(List.of());
        }
        if (lastStart.flags().isEmpty()) { // older versions do not store the flags
            return lastStart
                    .with("cluster.listen-address", node.raftAddress())
                    .with("admin.listen-address", node.adminAddress());
        }
        return isWhereItWas ? lastStart : lastStart.without(ADDRESSES);
    }

    /** Returns the named voter, with the addresses that it had in the old cluster. */
    private Member self(RecoveryPlan plan, String node) {
        String list = plan.configuration().voters().stream()
                .filter(voter -> voter.name().equals(node))
                .map(Member::toString)
                .findFirst()
                .orElseThrow(
                        () -> usage("the directories do not contain the address of '" + node + "'; use --members"));
        return MembersOption.parse(list, node, this::usage).all().get(0);
    }

    private static void addCommandsForTheOthers(Report report, BackupRestorer restore) {
        Report.Section commands =
                report.section("restore_commands").column("node").column("command");
        for (Member member : restore.members().except(restore.node())) {
            commands.row(
                    Cell.of(member.name()),
                    Cell.of("quorumgate backup restore FILE --storage.path=DIR --node=" + member.name() + " --members="
                            + restore.members().canonical()));
        }
    }
}
