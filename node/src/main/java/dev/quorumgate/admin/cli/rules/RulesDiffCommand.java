package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import picocli.CommandLine.Command;

/** The {@code rules diff} command, which compares a file with the cluster's rules and previews its effects. */
@Command(
        name = "diff",
        description = "Compare a file with the rules of the cluster, and show which groups it would affect.")
public final class RulesDiffCommand extends RulesFileCommand {
    @Override
    protected ExitCode run() throws Exception {
        String text = readRulesText();
        ApplyRulesReply reply = sendAndPrintWarnings(
                ApplyRulesRequest.newBuilder().setText(text).setDryRun(true));
        String diff = formatDiff(reply, file(), text);
        Report report = buildReport(reply, text, false);
        if (format() != OutputFormat.TABLE) {
            report.addField("diff", Cell.of(diff));
        } else if (!diff.isEmpty()) {
            out().println(diff + "\n");
        }
        printReport(report);
        return ExitCode.DONE;
    }
}
