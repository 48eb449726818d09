package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.Prompt;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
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
            "In an interactive terminal, the command asks before it removes the access section or stops aggregating"
                    + " stored totals.",
            "If the access section locks clients out, --yes is required; without it, nothing changes,"
                    + " and the exit code is 6."
        })
public final class RulesApplyCommand extends RulesFileCommand {
    @Option(names = "--dry-run", description = "Check the file and show its effects, but change nothing.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Apply the rules without asking, even if they lock clients out.")
    private boolean isSure;

    @Override
    protected ExitCode run() throws Exception {
        String text = text();
        Optional<Prompt> prompt = isDryRun || isSure ? Optional.empty() : Prompt.ifInteractive(err(), readsStdin());
        return prompt.isPresent() ? applyInteractively(text, prompt.get()) : apply(text);
    }

    private ExitCode apply(String text) throws Exception {
        ApplyRulesReply reply = sendAndWarn(
                ApplyRulesRequest.newBuilder().setText(text).setDryRun(isDryRun).setRefuseLockout(!isSure));
        boolean isRefused = !isDryRun && !isSure && reply.getNeedsConfirmation();
        show(report(reply, text, !isDryRun && !isRefused));
        if (isRefused) {
            say("nothing was changed, because these rules " + String.join(" and ", risks(reply, text))
                    + "; to confirm, add --yes");
            return ExitCode.REFUSED;
        }
        return ExitCode.DONE;
    }

    private ExitCode applyInteractively(String text, Prompt prompt) throws Exception {
        // A confirmation is valid only for the rules that the user has seen.
        OptionalLong version = ifVersion().isPresent()
                ? ifVersion()
                : OptionalLong.of(currentRules().getVersion());
        ApplyRulesRequest.Builder request = ApplyRulesRequest.newBuilder().setText(text);
        ApplyRulesReply preview = send(file(), request.setDryRun(true), ifVersion());
        boolean needsYesFlag = preview.getNeedsConfirmation();
        if (needsYesFlag || risks(preview, text).isEmpty()) {
            return apply(text); // omits the version, which needs log format 8
        }
        if (!confirm(prompt, file(), preview, text)) {
            say("nothing was changed; to add a rule to the existing ones, use 'rules edit'");
            return ExitCode.REFUSED;
        }
        showConfirmed(send(file(), request.setDryRun(false), version), text);
        return ExitCode.DONE;
    }
}
