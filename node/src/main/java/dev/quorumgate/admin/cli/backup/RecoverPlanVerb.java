package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.Verb;
import dev.quorumgate.admin.cli.base.VoterCheck;
import dev.quorumgate.cluster.recovery.Presence;
import dev.quorumgate.cluster.recovery.RecoveryPlan;
import dev.quorumgate.cluster.recovery.RefusedForSafetyException;
import dev.quorumgate.cluster.recovery.SurvivingFolders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code recover plan}: shows the remaining data, and what a recovery would lose. */
@Command(
        name = "plan",
        description = {
            "Compare the data folders of stopped nodes, and show what would be lost if a new cluster"
                    + " started from the best one. Changes nothing. Also checks whether the members named in "
                    + "the folders are running.",
            "When a majority of the members is gone for good, copy the folders of those that are left to one "
                    + "machine, or look at"
                    + " the only one where it is.",
            "If the nodes stop at a log entry that cannot be applied, it lists the commands that fail."
        })
public final class RecoverPlanVerb extends Verb {
    @Parameters(paramLabel = "DIR", arity = "1..*", description = "Data folders of stopped nodes of one cluster.")
    private List<Path> folders = List.of();

    @Mixin
    private VoterCheck voterCheck = new VoterCheck();

    @Override
    protected ExitCode run() throws IOException {
        try (SurvivingFolders survivors = SurvivingFolders.take(folders)) {
            RecoveryPlan plan = survivors.plan();
            Presence presence = voterCheck.of(plan);
            show(RecoveryReport.of(plan, presence));
            if (plan.isMajorityHere()) {
                say("a majority of the voters is here; it is better to just start these nodes again");
            }
            if (!plan.best().faults().isEmpty()) {
                say(RecoveryReport.advice(plan.best().faults()));
            }
            presence.objection(plan).ifPresent(this::say);
            return ExitCode.DONE;
        } catch (RefusedForSafetyException e) {
            throw new CliException(ExitCode.REFUSED, String.valueOf(e.getMessage()));
        }
    }
}
