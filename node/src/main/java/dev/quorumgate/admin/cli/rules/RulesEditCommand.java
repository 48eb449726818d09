package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.Prompt;
import dev.quorumgate.admin.cli.base.ServerErrors;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import dev.quorumgate.proto.admin.GetRulesReply;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code rules edit} command, which opens the cluster's rules in an editor and applies the result. */
@Command(
        name = "edit",
        description = {
            "Edit the rules in $VISUAL or $EDITOR, review the effects, and apply them.",
            "If the rules are invalid, or someone else has changed them meanwhile, nothing is applied, and your text"
                    + " is kept in a file.",
            "Without an interactive terminal, the command does not ask. It then needs --yes as 'rules apply' does."
        })
public final class RulesEditCommand extends RulesChangeCommand {
    @Option(
            names = "--yes",
            description = "Apply the rules without asking, even if they omit a protection or lock clients out.")
    private boolean assumeYes;

    @Override
    protected ExitCode run() throws Exception {
        GetRulesReply original = fetchRules();
        OptionalLong version = OptionalLong.of(original.getVersion());
        if (!original.getFile().isEmpty()) {
            // The cluster rejects even unchanged rules, so the user learns the reason before editing.
            sendRules(original.getFile(), ApplyRulesRequest.newBuilder().setText(original.getText()), version);
        }
        Optional<Prompt> prompt = assumeYes ? Optional.empty() : Prompt.openIfInteractive(err(), false);
        try (RulesDraftFile draft = new RulesDraftFile(original.getText(), this::printMessage)) {
            ExitCode code;
            do {
                draft.edit();
                if (!draft.hasChanges()) {
                    printMessage("nothing was changed, because the file was not modified");
                    return ExitCode.DONE;
                }
                code = submitDraft(draft, version, prompt);
            } while (code != ExitCode.DONE
                    && prompt.isPresent()
                    && prompt.get().confirm("Edit again?", code == ExitCode.USAGE));
            return code;
        } catch (StatusRuntimeException e) {
            if (ServerErrors.toCliException(e).exitCode() != ExitCode.REFUSED) {
                throw e;
            }
            throw new CliException(ExitCode.REFUSED, "nothing was applied, because someone else has changed the rules");
        }
    }

    /**
     * Validates, confirms and applies the edited rules. A failure that another edit could fix is returned as an exit
     * code; any other failure is thrown.
     */
    private ExitCode submitDraft(RulesDraftFile draft, OptionalLong version, Optional<Prompt> prompt) throws Exception {
        String text = draft.readText();
        ApplyRulesRequest.Builder request = ApplyRulesRequest.newBuilder().setText(text);
        ApplyRulesReply preview;
        try {
            preview = sendRules(draft.path(), request.setDryRun(true), version);
        } catch (CliException e) {
            if (e.exitCode() != ExitCode.USAGE) {
                throw e;
            }
            printMessage(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        }
        boolean isApproved = prompt.isPresent()
                ? confirmChange(prompt.get(), draft.path(), preview, text)
                : approveWithoutPrompt(preview, text);
        if (!isApproved) {
            printMessage("nothing was changed");
            return ExitCode.REFUSED;
        }
        ApplyRulesReply reply = sendRules(
                draft.path(), request.setDryRun(false).setConfirmOmissions(preview.getOmissionsCount() > 0), version);
        draft.markApplied(text);
        if (prompt.isPresent()) {
            printConfirmedResult(reply, text);
        } else {
            printReport(buildReport(reply, text, true));
        }
        return ExitCode.DONE;
    }

    private boolean approveWithoutPrompt(ApplyRulesReply preview, String text) {
        printWarnings(preview);
        if (assumeYes || !needsYesFlag(preview)) {
            return true;
        }
        printReport(buildReport(preview, text, false));
        printMessage("these rules " + String.join(" and ", describeRisks(preview)) + "; to confirm, add --yes");
        return false;
    }
}
