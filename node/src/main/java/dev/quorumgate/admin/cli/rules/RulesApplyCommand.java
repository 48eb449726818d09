package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.Prompt;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import dev.quorumgate.proto.admin.GetRulesReply;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code rules apply} command, which replaces the cluster's rules with the contents of a file. */
@Command(
        name = "apply",
        description = {
            "Replace all rules of the cluster, and show which groups are affected.",
            "To add or change a single rule, use 'rules edit'.",
            "Rules that omit the access section or the aggregation of stored totals, or that lock clients out,"
                    + " need --yes; without it, nothing changes, and the exit code is 6.",
            "In an interactive terminal, the command asks about omissions instead, and before it stops aggregating"
                    + " stored totals or expires stored metrics."
        })
public final class RulesApplyCommand extends RulesFileCommand {
    @Option(names = "--dry-run", description = "Check the file and show its effects, but change nothing.")
    private boolean isDryRun;

    @Option(
            names = "--yes",
            description = "Apply the rules without asking, even if they omit a protection or lock clients out.")
    private boolean assumeYes;

    @Override
    protected ExitCode run() throws Exception {
        String text = readRulesText();
        Optional<Prompt> prompt =
                isDryRun || assumeYes ? Optional.empty() : Prompt.openIfInteractive(err(), readsStdin());
        return prompt.isPresent() ? applyInteractively(text, prompt.get()) : apply(text);
    }

    private ExitCode apply(String text) throws Exception {
        ApplyRulesReply reply = sendAndPrintWarnings(ApplyRulesRequest.newBuilder()
                .setText(text)
                .setDryRun(isDryRun)
                .setRefuseLockout(!assumeYes)
                .setConfirmOmissions(assumeYes));
        boolean isRejected = !isDryRun && !assumeYes && reply.getNeedsConfirmation();
        printReport(buildReport(reply, text, !isDryRun && !isRejected));
        if (isRejected) {
            printMessage("nothing was changed, because these rules lock clients out; to confirm, add --yes");
            return ExitCode.REFUSED;
        }
        return ExitCode.DONE;
    }

    private ExitCode applyInteractively(String text, Prompt prompt) throws Exception {
        GetRulesReply current = fetchRules();
        if (!current.getFile().isEmpty()) {
            return apply(text); // the cluster rejects it, so there is nothing to ask
        }
        // A confirmation is valid only for the rules that the user has seen.
        OptionalLong version = OptionalLong.of(expectedVersion().orElse(current.getVersion()));
        ApplyRulesRequest.Builder request = ApplyRulesRequest.newBuilder().setText(text);
        ApplyRulesReply preview = sendRules(file(), request.setDryRun(true), expectedVersion());
        boolean locksOut = preview.getNeedsConfirmation();
        if (locksOut || describeRisks(preview).isEmpty()) {
            return apply(text);
        }
        if (!confirmChange(prompt, file(), preview, text)) {
            printMessage("nothing was changed; to add a rule to the existing ones, use 'rules edit'");
            return ExitCode.REFUSED;
        }
        printConfirmedResult(
                sendRules(
                        file(), request.setDryRun(false).setConfirmOmissions(preview.getOmissionsCount() > 0), version),
                text);
        return ExitCode.DONE;
    }
}
