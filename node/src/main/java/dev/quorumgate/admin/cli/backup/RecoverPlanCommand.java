package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.VoterCheck;
import dev.quorumgate.cluster.recovery.RecoveryPlan;
import dev.quorumgate.cluster.recovery.RecoverySources;
import dev.quorumgate.cluster.recovery.RefusedForSafetyException;
import dev.quorumgate.cluster.recovery.RunningVoters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code recover plan}: compares the surviving data directories, and shows what a recovery would lose. */
@Command(
        name = "plan",
        description = {
            "Compare the data directories of stopped nodes, and show what would be lost if a new cluster"
                    + " started from the best one. Changes nothing. Also checks whether the members listed in the"
                    + " directories are running.",
            "After a permanent loss of quorum, copy the data directories of the surviving members to one machine."
                    + " If only one member survives, run the command on its machine.",
            "If the nodes stop at a log entry that cannot be applied, the plan lists the log commands that fail."
        })
public final class RecoverPlanCommand extends CliCommand {
    @Parameters(
            paramLabel = "DIR",
            arity = "1..*",
            description = "Data directories of stopped nodes from the same cluster.")
    private List<Path> directories = List.of();

    @Mixin
    private VoterCheck voterCheck = new VoterCheck();

    @Override
    protected ExitCode run() throws IOException {
        try (RecoverySources survivors = RecoverySources.lock(directories)) {
            RecoveryPlan plan = survivors.createPlan();
            RunningVoters runningVoters = voterCheck.probeVoters(plan);
            printReport(RecoveryReport.of(plan, runningVoters));
            if (plan.hasStartableQuorum()) {
                printMessage(
                        "these directories belong to a majority of the voters; start these nodes again instead of recovering");
            }
            if (!plan.bestDirectory().faults().isEmpty()) {
                printMessage(RecoveryReport.adviceForFaults(plan.bestDirectory().faults()));
            }
            runningVoters.findReasonNotToRecover(plan).ifPresent(this::printMessage);
            return ExitCode.DONE;
        } catch (RefusedForSafetyException e) {
            throw new CliException(ExitCode.REFUSED, String.valueOf(e.getMessage()));
        }
    }
}
